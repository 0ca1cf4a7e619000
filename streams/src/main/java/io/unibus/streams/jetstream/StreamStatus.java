package io.unibus.streams.jetstream;

import io.unibus.store.nats.ServerJson;
import java.time.Instant;
import java.util.List;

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

    static StreamStatus of(ServerJson info) {
        ServerJson config = info.object("config");
        ServerJson state = info.object("state");
        long messages = state.number("messages");
        long last = state.number("last_seq");
        return new StreamStatus(
                config.text("name"),
                config.integer("num_replicas", 0),
                config.number("max_bytes"),
                Math.max(1, config.number("first_seq")),
                messages,
                state.number("bytes"),
                messages == 0 ? last + 1 : state.number("first_seq"),
                last,
                info.time("ts").orElse(Instant.EPOCH),
                info.object("cluster").text("leader"),
                lagsIn(info.object("cluster")));
    }

    private static List<Lag> lagsIn(ServerJson cluster) {
        return cluster.objects("replicas").stream()
                .filter(replica -> !replica.flag("offline") && !replica.flag("current"))
                .map(replica -> new Lag(replica.text("name"), replica.number("lag")))
                .toList();
    }
}
