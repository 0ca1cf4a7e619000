/** The work of a client on the jobs of a queue: takes, attempts, leases and the ticks of schedules. */
@NullMarked
package io.unibus.client.internal.queue.worker;

import org.jspecify.annotations.NullMarked;
