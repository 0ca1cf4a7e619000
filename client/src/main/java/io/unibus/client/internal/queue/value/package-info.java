/** The values of a queue, their watches, and the space that they must leave to jobs. */
@NullMarked
package io.unibus.client.internal.queue.value;

import org.jspecify.annotations.NullMarked;
