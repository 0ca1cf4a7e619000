/** The side of a submitter: it writes jobs and schedules, and waits for their results. */
@NullMarked
package io.unibus.client.internal.queue.submit;

import org.jspecify.annotations.NullMarked;
