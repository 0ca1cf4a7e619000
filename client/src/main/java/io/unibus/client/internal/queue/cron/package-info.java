/** Computes the ticks of schedules from their cron lines. */
@NullMarked
package io.unibus.client.internal.queue.cron;

import org.jspecify.annotations.NullMarked;
