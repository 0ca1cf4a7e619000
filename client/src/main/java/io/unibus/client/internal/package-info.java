/**
 * The machinery of the client library. No part of it is API.
 *
 * <p>A room has one {@code RoomLane}, for the program's messages.
 *
 * <p>Sending: {@code publish} adds the message to the lane's {@code RoomOutbox} and wakes the {@code FrameSender},
 * which takes one frame of each lane in turn. {@code FrameMaker} seals what waits, but only after the bus has granted
 * the lane on this connection, and while {@code ChainUpdater} does not doubt the key. Without history
 * ({@code LiveSender}), the server's answer to a ping is the receipt. With history ({@code HistorySender}), one frame
 * is on its way at a time, and the receipt is its return with a position; if that does not come, {@code FrameLookup}
 * searches the history.
 *
 * <p>Receiving: {@code NatsLink} passes a frame through {@code BusSession} to the lane's {@code LaneInbox}. Its task
 * decodes the frame, and {@code MessageDispatcher} calls the handlers. Without history that task is
 * {@code LiveInput}'s. With history, {@code HistoryInput} has one {@code HistoryCursor} at the end for all subscribers,
 * which reads over HTTP what the bus has not delivered. A new subscriber catches up with a cursor of its own, and
 * {@code history(From)} has one too.
 *
 * <p>Calls have no outbox. A {@code CallSide} holds what it has to say until its {@code CallChannel} drafts a frame.
 * The thread that made something due seals and publishes it ({@code CallTransmitter}), and jnats' reader opens what
 * arrives ({@code CallReceiver}).
 *
 * <p>Background work is a {@code SerialTask}, which never runs twice at once, or a {@code TaskQueue} on top of one.
 * After a transient failure it is scheduled again with backoff, so no thread sleeps. Threads and time come from a
 * {@code ClientRuntime}, which tests replace, as they do {@code BusLink} and {@code ControlPlane}.
 *
 * <p>The threads:
 *
 * <ul>
 *   <li>jnats' reader (1): passes frames to inboxes; opens those of calls. Waits for nothing.
 *   <li>{@code unibus-room-N}, or the program's executor (up to 12; doubled up to 256 while all are blocked): the
 *       inboxes: decoding, handlers, reading histories. Waits for handlers, HTTP, disk.
 *   <li>{@code unibus-call-N} (one for each running handler): handlers of calls and jobs, futures, announcements. Waits
 *       for handlers.
 *   <li>{@code unibus-request-N} (up to 8): the list of rooms, opening rooms, chains, lookups of sent frames. Waits for
 *       HTTP, disk.
 *   <li>{@code unibus-connection-1} (1): connects and subscribes. Waits for the bus.
 *   <li>{@code unibus-dial-N} (one for each address that is being tried): logs in there, and ends. Waits for the bus.
 *   <li>{@code unibus-outbox-1} (1): seals, sends, completes receipts. Waits for the bus.
 *   <li>the JVM's common pool: helps to verify a page of a history. Waits for nothing.
 *   <li>{@code unibus-probe-N} (one for each given URL, if there are several): finds a ready node at the start. Waits for it.
 *   <li>{@code unibus-metrics} (up to 4 for each address, beside those of the JDK's server): answers scrapes. Waits for their
 *       clients, and briefly for a reading of the queue.
 *   <li>{@code unibus-timer-1} (1): hands due tasks to the others. Waits for nothing.
 *   <li>{@code unibus-client-end-1}: runs {@code close} after a fault, or at the end of the process. Waits for the
 *       others.
 * </ul>
 *
 * <p>The locks, and what they guard:
 *
 * <ul>
 *   <li>the monitor of {@code BusSession}: its state and the link.
 *   <li>the monitor of {@code RoomTable}: the state of each room. A thread <em>claims</em> a room, asks the nodes
 *       without the lock, and releases it with the result.
 *   <li>the monitor of {@code ChainUpdater}; of {@code RoomEpochs}: whether the key is in doubt; the latest link and
 *       the keys.
 *   <li>the monitor of {@code RoomOutbox}; of {@code HistorySender}: the unsent messages; the frame that awaits its
 *       receipt.
 *   <li>{@code CallLock}: all calls and the presence of a room; taken before the monitor of {@code ChainUpdater}.
 *   <li>the monitor of {@code LiveLedger}: all jobs of a queue.
 *   <li>the monitor of {@code SerialTask}: its state. What only one task uses needs no lock, such as cursors and
 *       unconfirmed frames.
 *   <li>{@code NatsLink#flushing}: one ping at a time; held while its answer is awaited.
 *   <li>{@code StateLocks}: a file of the state directory, between processes; taken after the monitor of that file's
 *       class.
 * </ul>
 *
 * <p>No lock is held across HTTP, a handler, the listener or the completion of a receipt.
 */
@NullMarked
package io.unibus.client.internal;

import org.jspecify.annotations.NullMarked;
