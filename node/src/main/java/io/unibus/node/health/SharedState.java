package io.unibus.node.health;

import io.unibus.protocol.JsonWriter;
import io.unibus.streams.history.shared.SharedUsage;
import io.unibus.streams.history.shared.SharedUsage.SpaceLevel;
import io.unibus.streams.history.stream.StreamNames;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The shared streams at one moment.
 *
 * @param shards the state of each by its number; the name of the stream takes the place of the room
 */
public record SharedState(SharedUsage usage, Map<Integer, HistoryState> shards) {
    static final SharedState NONE = new SharedState(SharedUsage.NONE, Map.of());

    private static final String ADVICE =
            "Delete rooms with history, or raise --shared-history-max-bytes. If the disk is nearly full, free space and restart the node.";

    static SharedState ofStreams(Map<String, HistoryState> streams, SharedUsage usage) {
        Map<Integer, HistoryState> shards = new HashMap<>();
        streams.forEach((name, state) -> StreamNames.shardOf(name).ifPresent(number -> shards.put(number, state)));
        return shards.isEmpty() ? NONE : new SharedState(usage, Map.copyOf(shards));
    }

    public boolean isUsed() {
        return !shards.isEmpty();
    }

    /** Returns the number of histories in the shards that pass a test. */
    int histories(Predicate<HistoryState> test) {
        return (int) shards.entrySet().stream()
                .filter(shard -> test.test(shard.getValue()))
                .mapToLong(shard -> usage.roomsByShard().getOrDefault(shard.getKey(), 0L))
                .sum();
    }

    Optional<Finding> lackOfSpace() {
        String text = "The shared histories take " + usage.bytes() * 100 / Math.max(1, usage.maxBytes())
                + " % of their budget. ";
        return switch (isUsed() ? usage.level() : SpaceLevel.AMPLE) {
            case AMPLE -> Optional.empty();
            case SHORT ->
                Optional.of(Finding.warning(
                        Finding.Kind.HISTORIES, text + "At 90 %, new rooms with history are refused.", ADVICE));
            case NO_NEW_ROOMS -> critical(text + "New rooms with history are refused.");
            case NO_WRITES_OF_LARGEST_USER ->
                critical(text + "The rooms of the user who stores most take no messages.");
            case NO_WRITES -> critical(text + "They take no messages.");
        };
    }

    private static Optional<Finding> critical(String text) {
        return Optional.of(Finding.critical(Finding.Kind.HISTORIES, text, ADVICE));
    }

    /** Writes the fields of {@code histories.shared} in the status. */
    void writeFields(JsonWriter json) {
        json.field("count", histories(shard -> true));
        json.field("streams", shards.size());
        json.field("bytes", usage.bytes());
        json.field("max_bytes", usage.maxBytes());
    }
}
