/** What workers, senders and views must agree on about children and signals, beyond the rules of the ledger. */
@NullMarked
package io.unibus.client.internal.queue.flow;

import org.jspecify.annotations.NullMarked;
