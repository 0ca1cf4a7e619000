package io.unibus.streams.history.stream;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import java.util.List;
import java.util.Optional;

/** The names of streams: one for a history, a second one for a queue, two for the files of all rooms, and the shards. */
public final class StreamNames {
    public static final String FILE_RECORDS = "FILES";
    public static final String FILE_CHUNKS = "FILE_CHUNKS";
    public static final List<String> OF_FILES = List.of(FILE_CHUNKS, FILE_RECORDS);

    private static final String QUEUE_PREFIX = "QUEUE_";
    private static final String SHARD_PREFIX = "SHARED_";

    private StreamNames() {}

    /** Returns the name of the stream with the checkpoints and the kept frames of a queue. */
    public static String ofQueue(RoomId room) {
        return QUEUE_PREFIX + room.value();
    }

    public static List<String> of(Room room) {
        String history = BusSubjects.historyStream(room.roomId());
        return room.policy().isQueue() ? List.of(history, ofQueue(room.roomId())) : List.of(history);
    }

    /** Returns the room of a stream of either kind. */
    public static Optional<RoomId> roomOf(String stream) {
        return queueOf(stream).or(() -> BusSubjects.roomOfHistory(stream));
    }

    /** Returns the room of the second stream of a queue; empty for any other stream. */
    public static Optional<RoomId> queueOf(String stream) {
        return stream.startsWith(QUEUE_PREFIX)
                ? Optional.of(new RoomId(stream.substring(QUEUE_PREFIX.length())))
                : Optional.empty();
    }

    /** Returns the name of a stream that histories share. */
    public static String ofShard(int shard) {
        return SHARD_PREFIX + shard;
    }

    /** Returns the number of a shard; empty for any other stream. */
    public static Optional<Integer> shardOf(String stream) {
        return stream.startsWith(SHARD_PREFIX)
                ? Optional.of(Integer.valueOf(stream.substring(SHARD_PREFIX.length())))
                : Optional.empty();
    }
}
