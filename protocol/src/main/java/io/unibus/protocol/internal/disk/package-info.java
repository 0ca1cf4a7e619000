/**
 * Private files, atomic writes and file locks, for peers and nodes on each operating system. It is not part of the API.
 *
 * <p>It is here because the client and the store share no other module. Nothing else in this module uses it.
 * {@code embedded-nats} has a few such functions of its own, since it depends on no module of unibus.
 */
@NullMarked
package io.unibus.protocol.internal.disk;

import org.jspecify.annotations.NullMarked;
