package io.unibus.node.history.stream;

import io.nats.client.Message;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Asks the leader of a stream for its state. The first answer to {@code STREAM.INFO} may be old: a replica that knows no leader
 * answers too, and so does a leader that was cut off.
 */
public final class LeaderAnswer {
    /** Followers answer a heartbeat each second, and elect another leader after four seconds at the earliest. */
    private static final Duration LEASE = Duration.ofMillis(3_500);

    private LeaderAnswer() {}

    /**
     * Returns the leader's answer, or an error of JetStream.
     *
     * @throws IOException when neither arrives in time
     */
    public static JsonValue ask(StreamReplies replies, String stream, byte[] request)
            throws IOException, InterruptedException {
        replies.send(0, "$JS.API.STREAM.INFO." + stream, null, request);
        while (true) {
            Message reply = replies.next();
            if (reply.isStatusMessage()) {
                throw new IOException("JetStream is not running");
            }
            JsonValue answer = JsonParser.parse(reply.getData());
            if (isCurrent(answer)) {
                return answer;
            }
        }
    }

    /** Returns whether an answer is of a server without a cluster, or of a leader that a majority still follows. */
    public static boolean isCurrent(JsonValue answer) {
        JsonValue cluster = JsonValueUtils.readValue(answer, "cluster");
        return cluster == null || isOfLeader(cluster);
    }

    /** Checks the list of the replicas other than the answering one, which says how long each has been silent. */
    private static boolean isOfLeader(JsonValue cluster) {
        String leader = JsonValueUtils.readString(cluster, "leader", "");
        List<JsonValue> others = JsonValueUtils.readArray(cluster, "replicas");
        long silent = others.stream()
                .filter(other -> JsonValueUtils.readLong(other, "active", 0) > LEASE.toNanos())
                .count();
        return !leader.isEmpty()
                && others.stream().noneMatch(other -> leader.equals(JsonValueUtils.readString(other, "name")))
                && 2 * silent <= others.size();
    }

    static HistoryRange rangeOf(JsonValue answer) {
        JsonValue state = JsonValueUtils.readObject(answer, "state");
        long last = JsonValueUtils.readLong(state, "last_seq", 0);
        boolean isEmpty = JsonValueUtils.readLong(state, "messages", 0) == 0;
        return new HistoryRange(isEmpty ? last + 1 : JsonValueUtils.readLong(state, "first_seq", 0), last);
    }
}
