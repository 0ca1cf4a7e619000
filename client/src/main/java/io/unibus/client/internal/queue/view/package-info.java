/** Turns the ledger's state and verdicts into the values and errors of the API. */
@NullMarked
package io.unibus.client.internal.queue.view;

import org.jspecify.annotations.NullMarked;
