/**
 * The jobs of a queue, as a program sees them. The packages below hold the records, the ledger, the use of the log, and the work
 * on jobs. The monitor of the {@link io.unibus.client.internal.queue.log.LiveLedger} guards the state of them all.
 */
@NullMarked
package io.unibus.client.internal.queue;

import org.jspecify.annotations.NullMarked;
