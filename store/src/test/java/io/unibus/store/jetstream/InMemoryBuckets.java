package io.unibus.store.jetstream;

import io.unibus.store.errors.QuorumUnconfirmedException;
import io.unibus.store.kv.BatchPut;
import io.unibus.store.kv.BucketEntry;
import io.unibus.store.kv.BucketReader;
import io.unibus.store.kv.BucketWriter;
import io.unibus.store.kv.EntryListener;
import io.unibus.store.kv.KvBucket;
import io.unibus.store.kv.Precondition;
import io.unibus.store.kv.ReadBarrier;
import io.unibus.store.kv.TaskTimer;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the buckets in memory, always with a quorum. Each {@link Client} has followers of its own, which receive
 * entries at once or after a random delay, so that the entries of one bucket may arrive long before those of another.
 */
public final class InMemoryBuckets {
    private static final EntryListener IGNORE = new EntryListener() {
        @Override
        public void apply(BucketEntry entry) {}

        @Override
        public void clear() {}
    };

    private final Map<Bucket, Stream> streams = new EnumMap<>(Bucket.class);
    private final long followerDelayNanos;

    private InMemoryBuckets(Duration longestFollowerDelay) {
        this.followerDelayNanos = longestFollowerDelay.toNanos();
        for (Bucket bucket : Bucket.values()) {
            streams.put(bucket, new Stream());
        }
    }

    public static InMemoryBuckets toldAtOnce() {
        return new InMemoryBuckets(Duration.ZERO);
    }

    /**
     * Creates buckets whose followers lag.
     *
     * @param longest the longest delay between the acknowledgement of a write and its arrival at a follower
     */
    public static InMemoryBuckets toldLate(Duration longest) {
        return new InMemoryBuckets(longest);
    }

    /** Returns the present records by key. */
    public SortedMap<String, BucketEntry> records(KvBucket bucket) {
        SortedMap<String, BucketEntry> records = new TreeMap<>();
        for (BucketEntry entry : stream(bucket).from(1)) {
            if (!entry.deleted() && BucketKeys.isRecord(entry.key())) {
                records.put(entry.key(), entry);
            }
        }
        return records;
    }

    public Client client() {
        return new Client();
    }

    /** Returns the number of writes to a bucket, those of read barriers included. */
    long writes(KvBucket bucket) {
        return stream(bucket).last();
    }

    private Stream stream(KvBucket bucket) {
        return streams.getOrDefault(bucket, new Stream());
    }

    private static final class Stream {
        private final Map<String, BucketEntry> byKey = new HashMap<>();
        private final TreeMap<Long, BucketEntry> entries = new TreeMap<>();
        private final List<Follower> followers = new ArrayList<>();
        private long last;

        synchronized OptionalLong write(String key, byte[] value, boolean deleted, Precondition precondition) {
            return holds(key, precondition) ? OptionalLong.of(take(key, value, deleted)) : OptionalLong.empty();
        }

        synchronized OptionalLong writeAll(List<BatchPut> puts) {
            if (!puts.stream().allMatch(put -> holds(put.key(), put.precondition()))) {
                return OptionalLong.empty();
            }
            puts.forEach(put -> take(put.key(), put.value(), put.isRemoval()));
            return OptionalLong.of(last);
        }

        private boolean holds(String key, Precondition precondition) {
            BucketEntry before = byKey.get(key);
            long revision = before == null ? 0 : before.revision();
            return !(precondition instanceof Precondition.KeyAt at && at.revision() != revision)
                    && !(precondition instanceof Precondition.BucketAt whole && whole.revision() != last);
        }

        private long take(String key, byte[] value, boolean deleted) {
            last++;
            BucketEntry entry = new BucketEntry(key, value, last, deleted, Instant.EPOCH.plusMillis(last));
            BucketEntry before = byKey.put(key, entry);
            if (before != null) {
                entries.remove(before.revision());
            }
            entries.put(last, entry);
            followers.forEach(follower -> follower.hear(entry));
            return last;
        }

        synchronized long purge(Pattern keys) {
            int before = byKey.size();
            byKey.keySet().removeIf(keys.asMatchPredicate());
            entries.values().removeIf(entry -> !byKey.containsKey(entry.key()));
            return before - (long) byKey.size();
        }

        synchronized Optional<BucketEntry> get(String key) {
            return Optional.ofNullable(byKey.get(key));
        }

