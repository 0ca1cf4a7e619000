/**
 * Jobs: work that waits in the history of an encrypted room until a worker has done it. They begin at {@link
 * io.unibus.client.BusRoom#jobs}. Programs implement only {@link io.unibus.client.job.JobHandler}; the other interfaces may gain
 * methods.
 */
@NullMarked
package io.unibus.client.job;

import org.jspecify.annotations.NullMarked;
