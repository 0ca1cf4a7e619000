/** The metrics of a queue and of this client's attempts in the text format of Prometheus, and their server. */
@NullMarked
package io.unibus.client.internal.queue.metrics;

import org.jspecify.annotations.NullMarked;
