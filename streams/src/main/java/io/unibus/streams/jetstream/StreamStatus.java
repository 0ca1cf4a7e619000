package io.unibus.streams.jetstream;

import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of a stream, with parts of its configuration.
 *
 * @param replicas the configured number
 * @param origin the sequence that its first message had, or will have
 * @param first the oldest sequence; {@code last + 1} if the stream is empty
 * @param last the newest sequence, even if its message is gone
 * @param time the time of the answer, by the server's clock
 * @param leader the name of the server that leads the stream; may be empty without a cluster
 * @param behind the replicas that are online and lack messages
 */
public record StreamStatus(
        String name,
        int replicas,
        long maxBytes,
        long origin,
        long messages,
        long bytes,
        long first,
        long last,
        Instant time,
        String leader,
        List<Lag> behind) {
    /** A replica, and the number of operations that it lacks. */
    public record Lag(String server, long operations) {}

    static StreamStatus of(JsonValue info) {
        JsonValue config = JsonValueUtils.readObject(info, "config");
        JsonValue state = JsonValueUtils.readObject(info, "state");
        long messages = JsonValueUtils.readLong(state, "messages", 0);
        long last = JsonValueUtils.readLong(state, "last_seq", 0);
        return new StreamStatus(
                JsonValueUtils.readString(config, "name", ""),
                JsonValueUtils.readInteger(config, "num_replicas", 0),
                JsonValueUtils.readLong(config, "max_bytes", 0),
                Math.max(1, JsonValueUtils.readLong(config, "first_seq", 0)),
                messages,
                JsonValueUtils.readLong(state, "bytes", 0),
                messages == 0 ? last + 1 : JsonValueUtils.readLong(state, "first_seq", 0),
                last,
                Optional.ofNullable(JsonValueUtils.readDate(info, "ts"))
                        .map(Instant::from)
                        .orElse(Instant.EPOCH),
                JsonValueUtils.readString(JsonValueUtils.readObject(info, "cluster"), "leader", ""),
                lagsIn(JsonValueUtils.readObject(info, "cluster")));
    }

    private static List<Lag> lagsIn(JsonValue cluster) {
        return JsonValueUtils.readArray(cluster, "replicas").stream()
                .filter(replica -> !JsonValueUtils.readBoolean(replica, "offline")
                        && !JsonValueUtils.readBoolean(replica, "current"))
                .map(replica -> new Lag(
                        JsonValueUtils.readString(replica, "name", ""), JsonValueUtils.readLong(replica, "lag", 0)))
                .toList();
    }
}
