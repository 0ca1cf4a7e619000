package io.unibus.streams.history.stream;

import io.nats.client.api.StreamConfiguration;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.Room;
import io.unibus.protocol.internal.queue.QueueSizes;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Decides which limits the stream of a room's history gets. */
final class StreamLimits {
    private static final Duration DUPLICATE_WINDOW = Duration.ofMinutes(2);

    /** The metadata with the epoch whose limits a stream has. A node that lags would otherwise delete messages by older ones. */
    private static final String EPOCH = "unibus.limits-epoch";

    private StreamLimits() {}

    static StreamConfiguration.Builder ofHistory(StreamConfiguration.Builder stream, HistoryPolicy limits) {
        return stream.maxAge(limits.maxAge())
                .maxBytes(limits.maxBytes())
                .duplicateWindow(DUPLICATE_WINDOW.compareTo(limits.maxAge()) < 0 ? DUPLICATE_WINDOW : limits.maxAge());
    }

    static boolean isBehind(StreamConfiguration stream, Room room) {
        HistoryPolicy limits = room.policy().history().orElseThrow();
        if (room.policy().isQueue()) {
            return stream.getMaxBytes() < QueueSizes.of(limits).logBytes();
        }
        return (stream.getMaxBytes() != limits.maxBytes() || !stream.getMaxAge().equals(limits.maxAge()))
                && Long.parseLong(metadataOf(stream).getOrDefault(EPOCH, "0"))
                        < room.epoch().number();
    }

    /** Returns a stream's configuration with the limits of its room, or unchanged if it is not behind. */
    static StreamConfiguration.Builder fit(StreamConfiguration stream, Room room) {
        StreamConfiguration.Builder fitted = StreamConfiguration.builder(stream);
        if (!isBehind(stream, room)) {
            return fitted;
        }
        HistoryPolicy limits = room.policy().history().orElseThrow();
        if (room.policy().isQueue()) {
            return fitted.maxBytes(QueueSizes.of(limits).logBytes());
        }
        Map<String, String> metadata = new HashMap<>(metadataOf(stream));
        metadata.put(EPOCH, Long.toString(room.epoch().number()));
        return ofHistory(fitted, limits).metadata(metadata);
    }

    private static Map<String, String> metadataOf(StreamConfiguration stream) {
        Map<String, String> metadata = stream.getMetadata();
        return metadata == null ? Map.of() : metadata;
    }
}
