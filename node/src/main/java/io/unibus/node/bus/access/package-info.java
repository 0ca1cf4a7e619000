/** The enforcement of the allowlist and of memberships, at a login and on open connections. */
@NullMarked
package io.unibus.node.bus.access;

import org.jspecify.annotations.NullMarked;
