package io.unibus.streams.history.stream;

import io.nats.client.api.StreamConfiguration;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.Room;
import io.unibus.protocol.internal.queue.QueueSizes;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides which limits the stream of a room's history gets. An age is none of them, since each server would apply it by its own clock,
 * and at its start before it hears of a resize.
 */
final class StreamLimits {
    private static final Duration DUPLICATE_WINDOW = Duration.ofMinutes(2);

    /** The metadata with the epoch whose size a stream has. A node that lags would otherwise delete messages by an older one. */
    private static final String EPOCH = "unibus.limits-epoch";

    /** The metadata with the last age that a stream had, in nanoseconds. Its replicas may differ in messages beyond that age. */
    private static final String LAST_AGE = "unibus.last-max-age";

    private StreamLimits() {}

    static StreamConfiguration.Builder ofHistory(StreamConfiguration.Builder stream, HistoryPolicy limits) {
        return stream.maxBytes(limits.maxBytes()).duplicateWindow(DUPLICATE_WINDOW);
    }

    static boolean isBehind(StreamConfiguration stream, Room room) {
        HistoryPolicy limits = room.policy().history().orElseThrow();
        if (room.policy().isQueue()) {
            return stream.getMaxBytes() < QueueSizes.of(limits).logBytes();
        }
        return stream.getMaxBytes() != limits.maxBytes()
                && Long.parseLong(metadataOf(stream).getOrDefault(EPOCH, "0"))
                        < room.epoch().number();
    }

    /** Returns a stream's configuration with the size of its room, unless that is outdated, and without an age. */
    static StreamConfiguration.Builder fit(StreamConfiguration present, Room room) {
        StreamConfiguration stream = withoutAge(present).build();
        StreamConfiguration.Builder fitted = StreamConfiguration.builder(stream);
        if (!isBehind(stream, room)) {
            return fitted;
        }
        HistoryPolicy limits = room.policy().history().orElseThrow();
        if (room.policy().isQueue()) {
            return fitted.maxBytes(QueueSizes.of(limits).logBytes());
        }
        return fitted.maxBytes(limits.maxBytes())
                .metadata(metadataWith(stream, EPOCH, room.epoch().number()));
    }

    static StreamConfiguration.Builder withoutAge(StreamConfiguration stream) {
        StreamConfiguration.Builder changed = StreamConfiguration.builder(stream);
        return stream.getMaxAge().isZero()
                ? changed
                : changed.maxAge(Duration.ZERO)
                        .duplicateWindow(DUPLICATE_WINDOW)
                        .metadata(metadataWith(
                                stream, LAST_AGE, stream.getMaxAge().toNanos()));
    }

    private static Map<String, String> metadataWith(StreamConfiguration stream, String key, long value) {
        Map<String, String> metadata = new HashMap<>(metadataOf(stream));
        metadata.put(key, Long.toString(value));
        return metadata;
    }

    private static Map<String, String> metadataOf(StreamConfiguration stream) {
        Map<String, String> metadata = stream.getMetadata();
        return metadata == null ? Map.of() : metadata;
    }
}
