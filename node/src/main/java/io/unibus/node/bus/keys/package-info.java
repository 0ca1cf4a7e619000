/** The cluster key, and the keys, certificates and logins that are derived from it. */
@NullMarked
package io.unibus.node.bus.keys;

import org.jspecify.annotations.NullMarked;
