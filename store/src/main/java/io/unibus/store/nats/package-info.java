/**
 * The shared parts of the JetStream API: its subjects, the numbers of its errors, and the decoding of the servers' answers. It
 * depends only on NATS. Start at {@link io.unibus.store.nats.ApiAnswer}.
 *
 * <p>Time limits and the repetition of requests stay with the callers, whose needs differ:
 *
 * <ul>
 *   <li>{@code store.kv} must tell a request that no server received from one with an unknown outcome, and keeps hundreds of writes in
 *       flight without a thread for each.
 *   <li>{@code streams.jetstream} blocks its thread and reads several answers to one request, since the first may be that of a deposed
 *       leader.
 *   <li>{@code bootstrap.JetStreamBucketAdmin} asks once and briefly, since servers without a meta leader drop requests. Its callers
 *       decide anew after each answer.
 * </ul>
 */
@NullMarked
package io.unibus.store.nats;

import org.jspecify.annotations.NullMarked;
