package io.unibus.streams.file;

import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.file.ChunkRange;
import io.unibus.store.Outcome;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.streams.damage.StreamDamage;
import io.unibus.streams.history.stream.JetStreamQueue;
import io.unibus.streams.history.stream.KnownDamage;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.streams.history.stream.StreamNames;
import io.unibus.streams.jetstream.Creation;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.JetStreamClient;
import io.unibus.streams.jetstream.KeyedStream;
import io.unibus.streams.jetstream.MessageQuery;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The two streams of files. Each method throws {@link StreamUnavailableException} without an answer in time. Thread-safe. */
public final class FileStreams {
    /** A purge stops the writes of its stream, so each takes only 16 MiB. */
    private static final int CHUNKS_IN_SLICE = 64;

    /** A chunk that is sent again only adds to a congestion, so its write gets more time. */
    private static final int WRITE_TIMEOUT = 3;

    private static final int MAX_ATTEMPTS = 16;

    private final JetStreamClient client;
    private final StreamDamage damage;
    private final RecentRecords recent;
    private final Duration limit;
    private final KeyedStream records;
    private final KeyedStream chunks;
    private volatile boolean exists;

    /** Creates streams that know of no damage. */
    public FileStreams(ConnectionSource account, LongSupplier nanoTime, Duration limit) {
        this(account, StreamDamage.NONE, nanoTime, limit);
    }

    /**
     * @param account leads to the account {@code HISTORY}
     * @param limit for each operation
     */
    public FileStreams(ConnectionSource account, StreamDamage damage, LongSupplier nanoTime, Duration limit) {
        this(new JetStreamClient(account, nanoTime), damage, new RecentRecords(nanoTime), limit);
    }

    private FileStreams(JetStreamClient client, StreamDamage damage, RecentRecords recent, Duration limit) {
        this.damage = damage;
        this.recent = recent;
        this.client = client;
        this.limit = limit;
        this.records = keyed(client, StreamNames.FILE_RECORDS, limit);
        this.chunks = keyed(client, StreamNames.FILE_CHUNKS, limit);
    }

    private static KeyedStream keyed(JetStreamClient client, String name, Duration limit) {
        return new KeyedStream(client, name, prefixOf(name), () -> limit);
    }

    private static String prefixOf(String stream) {
        return "_" + stream + ".";
    }

    FileStreams withLimit(Duration other) {
        return new FileStreams(client, damage, recent, other);
    }

    KeyedStream records() {
        return records;
    }

    KnownDamage damageOfRecords() {
        return new KnownDamage(damage, StreamNames.FILE_RECORDS);
    }

    QueueStream queue(RoomId room) {
        return new JetStreamQueue(client, room, () -> limit);
    }

    boolean exists() {
        if (!exists && records.exists()) {
            exists = true;
        }
        return exists;
    }

    /** Creates the streams, that of the records last. If servers are missing, they get at least a majority of the replicas. */
    void create(int replicas) {
        FileStreams patient = withLimit(limit.multipliedBy(2)); // a creation is a write and an election
        Creation.withMajorityOf(replicas, patient.chunks::create);
        Creation.withMajorityOf(replicas, patient.records::create);
        exists = true;
    }

    /** Replaces the stream of chunks after its loss, so that downloads learn of that, and uploads work again. */
    void replaceLostChunks(int replicas) {
        if (damage.lossOf(StreamNames.FILE_CHUNKS).isPresent() && !chunks.exists()) {
            create(replicas);
        }
    }

    void raiseReplicas(int wanted) {
        for (String name : StreamNames.OF_FILES) {
            if (wanted > 1 && client.status(name, limit).replicas() < wanted) {
                client.update(name, present -> present.replicas(wanted), limit);
            }
        }
    }

    Optional<FileRecord> find(FileKey key, Freshness freshness) {
        Optional<FileRecord> found = find(List.of(key), freshness).stream().findFirst();
        found.ifPresentOrElse(recent::add, () -> recent.forget(key));
        return found;
    }

    /** Returns a record that may be a second older than that of any replica. */
    Optional<FileRecord> findRecent(FileKey key) {
        return recent.find(key).or(() -> find(key, Freshness.ANY));
    }

    /** Returns the records of those keys that have one, in the same order. */
    List<FileRecord> find(List<FileKey> keys, Freshness freshness) {
        if (keys.isEmpty() || !exists()) {
            return List.of();
        }
        List<String> names = keys.stream().map(FileKey::text).toList();
        if (damageOfRecords().exists()) {
            return findAtLeader(names);
        }
        try {
            Map<String, StreamRecord> found = records.get(names, freshness).orElseThrow();
            return names.stream()
                    .flatMap(name -> Stream.ofNullable(found.get(name)))
                    .map(FileRecord::decode)
                    .toList();
        } catch (StreamUnavailableException e) {
            damageOfRecords().suspect(); // one unreadable record fails the whole request
            throw e;
        }
    }

