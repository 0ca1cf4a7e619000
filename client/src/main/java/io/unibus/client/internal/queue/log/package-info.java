/** A client's reading and writing of the log and the checkpoints of a queue. */
@NullMarked
package io.unibus.client.internal.queue.log;

import org.jspecify.annotations.NullMarked;
