/**
 * The client of JetStream's API for histories, queues, shards and files. Only this package knows the subjects of that API, its JSON,
 * the numbers of its errors, and whose answer counts. Start at {@link io.unibus.streams.jetstream.JetStreamClient}.
 */
@NullMarked
package io.unibus.streams.jetstream;

import org.jspecify.annotations.NullMarked;
