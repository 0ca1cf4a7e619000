package io.unibus.store.jetstream;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.store.RandomWorkload;
import io.unibus.store.StoreInvariants;
import io.unibus.store.kv.BucketWriter;
import io.unibus.store.kv.DamagedReplicas;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Creates stores on buckets in memory, with a clock that the test can advance. */
public final class InMemoryStores implements AutoCloseable {
    public static final Duration GRACE = Duration.ofMinutes(10);

    private final InMemoryBuckets buckets;
    private final LongSupplier clock;
    private final ExecutorService background = Executors.newFixedThreadPool(2);
    private final AtomicLong ahead = new AtomicLong();
    private final AtomicInteger opened = new AtomicInteger();

    public InMemoryStores(InMemoryBuckets buckets) {
        this(buckets, System::nanoTime);
    }

    private InMemoryStores(InMemoryBuckets buckets, LongSupplier clock) {
        this.buckets = buckets;
        this.clock = clock;
    }

    /** Creates stores whose clock only the test advances. */
    public static InMemoryStores withoutTime(InMemoryBuckets buckets) {
        return new InMemoryStores(buckets, () -> 0);
    }

    public JetStreamStore open() {
        return open(background);
    }

    public InMemoryBuckets buckets() {
        return buckets;
    }

    /** Returns a store that does everything in the thread of its caller, with writes that may fail. */
    public JetStreamStore open(InMemoryBuckets.Client client, BucketWriter writer) {
        return client.store(options(), writer, Runnable::run);
    }

    /** Returns a store with this executor for background tasks. */
    public JetStreamStore open(Executor executor) {
        InMemoryBuckets.Client client = buckets.client();
        return client.store(options(), client, executor);
    }

    /** Returns a store that never projects a membership, as if it died after each commit. */
    public JetStreamStore openNeverProjecting() {
        return open(task -> {});
    }

    public JetStreamStoreOptions options() {
        int number = opened.incrementAndGet();
        return new JetStreamStoreOptions(
                "node-" + number,
                HangLimit.DURATION,
                Duration.ZERO,
                Duration.ofMinutes(1),
                GRACE,
                () -> clock.getAsLong() + ahead.get(),
                new Random(number),
                DamagedReplicas.NONE);
    }

    /** Runs random operations on a store, repairs it, and checks it and a newly opened one. */
    public void goOn(JetStreamStore store, Random random, List<RoomId> rooms, List<Endpoint> peers) {
        new RandomWorkload(store, random, rooms, peers).run(150);
        new StoreInvariants(store, rooms, peers).check();
        for (int i = 0; i < 2; i++) {
            putForward(GRACE.plusMinutes(1));
            store.reconciler().run();
        }
        new StoreInvariants(open(), rooms, peers).check();
    }

    /** Runs the reconciler of a store. */
    public static void reconcile(JetStreamStore store) {
        store.reconciler().run();
    }

    public void putForward(Duration time) {
        ahead.addAndGet(time.toNanos());
    }

    @Override
    public void close() {
        background.shutdownNow();
    }
}
