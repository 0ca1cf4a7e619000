package io.unibus.streams.history;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.streams.damage.StreamDamage;
import io.unibus.streams.history.stream.HistoryRange;
import io.unibus.streams.history.stream.HistoryStreams;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.streams.jetstream.Creation;
import io.unibus.streams.jetstream.StreamAges;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Streams in memory, for tests with lagging replicas and missing servers. Thread-safe. */
final class FakeHistoryStreams implements HistoryStreams {
    /** The first position of the stream that was created last. */
    volatile long createdAt;

    private final Map<String, Integer> replicas = new ConcurrentHashMap<>();
    private final List<StreamRecord> records = new CopyOnWriteArrayList<>();
    private final List<Integer> asked = new CopyOnWriteArrayList<>();

    final ToldDamage damage = new ToldDamage();

    /** The streams that have the subjects of 0.1. */
    final Set<String> direct = ConcurrentHashMap.newKeySet();

    /** The rooms whose streams lack their limits. */
    final Set<RoomId> behindRooms = ConcurrentHashMap.newKeySet();

    /** The number of servers that can hold a replica. */
    volatile int servers = 3;

    /** The streams that do not fit on the disks of the servers. */
    volatile Set<String> tooLarge = Set.of();

    /** Makes all requests fail if true. */
    volatile boolean silent;

    /** The oldest sequence that has not expired. */
    volatile long first = 1;

    /** The sequences that no replica has any more. */
    volatile Set<Long> lost = Set.of();

    /** The sequences that the leader lacks, whatever the replica of a batch has. */
    volatile Set<Long> lostByLeader = Set.of();

    /** The number of newest messages that the replica of the next request lacks; the replica after it has all. */
    volatile int behind;

    /** An action that runs before each batch is read. */
    volatile Runnable beforeBatch = () -> {};

    void store(String... texts) {
        for (String text : texts) {
            store(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    void store(byte[] data) {
        records.add(new StreamRecord(records.size() + 1L, Instant.EPOCH, Optional.empty(), data));
    }

    /** Returns the numbers of replicas that the attempts to create streams have asked for. */
    List<Integer> asked() {
        return asked;
    }

    @Override
    public StreamDamage damage() {
        return damage;
    }

    @Override
    public Creation create(RoomId room, HistoryPolicy policy, long first, int count, Duration limit) {
        requireAnswer();
        asked.add(count);
        if (tooLarge.contains(BusSubjects.historyStream(room))) {
            throw new StreamUnavailableException("insufficient storage resources available");
        }
        if (count > servers) {
            return Creation.TOO_FEW_SERVERS;
        }
        createdAt = first;
        replicas.putIfAbsent(BusSubjects.historyStream(room), count);
        return Creation.EXISTS;
    }

    @Override
    public void replicate(String stream, int count, Duration limit) {
        requireAnswer();
        replicas.put(stream, count);
    }

    @Override
    public Map<String, StreamAges> ages(Duration limit) {
        requireAnswer();
        return Map.of();
    }

    @Override
    public void purge(RoomId room, long through, Duration limit) {
        throw new UnsupportedOperationException("expiry is tested with a server");
    }

    @Override
    public void setAgeLimit(RoomId room, Duration age, Duration limit) {
        throw new UnsupportedOperationException("expiry is tested with a server");
    }

    @Override
    public void removeAgeLimit(RoomId room, Duration limit) {
        throw new UnsupportedOperationException("expiry is tested with a server");
    }

    @Override
    public void makeOneWay(RoomId room, Duration limit) {
        requireAnswer();
        if (tooLarge.contains(BusSubjects.historyStream(room))) {
            throw new StreamUnavailableException("insufficient storage resources available");
        }
        direct.remove(BusSubjects.historyStream(room));
    }

    @Override
    public Set<String> directNames(Duration limit) {
        requireAnswer();
        return Set.copyOf(direct);
    }

    @Override
    public void delete(String stream, Duration limit) {
        requireAnswer();
        replicas.remove(stream);
    }

    @Override
    public Set<String> names(Duration limit) {
        requireAnswer();
        return Set.copyOf(replicas.keySet());
    }

    @Override
    public Map<String, Integer> replicas(Duration limit) {
        requireAnswer();
        return new TreeMap<>(replicas);
    }

    @Override
    public HistoryRange range(RoomId room, Duration limit) {
        requireAnswer();
        return new HistoryRange(first, records.size());
    }

    @Override
    public List<StreamRecord> batch(RoomId room, long from, int count, long bytes, Duration limit) {
        beforeBatch.run();
        requireAnswer();
        int last = records.size() - behind;
        behind = 0;
        return records.stream()
                .filter(record -> record.sequence() >= Math.max(from, first) && record.sequence() <= last)
                .filter(record -> !lost.contains(record.sequence()))
                .limit(count)
                .toList();
    }

    @Override
    public OptionalLong nextStored(RoomId room, long from, Duration limit) {
        requireAnswer();
        return records.stream()
                .mapToLong(StreamRecord::sequence)
                .filter(sequence -> sequence >= Math.max(from, first)
                        && !lost.contains(sequence)
                        && !lostByLeader.contains(sequence))
                .findFirst();
    }

    private void requireAnswer() {
        if (silent) {
            throw new StreamUnavailableException("no server answers");
        }
    }

    @Override
    public Creation createLog(RoomId room, HistoryPolicy policy, long first, int replicas, Duration limit) {
        throw new UnsupportedOperationException("queues are tested with a server");
    }

    @Override
    public Creation createQueue(RoomId room, int replicas, Duration limit) {
        throw new UnsupportedOperationException("queues are tested with a server");
    }

    @Override
    public QueueStream queue(RoomId room, Supplier<Duration> limit) {
        throw new UnsupportedOperationException("queues are tested with a server");
    }

    @Override
    public List<Room> unfitted(List<Room> rooms, Duration limit) {
        return rooms.stream()
                .filter(room -> behindRooms.contains(room.roomId()))
                .toList();
    }

    @Override
    public void fit(Room room, Duration limit) {
        behindRooms.remove(room.roomId());
    }
}
