/** Reads what jobs have done from the log, for people and for archives. No worker needs it. */
@NullMarked
package io.unibus.client.internal.queue.story;

import org.jspecify.annotations.NullMarked;
