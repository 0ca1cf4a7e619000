/**
 * Calls between the members of an encrypted room, and their presence. They begin at {@link io.unibus.client.BusRoom}. Programs
 * implement only {@link io.unibus.client.call.CallHandler}; the other interfaces may gain methods.
 */
@NullMarked
package io.unibus.client.call;

import org.jspecify.annotations.NullMarked;
