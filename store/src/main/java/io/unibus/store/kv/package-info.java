/**
 * Reads and writes JetStream key-value buckets with the confirmation of a quorum. It depends on NATS and on
 * {@code store.nats}, {@code store.errors} and {@code store.thread}, and on nothing else of unibus.
 *
 * <p>The KV API of NATS reads from any replica, which may be stale, and leaves open whether a write that timed out has happened. This
 * package adds:
 *
 * <ul>
 *   <li>{@link io.unibus.store.kv.BucketFollower}: passes every entry of a bucket to a listener, which keeps a view of it in memory.
 *   <li>{@link io.unibus.store.kv.ReadBarrier}: confirms that this view is recent enough, for reads with bounded staleness and for
 *       linearizable reads.
 *   <li>{@link io.unibus.store.kv.BucketWriter}: writes by compare-and-set and in atomic batches, and reports of each write whether it
 *       happened, did not happen, or may have happened.
 *   <li>{@link io.unibus.store.kv.BucketReader}: reads entries directly from the servers, without a confirmation.
 * </ul>
 *
 * <p>Begin with {@link io.unibus.store.kv.QuorumReadBarriers#open}.
 *
 * <p><b>Decisions come from a view in memory, under a read barrier.</b> Any replica answers a KV {@code get}, even with
 * stale data and without a quorum. An isolated leader gives stale answers for up to 16 s, and a watch can be silent for
 * half a minute. An allowlist read that way would admit revoked users.
 *
 * <p>So each node holds rooms and users in memory. A follower applies what the leader of each stream republishes, and
 * fills gaps in the sequence from the stream. Every read needs a <em>read barrier</em> that began at most
 * {@code --authz-max-staleness} before it, and after the last gap was filled. Readers share barriers, and the next is
 * issued before the current one expires. Without one within {@code --op-timeout}, the response is 503.
 *
 * <p>Reads cost memory instead of round trips. Barriers cost a few writes a second and bucket, whatever the number of
 * readers.
 */
@NullMarked
package io.unibus.store.kv;

import org.jspecify.annotations.NullMarked;
