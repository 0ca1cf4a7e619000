package io.unibus.store.kv;

import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.thread.DaemonThreads;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows one bucket, and passes every entry to a listener in ascending order of revisions. It receives the entries
 * that the stream republishes. When a revision is missing, it repairs the gap: it reads pages of the bucket from any
 * replica, in a thread of its own. Thread-safe; the caller who started it closes it.
 *
 * <p><b>Repairs.</b> A page has only the last entry of each key, and lacks what was overwritten while it was read. The
 * listener's view is therefore consistent again only when every entry up to the end of the repair is applied. Each
 * repair begins a new generation, and {@link #awaitConsistent} completes only between repairs.
 *
 * <p><b>Replaced buckets.</b> A bucket that was deleted and created again may lack entries of its predecessor, such as the
 * revocation of a user. Once the view has been complete, the follower therefore refuses to serve another bucket of the
 * same name.
 *
 * <p><b>Buckets that are too large.</b> The follower refuses to serve when the view does not fit into memory while it is read for
 * the first time.
 *
 * <p><b>Not guaranteed:</b> that the view is up to date. Use a {@link ReadBarrier} for that.
 */
public final class BucketFollower implements AppliedPosition, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BucketFollower.class);
    /** A busy server needs seconds for a page of several thousand entries, and answers nobody else meanwhile. */
    private static final int PAGE_SIZE = 1_000;

    /** A large bucket is read in about this many pages, since the server may visit all its keys for each. */
    private static final int PAGES = 50;

    private static final int MAX_PAGE_SIZE = 10_000;

    private static final Duration MIN_PAUSE = Duration.ofMillis(2);
    private static final Duration MAX_PAUSE = Duration.ofMillis(100);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

    private final KvBucket bucket;
    private final RepublishSubscription subscription;
    private final BucketReader reader;
    private final StreamInspection inspection;
    private final EntryListener listener;
    private final HeapLimit heap;
    private final Thread worker;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final EntryBuffer buffered = new EntryBuffer();
    private final TreeMap<Long, CompletableFuture<Void>> awaited = new TreeMap<>();
    private CompletableFuture<Void> repaired = new CompletableFuture<>();

    /** Written under the lock. */
    private volatile long applied;

    private Instant appliedTime = Instant.MIN;
    /** The latest time of all applied entries: after a change of leader, a later entry may have an earlier time. */
    private Instant newestTime = Instant.MIN;

    private @Nullable Instant created;
    private RepublishSubscription.@Nullable Session session;
    /** The revision that the repair must reach: the highest one that was received or acknowledged. */
    private long target;

    /** True when the stream may have been replaced since the current repair inspected it. */
    private boolean streamInDoubt;
    /** True when the next repair must discard the view; see {@link #rebuild}. */
    private boolean rebuildRequested;

    private boolean closed;
    private boolean failing;
    private boolean wasComplete;
    /** The failure of every call since the bucket was found replaced or too large. */
    private @Nullable StoreUnusableException unusable;
    /** The number of the generation, which is odd while a repair is needed or under way. */
    private volatile long generation = 1;

    private long repairs;

    /** @param heap shared by the followers of all buckets that are read together */
    public BucketFollower(
            KvBucket bucket,
            RepublishSubscription subscription,
            BucketReader reader,
            StreamInspection inspection,
            EntryListener listener,
            HeapLimit heap) {
        this.bucket = bucket;
        this.subscription = subscription;
        this.reader = reader;
        this.inspection = inspection;
        this.listener = listener;
        this.heap = heap;
        this.worker = DaemonThreads.create("unibus-follower-" + bucket.bucketName(), this::runRepairs);
    }

    /** Starts to follow the bucket; returns at once. */
    public void start() {
        worker.start();
    }

    @Override
    public long applied() {
        return applied;
    }

    @Override
    public boolean hasBacklog() {
        return subscription.hasBacklog();
    }

    /** Returns the number of repairs so far, the initial read included. */
    public long repairs() {
        lock.lock();
        try {
            return repairs;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public CompletableFuture<ViewVersion> awaitConsistent() {
        lock.lock();
        try {
            if (closed || unusable != null) {
                return CompletableFuture.failedFuture(unusable == null ? closedException() : unusable);
            }
            if (!needsRepair() && !isSameSession()) {
                requestRepair();
            }
            return needsRepair()
                    ? repaired.thenCompose(done -> awaitConsistent())
                    : CompletableFuture.completedFuture(new ViewVersion(generation, applied));
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean isValid(ViewVersion version) {
        return generation == version.generation();
    }

    @Override
    public CompletableFuture<Void> awaitApplied(long revision) {
        lock.lock();
        try {
            if (closed || unusable != null) {
                return CompletableFuture.failedFuture(unusable == null ? closedException() : unusable);
            }
            return applied >= revision
                    ? CompletableFuture.allOf()
                    : awaited.computeIfAbsent(revision, unused -> new CompletableFuture<>())
                            .copy();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void fetch(long revision) {
        lock.lock();
        try {
            if (applied < revision) {
                target = Math.max(target, revision);
                requestRepair();
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void rebuild() {
        lock.lock();
        try {
            rebuildRequested = true;
            requestRepair();
        } finally {
            lock.unlock();
        }
    }

    /** Receives a republished entry. Called by one thread at a time for each subscription. */
    void receive(BucketEntry entry) {
        List<CompletableFuture<Void>> reached = new ArrayList<>();
        lock.lock();
        try {
            if (closed || unusable != null) {
                return;
            }
            if (entry.revision() <= applied) {
                // Either a late message that a repair has overtaken, or an early entry of a new stream of the same
                // name, or of one that lost its end.
                if (isRewritten(entry) || entry.time().isAfter(appliedTime)) {
                    rebuildRequested |= isRewritten(entry);
                    streamInDoubt = true;
                    requestRepair();
                }
                return;
            }
            buffer(entry);
            if (!needsRepair()) {
                applyBuffered(reached);
                if (!buffered.isEmpty()) {
                    requestRepair();
                }
            }
        } catch (RuntimeException e) {
            log.error("an entry of {} could not be applied; reads fail until the view is repaired", bucket, e);
            requestRepair();
        } finally {
            lock.unlock();
        }
        reached.forEach(future -> future.complete(null));
    }

    @Override
    public void close() {
        List<CompletableFuture<Void>> waiting;
        CompletableFuture<Void> repair;
        lock.lock();
        try {
            closed = true;
            generation |= 1;
            waiting = new ArrayList<>(awaited.values());
            awaited.clear();
            repair = repaired;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        waiting.forEach(future -> future.completeExceptionally(closedException()));
        repair.completeExceptionally(closedException());
        worker.interrupt();
        subscription.close();
        joinWorker();
    }

    private void joinWorker() {
        try {
            worker.join(CLOSE_LIMIT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns whether the entry is another one than the last that was applied, with the same revision. A stream without
     * other replicas can lose its end in a crash, and then write these revisions anew.
     */
    private boolean isRewritten(BucketEntry entry) {
        return entry.revision() == applied && !entry.time().equals(appliedTime);
    }

    private boolean needsRepair() {
        return (generation & 1) == 1;
    }

    /** Requests a repair, and invalidates the view until the repair has ended. */
    private void requestRepair() {
        generation |= 1;
        changed.signalAll();
    }

    private boolean isSameSession() {
        try {
            return subscription.session().equals(session);
        } catch (StoreUnavailableException e) {
            return false;
        }
    }

    private void buffer(BucketEntry entry) {
        if (!buffered.add(entry)) {
            // The repair reads the dropped entries again, so it must reach at least the last of them.
            target = Math.max(target, Math.max(buffered.lastRevision(), entry.revision()));
            buffered.clear();
            requestRepair();
        }
    }

    /** Applies the buffered entries that follow without a gap. */
    private void applyBuffered(List<CompletableFuture<Void>> reached) {
        buffered.dropUpTo(applied);
        for (BucketEntry next = buffered.get(applied + 1); next != null; next = buffered.get(applied + 1)) {
            apply(next, reached);
            buffered.dropUpTo(applied);
        }
    }

    private void apply(BucketEntry entry, List<CompletableFuture<Void>> reached) {
        listener.apply(entry);
        applied = entry.revision();
        appliedTime = entry.time();
        newestTime = appliedTime.isAfter(newestTime) ? appliedTime : newestTime;
        Map<Long, CompletableFuture<Void>> done = awaited.headMap(applied, true);
        reached.addAll(done.values());
        done.clear();
    }

    private void runRepairs() {
        Duration pause = MIN_PAUSE;
        try {
            while (awaitWork()) {
                boolean succeeded = false;
                long before = applied();
                try {
                    succeeded = repair();
                } catch (StoreException e) {
                    log.debug("the repair of {} is retried: {}", bucket, e.getMessage());
                } catch (RuntimeException e) {
                    reportOnce(e);
                }
                if (succeeded || applied() != before) {
                    pause = MIN_PAUSE;
                }
                if (!succeeded) {
                    pauseFor(pause);
                    pause = pause.multipliedBy(2).compareTo(MAX_PAUSE) < 0 ? pause.multipliedBy(2) : MAX_PAUSE;
                }
            }
        } catch (InterruptedException e) {
            // Only close interrupts this thread.
            Thread.currentThread().interrupt();
        }
    }

    private void reportOnce(RuntimeException failure) {
        if (!failing) {
            failing = true;
            log.error("the repair of {} fails; reads fail until it succeeds", bucket, failure);
        }
    }

    private boolean awaitWork() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (!closed && (unusable != null || !needsRepair())) {
                changed.await();
            }
            return !closed;
        } finally {
            lock.unlock();
        }
    }

    private void pauseFor(Duration pause) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long left = pause.toNanos();
            while (!closed && left > 0) {
                left = changed.awaitNanos(left);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Makes one attempt to repair the view: renews the subscription, checks the identity of the stream, and reads the
     * entries that the view lacks.
     *
     * @return whether the view is complete, as far as is known
     */
    boolean repair() {
        try {
            return repairView();
        } catch (StoreUnusableException e) {
            fail(e);
            return false;
        } catch (DamagedBucketException e) {
            failWaiting(e);
            throw e;
        }
    }

    /** Tells those who wait for this repair why it does not end now. */
    private void failWaiting(DamagedBucketException why) {
        CompletableFuture<Void> waiting;
        lock.lock();
        try {
            waiting = repaired;
            repaired = new CompletableFuture<>();
        } finally {
            lock.unlock();
        }
        waiting.completeExceptionally(why);
    }

    private boolean repairView() {
        RepublishSubscription.Session current = subscription.attach(this::receive);
        StreamInspection.StreamStatus before = inspection.inspect(bucket);
        requireSameBucket(before);
        beginRepair(before);
        if (isEndRewritten()) {
            rebuild();
            return false;
        }
        readPages();
        long seen = highestSeen();
        StreamInspection.StreamStatus after = inspection.inspect(bucket);
        return endRepair(current, before, after, seen);
    }

    /**
     * Returns whether the stream has an entry that is newer than all that were applied, with a revision that was applied
     * before. The last revision alone does not tell, since its entry may be overwritten.
     */
    private boolean isEndRewritten() {
        long last;
        Instant newest;
        lock.lock();
        try {
            last = applied;
            newest = newestTime;
        } finally {
            lock.unlock();
        }
        return last > 0
                && inspection
                        .firstAfter(bucket, newest)
                        .filter(entry ->
                                entry.revision() <= last && entry.time().isAfter(newest))
                        .isPresent();
    }

    private void requireSameBucket(StreamInspection.StreamStatus status) {
        lock.lock();
        try {
            if (wasComplete && !status.created().equals(created)) {
                throw new StoreUnusableException(
                        bucket.bucketName()
                                + " was deleted and created again while this node served it, so entries may be missing."
                                + " This node refuses to read it. To do: find out who replaced the bucket; if the new"
                                + " one is right, start this node with an empty data directory",
                        null);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Invalidates the follower for good. */
    private void fail(StoreUnusableException why) {
        List<CompletableFuture<Void>> waiting;
        lock.lock();
        try {
            unusable = why;
            requestRepair();
            waiting = new ArrayList<>(awaited.values());
            awaited.clear();
            waiting.add(repaired);
        } finally {
            lock.unlock();
        }
        log.error("{}", why.getMessage());
        waiting.forEach(future -> future.completeExceptionally(why));
    }

    private void beginRepair(StreamInspection.StreamStatus status) {
        List<CompletableFuture<Void>> abandoned = new ArrayList<>();
        lock.lock();
        try {
            repairs++;
            streamInDoubt = false;
            if (rebuildRequested || !status.created().equals(created)) {
                if (created != null) {
                    log.warn("the revisions of {} went back, or a replica is damaged; its view is rebuilt", bucket);
                }
                reset(status, abandoned);
            }
        } finally {
            lock.unlock();
        }
        abandoned.forEach(future -> future.completeExceptionally(
                new StoreUnavailableException("the view of " + bucket.bucketName() + " is rebuilt; try again", null)));
    }

    private void reset(StreamInspection.StreamStatus status, List<CompletableFuture<Void>> abandoned) {
        listener.clear();
        applied = 0;
        appliedTime = Instant.MIN;
        newestTime = Instant.MIN;
        target = 0;
        buffered.clear();
        created = status.created();
        rebuildRequested = false;
        abandoned.addAll(awaited.values());
        awaited.clear();
    }

    private void readPages() {
        int size = PAGE_SIZE;
        BucketReader.Page page;
        do {
            page = reader.readPage(bucket, applied() + 1, size);
            size = (int) Math.min(MAX_PAGE_SIZE, Math.max(size, page.remaining() / PAGES));
        } while (applyPage(page) && page.remaining() > 0);
    }

    /** Applies the entries of a page, and returns whether any of them was new. */
    private boolean applyPage(BucketReader.Page page) {
        List<CompletableFuture<Void>> reached = new ArrayList<>();
        lock.lock();
        try {
            long before = applied;
            long remaining = page.remaining() + page.entries().size();
            for (BucketEntry entry : page.entries()) {
                remaining--;
                if (entry.revision() > applied) {
                    requireMemory(remaining);
                    apply(entry, reached);
                }
            }
            return applied > before;
        } finally {
            lock.unlock();
            reached.forEach(future -> future.complete(null));
        }
    }

    /** Refuses further entries before the Java machine runs out of memory, as it would at each start anew. */
    private void requireMemory(long remaining) {
        if (wasComplete) {
            return;
        }
        heap.countEntry(bucket, remaining);
        if (heap.isReached()) {
            long needed = heap.neededMegabytes(HeapLimit.megabytes());
            throw new StoreUnusableException(
                    "the records of " + bucket.bucketName()
                            + " do not fit into the memory of this node, whose JVM may use "
                            + HeapLimit.megabytes() + " MiB; all records need about " + needed
                            + " MiB. To do: set UNIBUS_JAVA_OPTS=-Xmx" + needed + "m",
                    null);
        }
    }

    private long highestSeen() {
        lock.lock();
        try {
            return Math.max(target, buffered.lastRevision());
        } finally {
            lock.unlock();
        }
    }

    /**
     * Discards the received entries above the leader's last sequence: they were never committed, or will be sent again.
     *
     * @param seen the highest revision that was received before the leader was asked
     */
    private void discardUncommitted(long seen, long lastSequence) {
        if (seen > lastSequence) {
            buffered.dropBetween(lastSequence, seen);
            target = target <= seen ? Math.min(target, lastSequence) : target;
        }
    }

    private boolean endRepair(
            RepublishSubscription.Session current,
            StreamInspection.StreamStatus before,
            StreamInspection.StreamStatus after,
            long seen) {
        List<CompletableFuture<Void>> reached = new ArrayList<>();
        CompletableFuture<Void> done;
        lock.lock();
        try {
            if (closed || rebuildRequested || streamInDoubt || !after.created().equals(before.created())) {
                return false;
            }
            discardUncommitted(seen, after.lastSequence());
            applyBuffered(reached);
            if (!buffered.isEmpty() || applied < target) {
                return false;
            }
            listener.caughtUp();
            wasComplete = true;
            session = current;
            failing = false;
            long next = generation + 1;
            generation = next;
            done = repaired;
            repaired = new CompletableFuture<>();
            changed.signalAll();
        } finally {
            lock.unlock();
            reached.forEach(future -> future.complete(null));
        }
        done.complete(null);
        return true;
    }

    private static StoreUnavailableException closedException() {
        return new StoreUnavailableException("the store is closed", null);
    }
}
