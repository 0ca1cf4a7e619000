package io.unibus.store.transfer;

import static io.unibus.store.LinkFixtures.linked;
import static io.unibus.store.StoreFixtures.admin;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.invitation;
import static io.unibus.store.StoreFixtures.member;
import static io.unibus.store.StoreFixtures.rekey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Handle;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import io.unibus.store.StoreFixtures;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreMigratedException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.jetstream.JetStreamStore;
import io.unibus.store.jetstream.JetStreamStoreOptions;
import io.unibus.store.kv.Servers;
import io.unibus.store.snapshot.ControlPlanes;
import io.unibus.store.snapshot.Integrity;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotManifest;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.store.sqlite.MigrationMarkers;
import io.unibus.store.sqlite.SqliteSnapshotSource;
import io.unibus.store.sqlite.SqliteStore;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests migrations to three real servers, also by processes that are killed.
 *
 * <p>Long variant: {@code -Dunibus.migration.kills=30} (migrations are killed).
 */
final class StoreMigrationIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final RoomId TEAM = new RoomId("team");
    private static final int KILLS = Integer.getInteger("unibus.migration.kills", FullTier.size(2, 4));

    @TempDir
    private static Path home;

    private static Servers servers;

    @TempDir
    private Path directory;

    private Path database;
    private Connection connection;

    @BeforeAll
    static void startServers() {
        servers = Servers.cluster(home, 3);
    }

    @AfterAll
    static void stopServers() {
        servers.close();
    }

    @BeforeEach
    void emptyTheCluster() throws Exception {
        database = directory.resolve("unibus.db");
        connection = servers.connect(0);
        boolean empty = false;
        while (!empty) {
            empty = isEmptied();
        }
        servers.createBuckets(3);
    }

    /** Makes one attempt, which may time out on a busy machine. */
    private boolean isEmptied() {
        try {
            for (String bucket : Servers.management(connection).getBucketNames()) {
                Servers.management(connection).delete(bucket);
            }
            return true;
        } catch (IOException | JetStreamApiException | StoreUnavailableException e) {
            return false; // the outcome is unknown; the next attempt finds out
        }
    }

    @Test
    void migratesEverythingAndTheSecondRunChangesNothing() throws IOException {
        fill();
        SnapshotManifest source = manifestOf(database);
        StoreMigration.Report check = check();
        assertThat(check.before().missing()).isEqualTo(22);
        assertThat(check.completed()).isFalse();
        assertThat(MigrationMarker.read(database)).isEmpty();

        StoreMigration.Report first = migrate();
        assertThat(first.isEqual()).isTrue();
        assertThat(first.completed()).isTrue();
        assertThat(first.source()).isEqualTo(source);
        assertThat(manifestOfCluster()).isEqualTo(source);
        assertThat(manifestOf(first.backup().orElseThrow())).isEqualTo(source);
        assertThat(MigrationMarker.read(database))
                .hasValueSatisfying(file -> assertThat(file.source()).isEqualTo(source.digest()));

        StoreMigration.Report second = migrate();
        assertThat(second.before().isEqual()).isTrue();
        assertThat(second.backup()).isEmpty();
        assertThat(second.earlier())
                .hasValueSatisfying(mark -> assertThat(mark.source()).isEqualTo(source.digest()));
        assertThat(manifestOf(database)).isEqualTo(source);
    }

    @Test
    void runAfterNodesHaveChangedTheClusterChangesNothing() {
        fill();
        assertThat(migrate().completed()).isTrue();
        try (Store store = openStore("one")) {
            RoomState room = store.findRoom(TEAM).orElseThrow();
            assertThat(room.room().epoch()).isEqualTo(new Epoch(2));
            assertThat(store.findKey(TEAM, Epoch.FIRST, endpoint(3))).isPresent();
            room = store.commit(invitation(room, endpoint(5), MemberRole.MEMBER, StoreFixtures.NOW))
                    .orElseThrow();
            assertThat(store.commit(rekey(room, "after", List.of(), StoreFixtures.NOW)))
                    .isPresent();
            done(store.addUser(member(endpoint(8))));
        }
        SnapshotManifest moved = manifestOfCluster();
        StoreMigration.Report again = migrate();
        assertThat(again.before().isConflict()).isTrue();
        assertThat(again.completed()).isFalse();
        assertThat(again.earlier()).isPresent();
        assertThat(manifestOfCluster()).isEqualTo(moved);
    }

    @Test
    void usersWhomBothSidesHaveAreReplacedOnlyIfAsked() {
        fill();
        User both = usersOf(database).get(0);
        try (Store store = openStore("one")) {
            Handle other = new Handle("known-otherwise");
            done(store.addUser(User.active(both.endpoint(), other, UserRole.ADMIN, StoreFixtures.NOW.plusSeconds(9))));
        }
        assertThat(migrate().before().conflicts()).containsExactly("different in the target: user " + both.endpoint());
        try (KvSnapshotTarget target = target()) {
            StoreMigration.Report report = new StoreMigration(
                            database, target, Clock.systemUTC(), TIMEOUT, ProgressListener.NONE)
                    .replacingUsers()
                    .run(true);
            assertThat(report.completed()).isTrue();
        }
        assertThat(manifestOfCluster()).isEqualTo(manifestOf(database));
        try (Store store = openStore("two")) {
            assertThat(store.findUser(both.endpoint())).contains(both);
            Handle free = new Handle("known-otherwise");
            done(store.addUser(User.active(endpoint(71), free, UserRole.MEMBER, StoreFixtures.NOW)));
        }
    }

    @Test
    void roomsThatWereDeletedInTheTargetAreForgottenOnlyIfAsked() {
        fill();
        RoomId gone = new RoomId("gone-there");
        try (Store store = openStore("one")) {
            RoomState room = done(store.createRoom(StoreFixtures.newRoom(
                    gone, new Subject("gone.there"), StoreFixtures.OPEN, endpoint(1), StoreFixtures.NOW)));
            assertThat(store.deleteRoom(room, StoreFixtures.NOW)).isTrue();
        }
        assertThat(migrate().before().conflicts()).containsExactly("only in the target: deleted room " + gone);
        try (KvSnapshotTarget target = target()) {
            StoreMigration migration =
                    new StoreMigration(database, target, Clock.systemUTC(), TIMEOUT, ProgressListener.NONE);
            assertThat(migration.replacingUsers().run(true).completed()).isTrue();
        }
        assertThat(manifestOfCluster()).isEqualTo(manifestOf(database));
        try (Store store = openStore("two")) {
            assertThat(store.isDeleted(gone)).isFalse();
            assertThat(store.findRoom(TEAM)).isPresent();
        }
    }

    private static List<User> usersOf(Path database) {
        try (SqliteStore store = SqliteStore.open(database, TIMEOUT)) {
            return store.users();
        }
    }

    @Test
    void recordsThatOnlyTheTargetHasAreNamedAndNothingIsWritten() {
        fill();
        try (Store store = openStore("one")) {
            done(store.addUser(admin(endpoint(70))));
        }
        StoreMigration.Report report = migrate();
        assertThat(report.before().conflicts()).containsExactly("only in the target: user " + endpoint(70));
        assertThat(report.completed()).isFalse();
        assertThat(report.backup()).isEmpty();
        assertThat(manifestOfCluster().count()).isEqualTo(1);
        try (KvSnapshotTarget target = target()) {
            assertThat(target.marker()).isEmpty();
        }
    }

    @Test
    void writesToTheSourceAreBlockedMeanwhile() {
        fill();
        try (SqliteStore store = SqliteStore.open(database, Duration.ofMillis(20));
                KvSnapshotTarget target = target()) {
            AtomicBoolean refused = new AtomicBoolean();
            ProgressListener writer = (step, done, total) -> {
                if (step == ProgressListener.Step.WRITE && !refused.get()) {
                    assertThatThrownBy(() -> store.addUser(member(endpoint(50))))
                            .isInstanceOf(StoreUnavailableException.class);
                    refused.set(true);
                }
            };
            assertThat(new StoreMigration(database, target, Clock.systemUTC(), TIMEOUT, writer)
                            .run(false)
                            .isEqual())
                    .isTrue();
            assertThat(refused).isTrue();
        }
    }

    /** Tests that a snapshot contains each change completely or not at all, although it spans several buckets. */
    @Test
    void snapshotsWhileNodesWriteAreConsistent() throws Exception {
        AtomicBoolean stop = new AtomicBoolean();
        try (Store store = openStore("one")) {
            ControlPlanes.fillRepresentative(store);
            Thread writer = new Thread(
                    () -> {
                        Random random = new Random(5);
                        while (!stop.get()) {
                            ControlPlanes.fillAtRandom(store, random, 5);
                            pause(random.nextInt(40));
                        }
                    },
                    "writer");
            writer.start();
            try {
                for (int i = 0; i < 10; i++) {
                    try (KvSnapshotTarget target = target();
                            KvSnapshotSource snapshot = target.snapshot()) {
                        Integrity.require(snapshot);
                    }
                }
            } finally {
                stop.set(true);
                writer.join();
            }
        }
    }

    @Test
    void anUnknownSourceIsRefused() {
        assertThatThrownBy(this::migrate)
                .isInstanceOf(StoreUnusableException.class)
                .hasMessageContaining("no such file");
        assertThat(Files.exists(database)).isFalse();
    }

    @Test
    void withoutAQuorumNothingIsMarked() {
        fill();
        servers.pause(1);
        servers.pause(2);
        try (KvSnapshotTarget target = KvSnapshotTarget.open(() -> connection, Duration.ofSeconds(2))) {
            StoreMigration migration =
                    new StoreMigration(database, target, Clock.systemUTC(), TIMEOUT, ProgressListener.NONE);
            assertThatThrownBy(() -> migration.run(true)).isInstanceOf(StoreException.class);
            assertThat(MigrationMarker.read(database)).isEmpty();
        } finally {
            servers.resume(1);
            servers.resume(2);
        }
    }

    @Test
    void nextRunCompletesAKilledOne() throws Exception {
        long seed = Long.getLong("unibus.seed", 1);
        System.out.println("StoreMigrationIT: kills with seed " + seed);
        Random random = new Random(seed);
        try (SqliteStore store = SqliteStore.open(database, TIMEOUT)) {
            ControlPlanes.fillAtRandom(store, random, 400);
        }
        SnapshotManifest source = manifestOf(database);
        Duration whole = timeOfWhole("offline");
        int completed = 0;
        for (int kill = 0; kill < KILLS; kill++) {
            startOver();
            runInProcess("offline", anyMoment(random, whole));
            try (KvSnapshotTarget target = target()) {
                if (target.marker().isPresent()) {
                    completed++;
                    assertThat(manifestOfCluster()).isEqualTo(source);
                }
                assertThat(MigrationMarker.read(database).isPresent()
                                && target.marker().isEmpty())
                        .isFalse();
            }
            assertThat(migrate().completed()).isTrue();
            assertThat(manifestOfCluster()).isEqualTo(source);
            assertThat(manifestOf(database)).isEqualTo(source);
        }
        System.out.println("StoreMigrationIT: killed within " + whole.toMillis() + " ms, " + completed + " of " + KILLS
                + " runs were complete before");
    }

    /** The source changes after each killed run, and the next run may be online or offline. */
    @Test
    void nextRunCompletesAKilledOneAfterTheSourceHasChanged() throws Exception {
        long seed = Long.getLong("unibus.seed", 1);
        System.out.println("StoreMigrationIT: kills of a source that goes on with seed " + seed);
        Random random = new Random(seed);
        try (SqliteStore store = SqliteStore.open(database, TIMEOUT)) {
            ControlPlanes.fillAtRandom(store, random, 400);
            Duration whole = timeOfWhole("online");
            int completed = 0;
            for (int kill = 0; kill < KILLS; kill++) {
                runInProcess(random.nextInt(4) == 0 ? "offline" : "online", anyMoment(random, whole));
                if (MigrationMarker.read(database).isPresent()) {
                    completed++;
                    assertComplete(store);
                    startOver();
                }
                ControlPlanes.fillAtRandom(store, random, random.nextInt(60));
            }
            System.out.println("StoreMigrationIT: killed within " + whole.toMillis() + " ms, " + completed + " of "
                    + KILLS + " runs were complete before");
            StoreMigration.Report report = migrateOnline();
            assertThat(report.completed()).as("%s", report).isTrue();
            assertComplete(store);
        }
    }

    private void assertComplete(Store source) {
        assertThat(manifestOfCluster()).isEqualTo(manifestOf(database));
        assertThatThrownBy(source::confirmWritable).isInstanceOf(StoreMigratedException.class);
    }

    @Test
    void onlineMigrationIncludesConcurrentWritesAndRefusesLaterOnes() throws Exception {
        fill();
        List<Integer> acknowledged = new ArrayList<>();
        AtomicInteger held = new AtomicInteger();
        AtomicReference<RuntimeException> end = new AtomicReference<>(new IllegalStateException("it did not end"));
        try (SqliteStore store = SqliteStore.open(database, Duration.ofMillis(100))) {
            Thread writer = new Thread(
                    () -> {
                        for (int user = 100; ; user++) {
                            try {
                                write(store, user);
                                acknowledged.add(user);
                            } catch (StoreUnavailableException e) {
                                held.incrementAndGet();
                            } catch (RuntimeException e) {
                                end.set(e);
                                return;
                            }
                        }
                    },
                    "writer");
            writer.start();
            pause(200);
            StoreMigration.Report report;
            try {
                report = migrateOnline();
            } finally {
                writer.join(HangLimit.MILLIS);
            }
            assertThat(report.completed()).as("%s", report).isTrue();
            assertThat(report.readOnly()).isPositive();
            assertThat(report.writtenInHold()).isPositive();
            assertThat(end.get())
                    .isInstanceOf(StoreMigratedException.class)
                    .hasMessageContaining("were migrated to a cluster")
                    .hasMessageContaining("--store kv");
            System.out.printf(
                    "StoreMigrationIT: %d writes acknowledged, %d refused in a hold of %d ms, %d records written in it%n",
                    acknowledged.size(), held.get(), report.readOnly().toMillis(), report.writtenInHold());
            assertThatThrownBy(() -> store.findUser(endpoint(1))).isInstanceOf(StoreMigratedException.class);
        }
        assertThat(manifestOfCluster()).isEqualTo(manifestOf(database));
        assertThat(Files.exists(MigrationMarkers.migrating(database))).isFalse();
        try (Store store = openStore("one")) {
            for (int user : acknowledged) {
                assertThat(store.findUser(endpoint(user))).as("user %s", user).isPresent();
                assertThat(store.findRoom(new RoomId("room-" + user))
                                .orElseThrow()
                                .members())
                        .containsKey(endpoint(2));
            }
            RoomState team = store.findRoom(TEAM).orElseThrow();
            assertThat(store.commit(rekey(team, "after", List.of(), StoreFixtures.NOW)))
                    .isPresent();
        }
    }

    /** Adds users and rooms, and keeps changing an existing room. */
    private static void write(Store store, int number) {
        done(store.addUser(member(endpoint(number))));
        RoomState room = done(
                store.createRoom(linked(StoreFixtures.encryptedRoom(new RoomId("room-" + number), endpoint(number)))));
        assertThat(store.commit(invitation(room, endpoint(2), MemberRole.MEMBER, StoreFixtures.NOW)))
                .isPresent();
        RoomState team = store.findRoom(TEAM).orElseThrow();
        assertThat(store.commit(linked(rekey(team, "number " + number, List.of(), StoreFixtures.NOW))))
                .isPresent();
    }

    @Test
    void aSecondRunOnlineChangesNothing() {
        fill();
        StoreMigration.Report first = migrateOnline();
        assertThat(first.completed()).isTrue();
        assertThat(first.written()).isEqualTo(22);
        assertThat(first.writtenInHold()).isZero();
        assertThat(manifestOf(first.backup().orElseThrow())).isEqualTo(manifestOf(database));
        StoreMigration.Report second = migrateOnline();
        assertThat(second.completed()).isTrue();
        assertThat(second.written()).isZero();
        assertThat(second.backup()).isEmpty();
    }

    @Test
    void onlineRunWithConflictsNamesThemAndLeavesNoFiles() throws IOException {
        fill();
        try (Store store = openStore("one")) {
            done(store.addUser(admin(endpoint(70))));
        }
        StoreMigration.Report report = migrateOnline();
        assertThat(report.before().conflicts()).containsExactly("only in the target: user " + endpoint(70));
        assertThat(report.completed()).isFalse();
        assertThat(report.readOnly()).isZero();
        assertThat(manifestOfCluster().count()).isEqualTo(1);
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .noneMatch(name -> name.contains("backup") || name.endsWith(".migrating"));
        }
    }

    @Test
    void changeByANodeAfterAnInterruptedRunIsAConflict() throws Exception {
        fill();
        writeWithoutCompleting();
        try (Store store = openStore("one")) {
            done(store.revokeUser(endpoint(2), StoreFixtures.NOW));
        }
        StoreMigration.Report report = migrateOnline();
        assertThat(report.before().conflicts()).containsExactly("different in the target: user " + endpoint(2));
        assertThat(report.completed()).isFalse();
    }

    @Test
    void onlyOneMigrationOfADatabaseRunsAtATime() throws Exception {
        fill();
        try (MigrationLock lock = MigrationLock.take(database)) {
            assertThatThrownBy(this::migrateOnline)
                    .isInstanceOf(StoreUnavailableException.class)
                    .hasMessageContaining("Another migration");
            assertThat(lock).isNotNull();
        }
        assertThat(migrateOnline().completed()).isTrue();
    }

    /** Simulates a run that was interrupted after it had written everything. */
    private void writeWithoutCompleting() {
        ProgressListener breaking = (step, done, total) -> {
            if (step == ProgressListener.Step.COMPARE && Files.exists(MigrationMarkers.migrating(database))) {
                throw new IllegalStateException("ended by the test");
            }
        };
        try (KvSnapshotTarget target = target()) {
            StoreMigration migration = new StoreMigration(database, target, Clock.systemUTC(), TIMEOUT, breaking);
            assertThatThrownBy(() -> migration.run(true)).isInstanceOf(IllegalStateException.class);
        }
    }

    private StoreMigration.Report migrateOnline() {
        try (KvSnapshotTarget target = target()) {
            return new StoreMigration(database, target, Clock.systemUTC(), TIMEOUT, ProgressListener.NONE).runOnline();
        }
    }

    /**
     * @param limit the time after which the process is killed
     * @return the time that it ran
     */
    private Duration runInProcess(String how, Duration limit) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xshare:auto",
                        "-Xmx128m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        MigratorProcess.class.getName(),
                        database.toString(),
                        connection.getConnectedUrl(),
                        "control",
                        "control-password",
                        how)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            assertThat(process.inputReader().readLine()).isEqualTo("begun");
            long begin = System.nanoTime();
            process.waitFor(limit.toNanos(), TimeUnit.NANOSECONDS);
            return Duration.ofNanos(System.nanoTime() - begin);
        } finally {
            process.destroyForcibly();
            process.waitFor();
        }
    }

    /** Returns a random moment within the duration of a migration by a process. */
    private static Duration anyMoment(Random random, Duration whole) {
        return Duration.ofNanos((long) (whole.toNanos() * random.nextDouble()));
    }

    /** Measures the duration of a migration by a process, and then resets both sides. */
    private Duration timeOfWhole(String how) throws Exception {
        Duration whole = runInProcess(how, HangLimit.DURATION);
        assertThat(MigrationMarker.read(database)).isPresent();
        startOver();
        return whole;
    }

    private void startOver() throws Exception {
        emptyTheCluster();
        Files.deleteIfExists(MigrationMarker.of(database));
    }

    private void fill() {
        try (SqliteStore store = SqliteStore.open(database, TIMEOUT)) {
            ControlPlanes.fillRepresentative(store);
        }
    }

    private StoreMigration.Report migrate() {
        try (KvSnapshotTarget target = target()) {
            return new StoreMigration(database, target, Clock.systemUTC(), TIMEOUT, ProgressListener.NONE).run(true);
        }
    }

    private StoreMigration.Report check() {
        try (KvSnapshotTarget target = target()) {
            return new StoreMigration(database, target, Clock.systemUTC(), TIMEOUT, ProgressListener.NONE).check();
        }
    }

    private KvSnapshotTarget target() {
        return KvSnapshotTarget.open(() -> connection, TIMEOUT);
    }

    private JetStreamStore openStore(String node) {
        return JetStreamStore.open(() -> connection, JetStreamStoreOptions.of(node, TIMEOUT, Duration.ofSeconds(2)));
    }

    private SnapshotManifest manifestOfCluster() {
        try (KvSnapshotTarget target = target();
                KvSnapshotSource snapshot = target.snapshot()) {
            return manifestOf(snapshot);
        }
    }

    private static SnapshotManifest manifestOf(Path file) {
        try (SqliteSnapshotSource snapshot = SqliteSnapshotSource.open(file, TIMEOUT)) {
            return manifestOf(snapshot);
        }
    }

    private static SnapshotManifest manifestOf(SnapshotSource source) {
        return SnapshotManifest.of(source, ProgressListener.NONE, ProgressListener.Step.VERIFY);
    }

    private static void pause(int millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
