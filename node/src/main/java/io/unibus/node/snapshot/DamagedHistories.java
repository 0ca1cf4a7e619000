package io.unibus.node.snapshot;

import io.unibus.node.damage.DamagedReplica;
import io.unibus.protocol.RoomId;
import io.unibus.store.snapshot.FileSource;
import io.unibus.store.snapshot.HistoryFailure;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.PlacedPolicy;
import io.unibus.store.snapshot.SnapshotHistory;
import io.unibus.streams.history.stream.StreamNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Histories and files that count as incomplete while a disk has damaged them. An export cannot see every hole by itself, so the
 * disk is checked when all has been read. Not thread-safe.
 */
public final class DamagedHistories implements HistorySource {
    /** The ending of each reason by which an export reports something that is gone, and not merely out of reach. */
    private static final String GONE = " missing";

    private final HistorySource source;
    private final Map<RoomId, PlacedPolicy> rooms;
    private final Supplier<List<DamagedReplica>> check;
    private Optional<List<DamagedReplica>> damage = Optional.empty();

    /** @param check checks the disk, and returns all known damage */
    public DamagedHistories(
            HistorySource source, Map<RoomId, PlacedPolicy> rooms, Supplier<List<DamagedReplica>> check) {
        this.source = source;
        this.rooms = rooms;
        this.check = check;
    }

    @Override
    public List<HistoryFailure> failures() {
        damage = Optional.of(damage.orElseGet(check));
        Map<RoomId, HistoryFailure> failures = new TreeMap<>();
        source.failures().stream()
                .filter(failure -> !isAccepted(failure))
                .forEach(failure -> failures.putIfAbsent(failure.room(), failure));
        openDamage(damage.get(), rooms).forEach(failure -> failures.putIfAbsent(failure.room(), failure));
        return List.copyOf(failures.values());
    }

    /** Returns a failure for each room with damage that is neither repaired nor accepted. A stream of files stands for its rooms. */
    public static List<HistoryFailure> openDamage(List<DamagedReplica> damage, Map<RoomId, PlacedPolicy> rooms) {
        return damage.stream()
                .filter(DamagedReplica::isOpen)
                .flatMap(replica -> roomsOf(replica.stream(), rooms)
                        .map(room -> new HistoryFailure(
                                room,
                                replica.stream() + " is damaged on " + replica.node() + ": "
                                        + replica.fault().text() + "; see `unibus verify`")))
                .toList();
    }

    private static Stream<RoomId> roomsOf(String stream, Map<RoomId, PlacedPolicy> rooms) {
        if (StreamNames.OF_FILES.contains(stream)) {
            return Stream.of(new RoomId(stream));
        }
        return StreamNames.shardOf(stream)
                .map(shard -> rooms.entrySet().stream()
                        .filter(room -> room.getValue().shard().orElse(-1) == shard)
                        .map(Map.Entry::getKey))
                .orElseGet(() -> StreamNames.roomOf(stream).filter(rooms::containsKey).stream());
    }

    private boolean isAccepted(HistoryFailure failure) {
        boolean isOfFile = source.files().failures().contains(failure);
        return failure.reason().endsWith(GONE)
                && damage.orElseThrow().stream()
                        .filter(replica -> !replica.isOpen())
                        .map(DamagedReplica::stream)
                        .anyMatch(stream -> isOfFile
                                ? StreamNames.OF_FILES.contains(stream)
                                : roomsOf(stream, rooms).anyMatch(failure.room()::equals));
    }

    @Override
    public List<SnapshotHistory> histories() {
        return source.histories();
    }

    @Override
    public long count() {
        return source.count();
    }

    @Override
    public FileSource files() {
        return source.files();
    }

    @Override
    public Reader open() {
        return source.open();
    }
}
