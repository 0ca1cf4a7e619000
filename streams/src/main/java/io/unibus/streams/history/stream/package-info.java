/** The JetStream streams of histories and queues: their names, their configuration, what they hold, and the requests to them. */
@NullMarked
package io.unibus.streams.history.stream;

import org.jspecify.annotations.NullMarked;
