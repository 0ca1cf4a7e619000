/** Tests of queues and their workers, in simulated time. */
@NullMarked
package io.unibus.client.queue;

import org.jspecify.annotations.NullMarked;