    /** Returns the records with these names that the leader can read, as a confirmed read. A damaged replica could hide some. */
    List<FileRecord> findAtLeader(List<String> names) {
        String stream = StreamNames.FILE_RECORDS;
        records.list(names.get(0), Freshness.CONFIRMED, key -> {}); // waits until it has all writes
        damageOfRecords().requireWholeLeader(client, limit);
        return names.stream()
                .flatMap(name ->
                        client.getFromLeader(stream, MessageQuery.lastOf(prefixOf(stream) + name), limit).stream())
                .map(stored -> FileRecord.decode(stored.data(), stored.sequence()))
                .toList();
    }

    /** Stores a record unless its file has changed. After {@code false} it may have been stored all the same. */
    boolean replace(FileRecord file) {
        try {
            return records.replace(file.key().text(), file.revision(), file.encode());
        } finally {
            recent.forget(file.key());
        }
    }

    /** Stores what a decision makes of the present record. The decision may be applied to its own result. */
    Outcome<FileRecord> update(FileKey key, Function<Optional<FileRecord>, Outcome<FileRecord>> decision) {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Optional<FileRecord> present = find(key, Freshness.CONFIRMED);
            Outcome<FileRecord> next = decision.apply(present);
            if (!(next instanceof Outcome.Done<FileRecord> done)
                    || present.equals(Optional.of(done.value()))
                    || replace(done.value())) {
                return next;
            }
        }
        throw contended(key);
    }

    /** Marks a file as deleted, unless it is already, or its id belongs to a later upload. */
    void delete(FileRecord file, Instant now) {
        Optional<FileRecord> present = Optional.of(file);
        for (int attempt = 0;
                present.isPresent() && !replace(present.get().in(FileRecord.Phase.DELETED, now));
                attempt++) {
            if (attempt == MAX_ATTEMPTS) {
                throw contended(file.key());
            }
            present = find(file.key(), Freshness.CONFIRMED)
                    .filter(found -> found.upload().equals(file.upload()) && found.takesSpace());
        }
    }

    private static StreamUnavailableException contended(FileKey key) {
        return new StreamUnavailableException("others change file " + key.id() + " again and again");
    }

    /** Stores a chunk once. Returns false if it is stored with other bytes. */
    boolean write(FileRecord file, int chunk, byte[] bytes) {
        return keyed(client, StreamNames.FILE_CHUNKS, limit.multipliedBy(WRITE_TIMEOUT))
                        .replace(keyOf(file, chunk), 0, bytes)
                || Arrays.equals(
                        bytes,
                        read(file, chunk)
                                .orElseThrow(() ->
                                        new StreamUnavailableException("an earlier write of the chunk is under way")));
    }

    Optional<byte[]> read(FileRecord file, int chunk) {
        return chunks.find(keyOf(file, chunk));
    }

    /** Asks all replicas for a chunk of a complete file that {@link #read} has not found. Returns empty if it is lost for good. */
    Optional<byte[]> search(FileRecord file, int chunk) {
        KnownDamage known = new KnownDamage(damage, StreamNames.FILE_CHUNKS);
        known.suspect();
        chunks.list(keyOf(file, chunk), Freshness.CONFIRMED, key -> {}); // a new leader may have lagged
        for (int asks = 0; asks < KnownDamage.ASKS; asks++) {
            Optional<byte[]> found = read(file, chunk);
            if (found.isPresent()) {
                return found;
            }
        }
        if (known.isCurable()) {
            throw new StreamUnavailableException(
                    "chunk " + chunk + " of file " + file.key().id() + " awaits a repair");
        }
        return Optional.empty();
    }

    /** Returns whether all chunks are stored. Only a lack must be confirmed. */
    boolean hasAllChunks(FileRecord file) {
        return missing(file, Freshness.ANY).isEmpty()
                || missing(file, Freshness.CONFIRMED).isEmpty();
    }

    List<ChunkRange> missing(FileRecord file, Freshness freshness) {
        BitSet missing = new BitSet();
        missing.set(0, file.reservation().chunks());
        chunks.list(
                file.upload() + ".>",
                freshness,
                key -> missing.clear(Integer.parseInt(key.substring(key.lastIndexOf('.') + 1))));
        List<ChunkRange> ranges = new ArrayList<>();
        for (int first = missing.nextSetBit(0); first >= 0; ) {
            int end = missing.nextClearBit(first);
            ranges.add(new ChunkRange(first, end - 1));
            first = missing.nextSetBit(end);
        }
        return ranges;
    }

    void purgeChunks(FileRecord file) {
        Set<String> slices =
                new TreeSet<>(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));
        long through = chunks.list(
                file.upload() + ".>", Freshness.ANY, key -> slices.add(key.substring(0, key.lastIndexOf('.')) + ".*"));
        slices.forEach(slice -> chunks.purge(List.of(slice), through));
    }

    private static String keyOf(FileRecord file, int chunk) {
        return file.upload() + "." + chunk / CHUNKS_IN_SLICE + "." + chunk;
    }
}