        synchronized List<BucketEntry> from(long sequence) {
            return List.copyOf(entries.tailMap(sequence, true).values());
        }

        synchronized List<BucketEntry> nextOfEach(long first, int revisions) {
            Long end = entries.ceilingKey(first + revisions - 1);
            return end == null
                    ? from(first)
                    : List.copyOf(entries.subMap(first, true, end, true).values());
        }

        synchronized long last() {
            return last;
        }

        synchronized void attach(Follower follower) {
            follower.filledAt = last;
            entries.values().forEach(follower::hear);
            followers.add(follower);
        }

        synchronized void detach(Follower follower) {
            followers.remove(follower);
        }
    }

    /** One node's access to the buckets. The caller closes it. */
    public final class Client implements BucketWriter, BucketReader, AutoCloseable {
        private final List<Follower> followers = new ArrayList<>();
        private final RoomView rooms = new RoomView();
        private final UserView users = new UserView();
        private final AtomicInteger gets = new AtomicInteger();
        private volatile boolean cutOff;
        private volatile Runnable onPage = () -> {};
        private volatile Runnable onRead = () -> {};

        /** Runs before each page that this client reads, on the reading thread. */
        void beforeEachPage(Runnable action) {
            onPage = action;
        }

        /** Runs before this client reads several keys at once, on the reading thread. */
        void beforeEachRead(Runnable action) {
            onRead = action;
        }

        /** Cuts this client off from the quorum. */
        void cutOff() {
            cutOff = true;
        }

        /** Returns how many single keys this client has read. */
        int gets() {
            return gets.get();
        }

        /** Returns a store on these buckets, whose writes go through {@code writer}. */
        JetStreamStore store(JetStreamStoreOptions options, BucketWriter writer, Executor background) {
            BucketClient buckets = new BucketClient(
                    writer,
                    this,
                    Map.of(
                            Bucket.ROOMS, follow(Bucket.ROOMS, rooms),
                            Bucket.MEMBERS, follow(Bucket.MEMBERS, IGNORE),
                            Bucket.USERS, follow(Bucket.USERS, users),
                            Bucket.ROOM_KEYS, follow(Bucket.ROOM_KEYS, IGNORE),
                            Bucket.ROOMS_BY_MEMBER, follow(Bucket.ROOMS_BY_MEMBER, IGNORE)),
                    options.operationTimeout(),
                    options.nanoTime());
            TaskTimer never = (delay, task) -> {};
            return new JetStreamStore(buckets, rooms, users, options, never, background, this::close);
        }

        RoomView rooms() {
            return rooms;
        }

        ReadBarrier follow(KvBucket bucket, EntryListener listener) {
            Follower follower = new Follower(bucket, listener, () -> cutOff);
            followers.add(follower);
            stream(bucket).attach(follower);
            follower.start();
            return follower;
        }

        @Override
        public CompletableFuture<OptionalLong> put(
                KvBucket bucket, String key, byte[] value, Precondition precondition) {
            return CompletableFuture.completedFuture(stream(bucket).write(key, value, false, precondition));
        }

        @Override
        public CompletableFuture<OptionalLong> delete(KvBucket bucket, String key, Precondition precondition) {
            return CompletableFuture.completedFuture(stream(bucket).write(key, new byte[0], true, precondition));
        }

        @Override
        public CompletableFuture<OptionalLong> putAll(KvBucket bucket, List<BatchPut> puts) {
            return CompletableFuture.completedFuture(stream(bucket).writeAll(puts));
        }

        @Override
        public CompletableFuture<OptionalLong> purge(KvBucket bucket, String keys) {
            Pattern pattern = Pattern.compile(
                    keys.replace(".", "\\.").replace("*", "[^.]+").replace(">", ".+"));
            return CompletableFuture.completedFuture(
                    OptionalLong.of(stream(bucket).purge(pattern)));
        }

        @Override
        public Map<String, BucketEntry> readReplica(KvBucket bucket, Collection<String> keys) {
            return keys.stream()
                    .flatMap(key -> stream(bucket).get(key).stream())
                    .collect(Collectors.toMap(BucketEntry::key, Function.identity()));
        }

        @Override
        public Map<String, BucketEntry> readEach(KvBucket bucket, Collection<String> keys) {
            onRead.run();
            return readReplica(bucket, keys);
        }

