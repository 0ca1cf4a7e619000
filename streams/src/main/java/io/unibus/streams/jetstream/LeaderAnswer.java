package io.unibus.streams.jetstream;

import io.unibus.store.nats.ApiAnswer;
import io.unibus.store.nats.ApiSubjects;
import io.unibus.store.nats.ServerJson;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Asks the leader of a stream for its state. The first answer to {@code STREAM.INFO} may be old: a replica that knows no leader
 * answers too, and so does a leader that was cut off.
 *
 * <p>A history cannot store a read barrier, which would take a position. So a leader counts while it has lately heard a majority.
 * <b>Not guaranteed:</b> a deposed leader passes until its next heartbeat if a follower that it still hears has voted for another.
 * One that wakes from a pause and reads old replies passes until it learns of the election, or its lease ends.
 */
final class LeaderAnswer {
    /** Followers answer a heartbeat each second, and elect another leader after four seconds at the earliest. */
    private static final Duration LEASE = Duration.ofMillis(3_500);

    /** Longer than a deposed leader runs on before it gives up by itself. */
    private static final Duration RIVALRY = Duration.ofSeconds(30);

    private LeaderAnswer() {}

    /**
     * Returns the leader's answer, or an error of JetStream.
     *
     * @throws IOException when neither arrives in time
     */
    static ApiAnswer ask(StreamReplies replies, String stream, byte[] request)
            throws IOException, InterruptedException {
        ApiAnswer answer = askAny(replies, stream, request);
        while (!isCurrent(answer)) {
            answer = ApiAnswer.of(replies.next());
        }
        return answer;
    }

    /** Returns the first answer, which may be old. */
    static ApiAnswer askAny(StreamReplies replies, String stream, byte[] request)
            throws IOException, InterruptedException {
        return replies.ask(ApiSubjects.INFO + stream, request);
    }

    /** Returns whether an answer is of a server without a cluster, or of a leader that a majority still follows. */
    static boolean isCurrent(ApiAnswer answer) {
        ServerJson cluster = answer.json().object("cluster");
        return !answer.json().has("cluster") || (claimsLead(cluster) && hearsMajority(cluster));
    }

    /** Returns whether a current leader is new, and has not heard some replica in its term. That one may still answer as the leader. */
    static boolean mayHaveRival(ApiAnswer current) {
        ServerJson cluster = current.json().object("cluster");
        Optional<Instant> since = cluster.time("leader_since");
        if (since.isEmpty()) {
            return false;
        }
        Duration term =
                Duration.between(since.get(), StreamStatus.of(current.json()).time());
        return term.compareTo(RIVALRY) < 0 && countSilent(cluster, term) > 0;
    }

    /** Returns whether the stream has a subject that matches the {@code subjects_filter} of the request. */
    static boolean hasSubject(ApiAnswer answer) {
        return answer.json().number("total") > 0;
    }

    static boolean claimsLead(ApiAnswer answer) {
        return claimsLead(answer.json().object("cluster"));
    }

    /** Returns whether the answering server takes itself for the leader. A new one tells since when only after it has applied its log. */
    private static boolean claimsLead(ServerJson cluster) {
        String leader = cluster.text("leader");
        List<ServerJson> others = cluster.objects("replicas");
        boolean isCatchingUp = !others.isEmpty() && cluster.has("raft_group") && !cluster.has("leader_since");
        return !leader.isEmpty()
                && !isCatchingUp
                && others.stream().noneMatch(other -> leader.equals(other.text("name")));
    }

    private static boolean hearsMajority(ServerJson cluster) {
        return 2 * countSilent(cluster, LEASE) <= cluster.objects("replicas").size();
    }

    /** Counts the other replicas that the answering one has not heard for some time. */
    private static long countSilent(ServerJson cluster, Duration time) {
        return cluster.objects("replicas").stream()
                .mapToLong(other -> other.number("active"))
                .filter(nanos -> nanos == 0 || nanos > time.toNanos()) // 0: this leader has never heard it
                .count();
    }
}
