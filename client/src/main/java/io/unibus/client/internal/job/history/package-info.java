/**
 * Jobs in the history of a room, as {@code docs/internals/job-records.md} specifies. The monitor of the {@link
 * io.unibus.client.internal.job.history.JobLedger} guards all their state. It is not held while a node is asked, a record is published or
 * code of the program runs.
 */
@NullMarked
package io.unibus.client.internal.job.history;

import org.jspecify.annotations.NullMarked;
