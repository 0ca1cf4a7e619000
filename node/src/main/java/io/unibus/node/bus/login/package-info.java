/** The auth callout: the logins of peers, and the permissions that an answer carries. */
@NullMarked
package io.unibus.node.bus.login;

import org.jspecify.annotations.NullMarked;
