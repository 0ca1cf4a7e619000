/** The records of a queue, their limits and their encoding, as {@code docs/internals/queue-ledger.md} specifies. No I/O. */
@NullMarked
package io.unibus.client.internal.queue.record;

import org.jspecify.annotations.NullMarked;
