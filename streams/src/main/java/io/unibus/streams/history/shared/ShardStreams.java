package io.unibus.streams.history.shared;

import io.nats.client.api.Republish;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.kv.Deadline;
import io.unibus.store.nats.AnswerCode;
import io.unibus.streams.damage.StreamDamage;
import io.unibus.streams.history.stream.HistoryMissingException;
import io.unibus.streams.history.stream.KnownDamage;
import io.unibus.streams.history.stream.StreamNames;
import io.unibus.streams.jetstream.Creation;
import io.unibus.streams.jetstream.JetStreamClient;
import io.unibus.streams.jetstream.MessageQuery;
import io.unibus.streams.jetstream.StreamStatus;
import io.unibus.streams.jetstream.StreamUnavailableException;
import io.unibus.streams.jetstream.WriteAnswer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Sends requests to the shards. Each method throws {@link StreamUnavailableException} without an answer in time. Thread-safe. */
public final class ShardStreams {
    static final Duration DUPLICATE_WINDOW = Duration.ofMinutes(2);

    private final JetStreamClient client;
    private final StreamDamage damage;

    /** @param time the time by the clock of its leader */
    public record ShardState(long bytes, long lastSequence, Instant time) {}

    /** Creates streams that know of no damage. */
    public ShardStreams(ConnectionSource connections, LongSupplier nanoTime) {
        this(connections, StreamDamage.NONE, nanoTime);
    }

    public ShardStreams(ConnectionSource connections, StreamDamage damage, LongSupplier nanoTime) {
        this.client = new JetStreamClient(connections, nanoTime);
        this.damage = damage;
    }

    KnownDamage damage(SharedRoom room) {
        return new KnownDamage(damage, room.stream());
    }

    /** Returns the numbers of the shards that exist. */
    List<Integer> numbers(Deadline deadline) {
        return client.names(deadline.left()).stream()
                .flatMap(name -> StreamNames.shardOf(name).stream())
                .toList();
    }

    /** Creates a shard unless it exists. It gets fewer replicas if servers are missing, but at least a majority of them. */
    public void create(int shard, int replicas, Deadline deadline) {
        if (!client.exists(StreamNames.ofShard(shard), deadline.left())) {
            Creation.withMajorityOf(replicas, count -> client.create(configuration(shard, count), deadline.left()));
        }
    }

    /** Returns a configuration without limits, which would drop records of any room, or refuse the markers that free space. */
    private static StreamConfiguration configuration(int shard, int replicas) {
        String all = SharedSubjects.records(shard) + "*";
        return StreamConfiguration.builder()
                .name(StreamNames.ofShard(shard))
                .subjects(all)
                .republish(Republish.builder()
                        .source(all)
                        .destination(SharedSubjects.STORED + shard + ".{{wildcard(1)}}")
                        .build())
                .storageType(StorageType.File)
                .duplicateWindow(DUPLICATE_WINDOW)
                .allowAtomicPublish(true)
                .allowDirect(true)
                .denyDelete(true)
                .replicas(replicas)
                .build();
    }

    public ShardState state(int shard, Deadline deadline) {
        StreamStatus status = client.status(StreamNames.ofShard(shard), deadline.left());
        return new ShardState(status.bytes(), status.last(), status.time());
    }

    public long lastSequence(int shard, Deadline deadline) {
        return state(shard, deadline).lastSequence();
    }

    /** Returns the rooms that have a record in a shard. */
    List<SharedRoom> rooms(int shard, Deadline deadline) {
        List<SharedRoom> rooms = new ArrayList<>();
        client.subjects(
                StreamNames.ofShard(shard),
                ">",
                0,
                deadline::left,
                subject -> rooms.add(SharedRoom.ofSubject(subject)));
        return rooms;
    }

    /** Returns a room's last record as the leader has it; empty if there is none, no shard, or if that record is unreadable. */
    Optional<RecordMark> head(SharedRoom room, Deadline deadline) {
        return fromLeader(room, MessageQuery.lastOf(room.subject()), deadline).map(ShardRecord::mark);
    }

    /** Returns a room's first record from a sequence on, which is not after its head. Asks the leader if a replica lacks it, or may be damaged. */
    RecordMark next(SharedRoom room, long sequence, Deadline deadline) {
        List<ShardRecord> ofAny = damage(room).exists() ? List.of() : batch(room, sequence, 1, 1, deadline);
        return ofAny.stream()
                .findFirst()
                .map(ShardRecord::mark)
                .or(() -> nextOfLeader(room, sequence, deadline))
                .orElseThrow(() -> new HistoryMissingException(room.id()));
    }

    /** Returns a room's first record from a sequence on that the leader can read. */
    Optional<RecordMark> nextOfLeader(SharedRoom room, long sequence, Deadline deadline) {
        return fromLeader(room, MessageQuery.nextOf(room.subject(), sequence), deadline)
                .map(ShardRecord::mark);
    }

    /** Returns a room's last record that the leader can read, by bisection. */
    Optional<RecordMark> lastReadable(SharedRoom room, Deadline deadline) {
        Optional<RecordMark> last = nextOfLeader(room, 1, deadline);
        for (long low = 1, high = last.isEmpty() ? 0 : lastSequence(room.shard(), deadline); low <= high; ) {
            long middle = (low + high) >>> 1;
            Optional<RecordMark> found = nextOfLeader(room, middle, deadline);
            if (found.isPresent()) {
                last = found;
                low = found.get().sequence() + 1;
            } else {
                high = middle - 1;
            }
        }
        return last;
    }

    /** Returns a room's records from a sequence on, as any replica has them. The shard stores nothing meanwhile. */
    List<ShardRecord> batch(SharedRoom room, long sequence, int count, long bytes, Deadline deadline) {
        MessageQuery first = MessageQuery.nextOf(room.subject(), sequence);
        return client.read(room.stream(), first, count, bytes, deadline.left()).stream()
                .map(stored -> ShardRecord.parse(stored.sequence(), stored.data()))
                .toList();
    }

    private Optional<ShardRecord> fromLeader(SharedRoom room, MessageQuery query, Deadline deadline) {
        damage(room).requireWholeLeader(client, deadline.left());
        return client.getFromLeader(room.stream(), query, deadline.left())
                .map(stored -> ShardRecord.parse(stored.sequence(), stored.data()));
    }

    /** Appends records, and returns the last one; empty if another write has come first. */
    Optional<RecordMark> append(ShardWrite write, Deadline deadline) {
        WriteAnswer answer =
                client.write((connection, replyTo) -> write.send(connection::publish, replyTo), deadline.left());
        return answer.code() == AnswerCode.SUCCESS
                ? Optional.of(write.last().at(answer.sequence()))
                : head(write.room(), deadline).filter(head -> head.at(0).equals(write.last())); // by an earlier attempt
    }

    /** Deletes a room's records before a sequence. */
    void purge(SharedRoom room, long before, Deadline deadline) {
        client.purgeSubject(room.stream(), room.subject(), before - 1, deadline.left());
    }

    /** Deletes all records of a room. */
    public void delete(SharedRoom room, Deadline deadline) {
        head(room, deadline)
                .or(() -> damage(room).loss().flatMap(loss -> lastReadable(room, deadline)))
                .ifPresent(head -> purge(room, head.sequence() + 1, deadline));
    }
}
