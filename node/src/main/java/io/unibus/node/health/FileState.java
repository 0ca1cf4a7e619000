package io.unibus.node.health;

import io.unibus.bootstrap.health.ClusterState.ReplicaState;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomId;
import io.unibus.streams.file.FileIndex;
import io.unibus.streams.history.stream.StreamNames;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The stored files of all rooms at one moment.
 *
 * @param bytes the size of one replica of both streams
 * @param worst the stream that is worse off
 */
public record FileState(FileIndex.Usage usage, long bytes, long maxBytes, HistoryState worst) {
    /** Takes the place of the room in the state of a stream of files. It is never shown. */
    static final RoomId ALL_ROOMS = new RoomId("files");

    /** Returns the state; empty if no file was ever stored. */
    static Optional<FileState> ofStreams(Map<String, HistoryState> streams, FileIndex.Usage usage, long maxBytes) {
        List<HistoryState> both = StreamNames.OF_FILES.stream()
                .flatMap(name -> Stream.ofNullable(streams.get(name)))
                .toList();
        return both.stream()
                .min(Comparator.comparingInt(HistoryState::tolerance).thenComparing(HistoryState::isWhole))
                .map(worst -> new FileState(
                        usage, both.stream().mapToLong(HistoryState::bytes).sum(), maxBytes, worst));
    }

    /** Writes the fields of {@code files} in the status. */
    public void writeFields(JsonWriter json) {
        json.field("count", usage.complete());
        json.field("uploads", usage.uploading());
        json.field("bytes", bytes);
        json.field("reserved_bytes", usage.bytes());
        json.field("max_bytes", maxBytes);
        json.field("whole", worst.isWhole());
        json.field("quorum", worst.hasQuorum());
        worst.leader().ifPresent(name -> json.field("leader", name));
        json.array("replicas", worst.replicas(), ReplicaState::writeFields);
    }
}
