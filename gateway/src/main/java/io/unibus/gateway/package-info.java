/**
 * Offers the operations of the client library to a local program in any language. A transport ({@code stdio}, {@code http} or
 * {@code chat}) passes requests to a {@code session}, which runs each {@code operation} and queues its output in an outlet.
 *
 * <p><b>Threads.</b> {@code gateway-reader} parses lines and never waits for the bus. {@code gateway-writer} writes the output.
 * Over HTTP, one {@code loopback-exchange} thread does both for each exchange. Operations run on {@code gateway-worker} threads,
 * as their {@code Operation.Place} says: short ones share 32, and an open streaming call holds one of its own. An incoming call
 * holds a handler thread of the client until it is answered, and a worker until its last part has come.
 *
 * <p><b>Locks.</b> Each object guards its own state with its monitor. They nest only in this order: {@code Gateway.closeLock};
 * {@code ItemWindow}, {@code EventJournal} or the feeds of {@code ChatServer}; {@code QueuedOutlet}; {@code PartBudget}. The other
 * monitors of sessions and operations are innermost. Only {@code closeLock} is held while the gateway waits for the client.
 */
@NullMarked
package io.unibus.gateway;

import org.jspecify.annotations.NullMarked;
