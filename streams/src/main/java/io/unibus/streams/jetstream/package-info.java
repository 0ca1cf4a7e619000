/**
 * The client of JetStream's API for histories, queues, shards and files. In this module, only this package sends requests of that API,
 * and knows whose answer counts. It decodes the answers with {@code store.nats}. Start at {@link io.unibus.streams.jetstream.JetStreamClient}.
 */
@NullMarked
package io.unibus.streams.jetstream;

import org.jspecify.annotations.NullMarked;
