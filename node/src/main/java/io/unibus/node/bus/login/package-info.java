/**
 * The auth callout: the logins of peers, and the permissions that an answer carries.
 *
 * <p><b>A login that cannot be confirmed is held.</b> With {@code enforce}, nats-server asks its node about each login,
 * and a node without a quorum cannot answer. jnats and nats.js give up for good after two refusals. So a login is
 * refused only for a lasting reason; any other is held. The server waits 30 s, longer than these clients do, so they
 * time out and retry.
 *
 * <p>Signatures are verified before a login is queued. One thread decides: more would wait for the same store. A
 * connection is registered before its login is decided, so no revocation is missed. A user in too many rooms gets the
 * first ones, since anybody can invite it to any number.
 *
 * <p>Rejected alternatives: <em>Answering from memory</em>: an isolated node would admit revoked users.
 *
 * <p>Without a quorum, connecting seems to hang.
 */
@NullMarked
package io.unibus.node.bus.login;

import org.jspecify.annotations.NullMarked;
