/**
 * The way of a message from the outbox to its receipt.
 *
 * <p><b>One thread sends every frame.</b> {@code publish} only adds to an outbox. One queue of tasks
 * ({@code FrameSender}) seals and sends for all lanes, so the order of frames and the check of the key exist once. The
 * client has no dispatcher: a {@code ReadListener} passes each message from jnats' reader to the lane's inbox.
 * Confirmations wait up to 5 ms while the program ignores its receipts.
 *
 * <p>Rejected alternatives: <em>Sending a single message on the publisher's thread</em>: it saves a wake-up, but each
 * lane needs a second path, and a lock that is held while the program's code runs. <em>A dispatcher for each room</em>:
 * a client can be in 2,000. <em>Spinning</em>: it takes a processor. <em>Writing past jnats</em>: frames could overtake
 * its queue. <em>A native Ed25519</em>: the client is pure Java.
 *
 * <p>A single message waits for a thread to wake, which on a virtual machine takes nearly as long as signing it. An
 * action on a receipt that blocks stops the sending of all rooms. Nothing that {@code NatsLink} calls may block, not
 * even the {@code execute} of a program's executor. jnats describes {@code ReadListener} as meant for debugging; if it
 * changes, every test of peers fails.
 */
@NullMarked
package io.unibus.client.internal.send;

import org.jspecify.annotations.NullMarked;
