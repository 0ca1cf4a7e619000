package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.PublishOptions;
import io.unibus.store.kv.Servers;
import io.unibus.store.records.Bucket;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.ProgressListener.Step;
import io.unibus.store.snapshot.SnapshotCursor;
import io.unibus.store.snapshot.SnapshotRecord;
import io.unibus.store.sqlite.SqliteSnapshotTarget;
import io.unibus.store.transfer.KvSnapshotTarget;
import io.unibus.store.transfer.StoreMigration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Migrates a SQLite store into one server and into three, which this process starts, in turn with as many bare puts of
 * the same sizes into others.
 */
final class MigrationBenchmark {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final int IN_FLIGHT = 256;

    private final BenchmarkRun run;
    private final SyntheticControlPlane source;

    private MigrationBenchmark(BenchmarkRun run) {
        this.run = run;
        this.source = SyntheticControlPlane.ofRecords(run.options().records());
    }

    static void run(BenchmarkRun run) throws Exception {
        MigrationBenchmark benchmark = new MigrationBenchmark(run);
        run.eachLongRound(String.format(Locale.ROOT, "%,d records", benchmark.source.count()), round -> {
            try (ScratchDirectory scratch =
                    ScratchDirectory.create(run.scratch().path())) {
                benchmark.measure(scratch);
            }
        });
    }

    private void measure(ScratchDirectory scratch) throws Exception {
        Path database = scratch.path().resolve("unibus.db");
        long begun = System.nanoTime();
        try (SqliteSnapshotTarget target = SqliteSnapshotTarget.open(database, TIMEOUT)) {
            target.importFrom(source, ProgressListener.NONE);
        }
        double imported = source.count() / seconds(begun);
        begun = System.nanoTime();
        try (RawSqlite raw = new RawSqlite(scratch.path().resolve("raw.db"))) {
            raw.insertBatched(source.count());
        }
        run.report()
                .compare(
                        "import into SQLite, records",
                        MeasureUnit.PER_SECOND,
                        imported,
                        "bare batched inserts",
                        source.count() / seconds(begun));
        measureMigration(scratch, database, 1, "one server");
        measureMigration(scratch, database, 3, "three servers");
    }

    private void measureMigration(ScratchDirectory scratch, Path original, int replicas, String name) throws Exception {
        Path database = Files.copy(original, scratch.child("source-" + replicas).resolve("unibus.db"));
        double migrated = onServers(
                scratch.child("migrated-" + replicas), replicas, connection -> migrate(database, connection, name));
        double put = onServers(scratch.child("raw-" + replicas), replicas, this::putRaw);
        run.report()
                .compare(
                        "SQLite to " + name + ", entries",
                        MeasureUnit.PER_SECOND,
                        source.entries() / migrated,
                        "bare pipelined puts",
                        source.entries() / put);
    }

    private interface Work {
        void run(Connection connection) throws Exception;
    }

    /** Returns the seconds that some work takes on servers of its own. */
    private static double onServers(Path directory, int replicas, Work work) throws Exception {
        Servers servers = replicas == 1 ? Servers.single(directory) : Servers.cluster(directory, replicas);
        try {
            servers.createBuckets(replicas);
            Connection connection = servers.connect(0);
            long begun = System.nanoTime();
            work.run(connection);
            return seconds(begun);
        } finally {
            UninterruptedStep.run(servers::close);
        }
    }

    private static double seconds(long begun) {
        return (System.nanoTime() - begun) / 1e9;
    }

    private void migrate(Path database, Connection connection, String name) {
        Steps steps = new Steps();
        try (KvSnapshotTarget target = KvSnapshotTarget.open(() -> connection, TIMEOUT)) {
            StoreMigration.Report report =
                    new StoreMigration(database, target, Clock.systemUTC(), TIMEOUT, steps).run(true);
            if (!report.isEqual()) {
                throw new IllegalStateException("not equal: " + report.after());
            }
        }
        steps.end();
        steps.nanos.forEach((step, nanos) -> run.report()
                .add(
                        name + ", of it " + step.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                        MeasureUnit.SECONDS,
                        nanos / 1e9));
    }

    /** Measures the time of each step until the next one begins. */
    private static final class Steps implements ProgressListener {
        private final Map<Step, Long> nanos = new EnumMap<>(Step.class);
        private @Nullable Step current;
        private long since = System.nanoTime();

        @Override
        public void at(Step step, long done, long total) {
            if (step != current) {
                end();
                current = step;
            }
        }

        void end() {
            long now = System.nanoTime();
            Step ended = current;
            if (ended != null) {
                nanos.merge(ended, now - since, Long::sum);
            }
            since = now;
        }
    }

    /**
     * Writes the same entries as a migration of the same records, in the same order and sizes, without the work around
     * them.
     */
    private void putRaw(Connection connection) throws Exception {
        JetStream stream = connection.jetStream();
        Semaphore window = new Semaphore(IN_FLIGHT);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        long number = 0;
        try (SnapshotCursor cursor = source.all()) {
            for (var next = cursor.next(); next.isPresent(); next = cursor.next()) {
                for (Entry entry : entries(next.get(), number++)) {
                    window.acquire();
                    var unused = stream.publishAsync(
                                    "$KV." + entry.bucket().bucketName() + "." + entry.key(),
                                    new byte[entry.bytes()],
                                    PublishOptions.builder().build())
                            .whenComplete((ack, thrown) -> {
                                if (thrown != null) {
                                    failure.compareAndSet(null, thrown);
                                }
                                window.release();
                            });
                }
            }
        }
        window.acquire(IN_FLIGHT);
        if (failure.get() != null) {
            throw new IllegalStateException("a raw put failed", failure.get());
        }
    }

    private record Entry(Bucket bucket, String key, int bytes) {}

    private static Entry[] entries(SnapshotRecord record, long number) {
        String room = record.first();
        return switch (record.section()) {
            case USERS -> new Entry[] {new Entry(Bucket.USERS, "user." + room, 260)};
            case ROOMS ->
                new Entry[] {
                    new Entry(Bucket.ROOMS, "subject.aaaaaaaaaaaaaaaaaaaaaaaaaaaaaa" + number, 30),
                    new Entry(Bucket.ROOMS, "room." + room, 400 + SyntheticControlPlane.MEMBERS * 55),
                    new Entry(Bucket.ROOM_KEYS, room + ".1", 44)
                };
            case MEMBERS ->
                new Entry[] {
                    new Entry(Bucket.ROOMS_BY_MEMBER, record.last() + "." + room, 58),
                    new Entry(Bucket.MEMBERS, room + "." + record.last(), 58)
                };
            case SEALED_KEYS ->
                new Entry[] {
                    new Entry(
                            Bucket.ROOM_KEYS, room + "." + record.number() + ".aaaaaaaaaaaaaaaa." + record.last(), 168)
                };
            case LINKS -> new Entry[] {new Entry(Bucket.ROOMS, "link." + room + "." + record.number(), 400)};
            case DELETED_ROOMS -> new Entry[] {new Entry(Bucket.ROOMS, "room." + room, 60)};
            case INVITATIONS -> new Entry[] {new Entry(Bucket.USERS, "_invitation." + room, 320)};
        };
    }
}