        @Override
        public Optional<BucketEntry> readReplica(KvBucket bucket, String key) {
            gets.incrementAndGet();
            return stream(bucket).get(key);
        }

        @Override
        public Optional<BucketEntry> readLeader(KvBucket bucket, String key) {
            gets.incrementAndGet();
            return stream(bucket).get(key);
        }

        @Override
        public Page readRevisions(KvBucket bucket, long fromSequence, int revisions) {
            onPage.run();
            List<BucketEntry> entries = stream(bucket).nextOfEach(fromSequence, revisions);
            return new Page(entries, entries.isEmpty() ? 0 : 1);
        }

        @Override
        public Page readPage(KvBucket bucket, long fromSequence, int limit) {
            onPage.run();
            List<BucketEntry> entries = stream(bucket).from(fromSequence);
            int size = Math.min(limit, entries.size());
            return new Page(entries.subList(0, size), (long) entries.size() - size);
        }

        @Override
        public void close() {
            followers.forEach(Follower::close);
        }
    }

    /** The follower of one bucket for one client, with its read barrier. */
    private final class Follower implements ReadBarrier {
        private static final int ONE_IN = 50;

        private final KvBucket bucket;
        private final EntryListener listener;
        private final BooleanSupplier cutOff;
        private final BlockingQueue<BucketEntry> news = new LinkedBlockingQueue<>();
        private final TreeMap<Long, CompletableFuture<Confirmation>> awaited = new TreeMap<>();
        private final AtomicInteger asked = new AtomicInteger();
        private final Random random = new Random(1);
        private final @Nullable Thread thread;
        private long applied;
        /** The last revision at the start. */
        private long filledAt;

        Follower(KvBucket bucket, EntryListener listener, BooleanSupplier cutOff) {
            this.cutOff = cutOff;
            this.bucket = bucket;
            this.listener = listener;
            this.thread = followerDelayNanos == 0 ? null : new Thread(this::tell, "test-feed-" + bucket);
        }

        void start() {
            if (filledAt == 0) {
                listener.caughtUp();
            }
            if (thread != null) {
                thread.setDaemon(true);
                thread.start();
            }
        }

        void hear(BucketEntry entry) {
            if (thread == null) {
                apply(entry);
            } else {
                news.add(entry);
            }
        }

        void close() {
            stream(bucket).detach(this);
            if (thread != null) {
                thread.interrupt();
            }
        }

        @Override
        public void discardView() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Confirmation> boundedStale() {
            return cutOff.getAsBoolean()
                    ? unconfirmed()
                    : reached(stream(bucket).last());
        }

        @Override
        public CompletableFuture<Confirmation> linearizable() {
            if (cutOff.getAsBoolean()) {
                return unconfirmed();
            }
            return reached(stream(bucket)
                    .write("_fence.test", new byte[0], false, Precondition.NOTHING)
                    .getAsLong());
        }

        @Override
        public void awaitApplied(long revision) {
            ReadBarrier.await(reached(revision));
        }

        private static CompletableFuture<Confirmation> unconfirmed() {
            return CompletableFuture.failedFuture(new QuorumUnconfirmedException("cut off by the test", null));
        }

        private CompletableFuture<Confirmation> reached(long revision) {
            boolean holds = asked.incrementAndGet() % ONE_IN != 0;
            synchronized (awaited) {
                return applied >= revision
                        ? CompletableFuture.completedFuture(() -> holds)
                        : awaited.computeIfAbsent(revision, unused -> new CompletableFuture<>());
            }
        }

        private void tell() {
            try {
                while (true) {
                    BucketEntry entry = news.take();
                    if (random.nextInt(4) == 0) {
                        LockSupport.parkNanos((long) (random.nextDouble() * followerDelayNanos));
                    }
                    apply(entry);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private void apply(BucketEntry entry) {
            listener.apply(entry);
            if (entry.revision() == filledAt) {
                listener.caughtUp();
            }
            List<CompletableFuture<Confirmation>> reached;
            synchronized (awaited) {
                applied = entry.revision();
                Map<Long, CompletableFuture<Confirmation>> done = awaited.headMap(applied, true);
                reached = new ArrayList<>(done.values());
                done.clear();
            }
            reached.forEach(future -> future.complete(() -> true));
        }
    }
}
