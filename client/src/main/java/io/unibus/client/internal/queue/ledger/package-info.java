/**
 * The state of a queue as a function of its log, as {@code docs/internals/queue-ledger.md} specifies. Released readers compute the same
 * digests, so no rule here may change. Nothing reads a clock, draws a number or follows the order of a hash map. No class is
 * thread-safe.
 */
@NullMarked
package io.unibus.client.internal.queue.ledger;

import org.jspecify.annotations.NullMarked;
