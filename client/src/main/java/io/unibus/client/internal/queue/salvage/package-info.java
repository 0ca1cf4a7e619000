/** Reads what is left of a queue whose log has holes, and copies its open jobs, schedules and values to another queue. */
@NullMarked
package io.unibus.client.internal.queue.salvage;

import org.jspecify.annotations.NullMarked;
