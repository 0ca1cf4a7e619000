package io.unibus.streams.jetstream;

import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Asks the leader of a stream for its state. The first answer to {@code STREAM.INFO} may be old: a replica that knows no leader
 * answers too, and so does a leader that was cut off.
 */
final class LeaderAnswer {
    /** Followers answer a heartbeat each second, and elect another leader after four seconds at the earliest. */
    private static final Duration LEASE = Duration.ofMillis(3_500);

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
        return replies.ask("$JS.API.STREAM.INFO." + stream, request);
    }

    /** Returns whether an answer is of a server without a cluster, or of a leader that a majority still follows. */
    static boolean isCurrent(ApiAnswer answer) {
        JsonValue cluster = JsonValueUtils.readValue(answer.json(), "cluster");
        return cluster == null || isOfLeader(cluster);
    }

    /** Checks the list of the replicas other than the answering one, which says how long each has been silent. */
    private static boolean isOfLeader(JsonValue cluster) {
        String leader = JsonValueUtils.readString(cluster, "leader", "");
        List<JsonValue> others = JsonValueUtils.readArray(cluster, "replicas");
        long silent = others.stream()
                .mapToLong(other -> JsonValueUtils.readLong(other, "active", 0))
                .filter(nanos -> nanos == 0 || nanos > LEASE.toNanos()) // 0: this leader has never heard it
                .count();
        return !leader.isEmpty()
                && others.stream().noneMatch(other -> leader.equals(JsonValueUtils.readString(other, "name")))
                && 2 * silent <= others.size();
    }
}
