package io.unibus.store.transfer;

import static io.unibus.store.StoreFixtures.NOW;
import static io.unibus.store.StoreFixtures.admin;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.encryptedRoom;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Handle;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.User;
import io.unibus.store.Rejection;
import io.unibus.store.RoomState;
import io.unibus.store.Rounds;
import io.unibus.store.Store;
import io.unibus.store.StoreFixtures;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.jetstream.FaultyWrites;
import io.unibus.store.jetstream.InMemoryBuckets;
import io.unibus.store.jetstream.InMemoryFollowing;
import io.unibus.store.jetstream.InMemoryStores;
import io.unibus.store.jetstream.JetStreamStore;
import io.unibus.store.kv.BucketEntry;
import io.unibus.store.kv.Precondition;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.SubjectReservation;
import io.unibus.store.snapshot.Comparison;
import io.unibus.store.snapshot.ControlPlanes;
import io.unibus.store.snapshot.Integrity;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotFile;
import io.unibus.store.snapshot.SnapshotManifest;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.store.sqlite.SqliteSnapshotSource;
import io.unibus.store.sqlite.SqliteSnapshotTarget;
import io.unibus.store.sqlite.SqliteStore;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests snapshots of the buckets and imports into them, with buckets in memory. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class KvSnapshotTest {
    private static final List<Endpoint> PEERS = ControlPlanes.peers();
    private static final List<RoomId> ROOMS = ControlPlanes.rooms();

    @TempDir
    private Path directory;

    private int files;

    @Test
    void everyPairOfStoresGivesTheSameBytes() throws IOException {
        Random random = seeded("every pair of stores");
        for (int round = 0; round < Rounds.of(4); round++) {
            int operations = random.nextInt(250);
            long seed = random.nextLong();
            Path sqlite = database();
            try (SqliteStore store = SqliteStore.open(sqlite, HangLimit.DURATION)) {
                ControlPlanes.fillAtRandom(store, new Random(seed), operations);
            }
            Path fromSqlite = exported(sqlite);
            InMemoryBuckets copy = InMemoryBuckets.toldAtOnce();
            assertThat(imported(copy, fromSqlite).isConflict()).isFalse();
            Path fromCopy = exported(copy);
            assertThat(fromCopy).hasSameBinaryContentAs(fromSqlite);
            InMemoryBuckets copyOfCopy = InMemoryBuckets.toldAtOnce();
            imported(copyOfCopy, fromCopy);
            assertThat(exported(copyOfCopy)).hasSameBinaryContentAs(fromSqlite);
            Path back = database();
            try (SnapshotFile source = open(fromCopy);
                    SqliteSnapshotTarget target = SqliteSnapshotTarget.open(back, HangLimit.DURATION)) {
                target.importFrom(source, ProgressListener.NONE);
            }
            assertThat(exported(back)).hasSameBinaryContentAs(fromSqlite);
            assertThat(imported(copy, fromSqlite).isEqual()).isTrue();
        }
    }

    @Test
    void snapshotDoesNotDependOnTheProjections() throws IOException {
        Random random = seeded("projected or not");
        for (int round = 0; round < Rounds.of(4); round++) {
            int operations = random.nextInt(250);
            long seed = random.nextLong();
            InMemoryBuckets projected = InMemoryBuckets.toldAtOnce();
            InMemoryBuckets unprojected = InMemoryBuckets.toldAtOnce();
            Path sqlite = database();
            try (InMemoryStores stores = new InMemoryStores(projected);
                    InMemoryStores others = new InMemoryStores(unprojected);
                    SqliteStore third = SqliteStore.open(sqlite, HangLimit.DURATION)) {
                InMemoryBuckets.Client client = projected.client();
                for (Store store : List.of(stores.open(client, client), others.openNeverProjecting(), third)) {
                    ControlPlanes.fillAtRandom(store, new Random(seed), operations);
                }
            }
            Path one = exported(projected);
            assertThat(exported(unprojected)).hasSameBinaryContentAs(one);
            assertThat(exported(sqlite)).hasSameBinaryContentAs(one);
        }
    }

    @Test
    void nodesCanUseImportedRecords() throws IOException {
        Random random = seeded("nodes go on");
        for (int round = 0; round < Rounds.of(3); round++) {
            Path sqlite = database();
            InMemoryBuckets buckets = InMemoryBuckets.toldAtOnce();
            try (SqliteStore source = SqliteStore.open(sqlite, HangLimit.DURATION);
                    InMemoryStores stores = new InMemoryStores(buckets)) {
                ControlPlanes.fillAtRandom(source, random, 150);
                JetStreamStore running = stores.open();
                imported(buckets, exported(sqlite));
                for (Store store : List.of(running, stores.open())) {
                    assertThat(store.users()).isEqualTo(source.users());
                    ROOMS.forEach(room -> assertSameRoom(store, source, room));
                }
                stores.goOn(running, random, ROOMS, PEERS);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"DIE_BEFORE", "DIE_AFTER", "REFUSE", "LOSE", "HIDE"})
    void anImportThatEndsAnywhereShowsWholeRoomsAndIsCompletedByTheNext(FaultyWrites.Fault fault) throws IOException {
        Path sqlite = database();
        try (SqliteStore source = SqliteStore.open(sqlite, HangLimit.DURATION)) {
            ControlPlanes.fillRepresentative(source);
            Path snapshot = exported(sqlite);
            for (int nth = 0; ; nth++) {
                InMemoryBuckets buckets = InMemoryBuckets.toldAtOnce();
                if (!endsAt(buckets, nth, fault, snapshot, InMemoryFollowing.SMALL)) {
                    assertThat(nth).isGreaterThan(20);
                    return;
                }
                assertWholeRooms(buckets, source);
                assertPartialUnlessEmptyOrWhole(buckets, snapshot);
                imported(buckets, snapshot);
                assertThat(exported(buckets)).as("%s", nth).hasSameBinaryContentAs(snapshot);
                Map<Bucket, Map<String, BucketEntry>> done = records(buckets);
                assertThat(imported(buckets, snapshot).isEqual()).isTrue();
                assertThat(records(buckets)).isEqualTo(done);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"DIE_BEFORE", "DIE_AFTER", "REFUSE", "LOSE", "HIDE"})
    void anImportThatEndsAtAnyFullBatchIsCompletedByTheNext(FaultyWrites.Fault fault) throws IOException {
        Path sqlite = representative();
        Path snapshot = exported(sqlite);
        try (SqliteStore source = SqliteStore.open(sqlite, HangLimit.DURATION)) {
            for (int nth = 0; ; nth++) {
                InMemoryBuckets buckets = InMemoryBuckets.toldAtOnce();
                if (!endsAt(buckets, nth, fault, snapshot, KvImport.Chunk.DEFAULT)) {
                    assertThat(nth).as("one or two batches a bucket").isBetween(5, 11);
                    return;
                }
                assertWholeRooms(buckets, source);
                imported(buckets, snapshot);
                assertThat(exported(buckets)).as("%s", nth).hasSameBinaryContentAs(snapshot);
            }
        }
    }

    @Test
    void resizedRoomMarksItsSnapshotAndItsRecordAsNewer() throws IOException {
        Path sqlite = database();
        try (SqliteStore source = SqliteStore.open(sqlite, HangLimit.DURATION)) {
            StoreFixtures.resizedRoom(source, new RoomId("log"), endpoint(2));
        }
        Path snapshot = exported(sqlite);
        InMemoryBuckets buckets = InMemoryBuckets.toldAtOnce();

        imported(buckets, snapshot);

        assertThat(Files.readAllLines(snapshot).get(0)).isEqualTo("{\"unibus_snapshot\":9}");
        assertThat(buckets.records(Bucket.ROOMS).get(BucketKeys.room(new RoomId("log"))))
                .extracting(record -> new String(record.value(), StandardCharsets.UTF_8))
                .asString()
                .contains("\"resized\":true");
        assertThat(exported(buckets)).hasSameBinaryContentAs(snapshot);
    }

    @Test
    void upgradedQueueMarksItsRecordAsNewer() throws IOException {
        Path sqlite = database();
        try (SqliteStore source = SqliteStore.open(sqlite, HangLimit.DURATION)) {
            StoreFixtures.queueAfterAPromotion(source, new RoomId("jobs"), endpoint(2), endpoint(3));
        }
        Path snapshot = exported(sqlite);
        InMemoryBuckets buckets = InMemoryBuckets.toldAtOnce();

        imported(buckets, snapshot);

        assertThat(buckets.records(Bucket.ROOMS).get(BucketKeys.room(new RoomId("jobs"))))
                .extracting(record -> new String(record.value(), StandardCharsets.UTF_8))
                .asString()
                .contains("\"link_version\":4");
        assertThat(exported(buckets)).hasSameBinaryContentAs(snapshot);
    }

    @Test
    void theSameImportWritesTheSameBytes() throws IOException {
        Path sqlite = representative();
        InMemoryBuckets one = InMemoryBuckets.toldAtOnce();
        InMemoryBuckets other = InMemoryBuckets.toldAtOnce();
        imported(one, exported(sqlite));
        imported(other, exported(sqlite));
        for (Bucket bucket : Bucket.values()) {
            assertThat(texts(one, bucket)).isEqualTo(texts(other, bucket));
        }
    }

    @Test
    void importWritesNothingWhereARecordDiffersOrIsExtra() throws IOException {
        Path sqlite = database();
        InMemoryBuckets buckets = InMemoryBuckets.toldAtOnce();
        try (SqliteStore source = SqliteStore.open(sqlite, HangLimit.DURATION);
                InMemoryStores stores = new InMemoryStores(buckets)) {
            ControlPlanes.fillRepresentative(source);
            InMemoryBuckets.Client client = buckets.client();
            Store target = stores.open(client, client);
            done(target.addUser(admin(endpoint(2))));
            done(target.createRoom(encryptedRoom(new RoomId("other"), endpoint(2))));
        }
        Map<Bucket, Map<String, BucketEntry>> before = records(buckets);
        Comparison comparison = imported(buckets, exported(sqlite));
        assertThat(comparison.differing()).isEqualTo(1);
        assertThat(comparison.extra()).isEqualTo(3);
        assertThat(comparison.conflicts())
                .contains("different in the target: user " + endpoint(2), "only in the target: room other");
        assertThat(records(buckets)).isEqualTo(before);
    }

    @Test
    void sharedHandlesAreImportedAndResolvedAfterwards() throws Exception {
        Path sqlite = representative();
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + sqlite);
                Statement statement = connection.createStatement()) {
            statement.execute("UPDATE users SET handle = 'Bob', folded_handle = 'bob'");
        }
        InMemoryBuckets buckets = InMemoryBuckets.toldAtOnce();
        Path snapshot = exported(sqlite);
        assertThat(imported(buckets, snapshot).isConflict()).isFalse();
        assertThat(exported(buckets)).hasSameBinaryContentAs(snapshot);
        Handle bob = new Handle("bob");
        try (InMemoryStores stores = new InMemoryStores(buckets)) {
            Store store = stores.open();
            assertThat(store.usersWithSharedHandles(10)).hasSize(3).isEqualTo(store.usersNamed(bob));
            assertThat(store.usersWithSharedHandles(2)).hasSize(2);
            done(store.renameUser(endpoint(1), new Handle("rob"), NOW));
            assertThat(refusal(store.renameUser(endpoint(1), bob, NOW)))
                    .isEqualTo(new Rejection.HandleTaken(bob, endpoint(2)));
            done(store.renameUser(endpoint(2), new Handle("bobby"), NOW));
            assertThat(store.usersWithSharedHandles(10)).isEmpty();
            assertThat(store.usersNamed(bob)).extracting(User::endpoint).containsExactly(endpoint(3));
        }
    }

    @Test
    void importFailsIfSomethingWasRemovedMeanwhile() throws IOException {
        Path sqlite = representative();
        Path snapshot = exported(sqlite);
        InMemoryBuckets buckets = InMemoryBuckets.toldAtOnce();
        FaultyWrites writes = new FaultyWrites(buckets.client());
        writes.plan(0, BucketKeys.room(new RoomId("team"))::equals, FaultyWrites.Fault.HIDE);
        writes.meanwhile(() -> buckets.records(Bucket.ROOM_KEYS)
                .forEach((key, entry) -> buckets.client()
                        .delete(Bucket.ROOM_KEYS, key, new Precondition.KeyAt(entry.revision()))
                        .join()));
        try (SnapshotFile source = open(snapshot);
                KvSnapshotTarget target = InMemoryFollowing.target(buckets, writes)) {
            assertThatThrownBy(() -> target.importFrom(source, ProgressListener.NONE))
                    .isInstanceOf(StoreUnavailableException.class)
                    .hasMessageContaining("records are missing");
        }
        imported(buckets, snapshot);
        assertThat(exported(buckets)).hasSameBinaryContentAs(snapshot);
    }

    @Test
    void importSucceedsAlthoughTheClusterIsUsedAsSoonAsItHasUsers() throws IOException {
        Path snapshot = exported(representative());
        InMemoryBuckets buckets = InMemoryBuckets.toldAtOnce();
        ProgressListener usingBeforeTheComparison = (step, done, total) -> {
            if (step == ProgressListener.Step.READ_TARGET
                    && !buckets.records(Bucket.USERS).isEmpty()) {
                try (InMemoryStores stores = new InMemoryStores(buckets)) {
                    done(stores.open().createRoom(encryptedRoom(new RoomId("other"), endpoint(2))));
                }
            }
        };
        try (SnapshotFile source = open(snapshot);
                KvSnapshotTarget target = InMemoryFollowing.target(buckets, new FaultyWrites(buckets.client()))) {
            assertThat(target.importFrom(source, usingBeforeTheComparison).isConflict())
                    .isFalse();
        }
        assertThat(imported(buckets, snapshot).extra()).isPositive();
    }

    @Test
    void importThatContinuesWhileItsKeysAreRemovedAsAbandonedKeepsThem() throws IOException {
        Path sqlite = representative();
        Path snapshot = exported(sqlite);
        InMemoryBuckets buckets = InMemoryBuckets.toldAtOnce();
        FaultyWrites dying = new FaultyWrites(buckets.client());
        dying.plan(0, BucketKeys.room(new RoomId("team"))::equals, FaultyWrites.Fault.DIE_BEFORE);
        try (SnapshotFile source = open(snapshot);
                KvSnapshotTarget target = InMemoryFollowing.target(buckets, dying)) {
            assertThatThrownBy(() -> target.importFrom(source, ProgressListener.NONE))
                    .isInstanceOf(FaultyWrites.Died.class);
        }
        try (InMemoryStores stores = new InMemoryStores(buckets)) {
            InMemoryBuckets.Client client = buckets.client();
            FaultyWrites sweeping = new FaultyWrites(client);
            JetStreamStore sweeper = stores.open(client, sweeping);
            InMemoryStores.reconcile(sweeper);
            stores.putForward(InMemoryStores.GRACE);
            // right before the first key is removed
            sweeping.plan(0, buckets.records(Bucket.ROOM_KEYS).keySet()::contains, FaultyWrites.Fault.STALL);
            sweeping.meanwhile(() -> imported(buckets, snapshot));
            InMemoryStores.reconcile(sweeper);
            assertThat(sweeping.isOver()).isTrue();
        }
        assertThat(exported(buckets)).hasSameBinaryContentAs(snapshot);
    }

    @Test
    void entriesOfRoomsThatWereNeverCompletedAreReplaced() throws IOException {
        Path sqlite = representative();
        InMemoryBuckets buckets = InMemoryBuckets.toldAtOnce();
        InMemoryBuckets.Client client = buckets.client();
        RoomId team = new RoomId("team");
        client.delete(Bucket.ROOMS, BucketKeys.room(team), Precondition.ABSENT).join();
        client.delete(Bucket.MEMBERS, BucketKeys.member(team, endpoint(9)), Precondition.ABSENT)
                .join();
        Path snapshot = exported(sqlite);
        assertThat(imported(buckets, snapshot).isConflict()).isFalse();
        assertThat(exported(buckets)).hasSameBinaryContentAs(snapshot);
    }

    @Test
    void subjectOfAnotherRoomIsNotReplaced() throws IOException {
        Path snapshot = exported(representative());
        InMemoryBuckets buckets = InMemoryBuckets.toldAtOnce();
        put(
                buckets.client(),
                BucketKeys.subject(Subject.defaultFor(new RoomId("team"))),
                new SubjectReservation(new RoomId("another")).toJson());
        assertThatThrownBy(() -> imported(buckets, snapshot)).hasMessageContaining("have the same subject");
        assertThat(buckets.records(Bucket.ROOMS)).doesNotContainKey(BucketKeys.room(new RoomId("team")));
    }

    @Test
    void markerIsReadBackAndIsNotARecord() throws IOException {
        InMemoryBuckets buckets = InMemoryBuckets.toldAtOnce();
        try (KvSnapshotTarget target = InMemoryFollowing.target(buckets, buckets.client())) {
            assertThat(target.marker()).isEmpty();
            target.putMarker(new KvSnapshotTarget.Marker("digest", 12, StoreFixtures.NOW));
            target.putMarker(new KvSnapshotTarget.Marker("other", 12, StoreFixtures.NOW));
            assertThat(target.marker()).contains(new KvSnapshotTarget.Marker("other", 12, StoreFixtures.NOW));
        }
        assertThat(Files.readAllLines(exported(buckets))).hasSize(3);
    }

    @Test
    void aRecordOfANewerVersionIsNamed() {
        InMemoryBuckets buckets = InMemoryBuckets.toldAtOnce();
        put(
                buckets.client(),
                BucketKeys.room(new RoomId("team")),
                "{\"room\":{},\"news\":1}".getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(() -> exported(buckets)).hasMessageContaining("team");
    }

    private Path representative() {
        Path sqlite = database();
        try (SqliteStore source = SqliteStore.open(sqlite, HangLimit.DURATION)) {
            ControlPlanes.fillRepresentative(source);
        }
        return sqlite;
    }

    private static void put(InMemoryBuckets.Client client, String key, byte[] value) {
        client.put(Bucket.ROOMS, key, value, Precondition.ABSENT).join();
    }

    /** Runs an import with a fault at the nth write. Returns whether the fault occurred. */
    private boolean endsAt(
            InMemoryBuckets buckets, int nth, FaultyWrites.Fault fault, Path snapshot, KvImport.Chunk chunk) {
        FaultyWrites writes = new FaultyWrites(buckets.client());
        writes.plan(nth, fault);
        try (SnapshotFile source = open(snapshot);
                KvSnapshotTarget target = InMemoryFollowing.target(buckets, writes, chunk)) {
            target.importFrom(source, ProgressListener.NONE);
        } catch (FaultyWrites.Died | StoreException e) {
            return true;
        }
        return writes.isOver();
    }

    private static void assertWholeRooms(InMemoryBuckets buckets, Store source) {
        try (InMemoryStores stores = new InMemoryStores(buckets)) {
            Store store = stores.open();
            for (RoomId room : List.of(new RoomId("team"), new RoomId("lobby"))) {
                // A running client returns as soon as its user exists, and must then find its rooms.
                if (store.findRoom(room).isPresent() || !store.users().isEmpty()) {
                    assertSameRoom(store, source, room);
                }
            }
            assertThat(source.users()).containsAll(store.users());
        }
    }

    private static void assertSameRoom(Store store, Store source, RoomId room) {
        Optional<RoomState> expected = source.findRoom(room);
        Optional<RoomState> found = store.findRoom(room);
        assertThat(found.map(RoomState::room)).isEqualTo(expected.map(RoomState::room));
        assertThat(found.map(RoomState::members)).isEqualTo(expected.map(RoomState::members));
        assertThat(found.flatMap(RoomState::head)).isEqualTo(expected.flatMap(RoomState::head));
        assertThat(store.links(room, 1, 500)).isEqualTo(source.links(room, 1, 500));
        expected.ifPresent(state -> LongStream.rangeClosed(
                        1, state.room().epoch().number())
                .mapToObj(Epoch::new)
                .forEach(epoch -> PEERS.forEach(peer ->
                        assertThat(store.findKey(room, epoch, peer)).isEqualTo(source.findKey(room, epoch, peer)))));
    }

    private void assertPartialUnlessEmptyOrWhole(InMemoryBuckets buckets, Path snapshot) {
        try (SnapshotFile found = open(exported(buckets));
                SnapshotFile wanted = open(snapshot)) {
            if (found.count() > 0 && !found.manifest().equals(wanted.manifest())) {
                assertThat(found.summary().failures().toString()).contains("an import has written only");
            }
        }
    }

    private static Map<Bucket, Map<String, BucketEntry>> records(InMemoryBuckets buckets) {
        Map<Bucket, Map<String, BucketEntry>> records = new EnumMap<>(Bucket.class);
        for (Bucket bucket : Bucket.values()) {
            records.put(bucket, new TreeMap<>(buckets.records(bucket)));
        }
        return records;
    }

    private static List<String> texts(InMemoryBuckets buckets, Bucket bucket) {
        return buckets.records(bucket).values().stream()
                .map(entry -> entry.key() + " " + new String(entry.value(), StandardCharsets.UTF_8))
                .toList();
    }

    private Comparison imported(InMemoryBuckets buckets, Path snapshot) {
        try (SnapshotFile source = open(snapshot);
                KvSnapshotTarget target = InMemoryFollowing.target(buckets, buckets.client())) {
            return target.importFrom(source, ProgressListener.NONE);
        }
    }

    private static SnapshotFile open(Path snapshot) {
        return SnapshotFile.open(snapshot, SnapshotFile.Coding.PLAIN, ProgressListener.NONE);
    }

    private Path exported(Path database) {
        try (SqliteSnapshotSource snapshot = SqliteSnapshotSource.open(database, HangLimit.DURATION)) {
            return exported(snapshot);
        }
    }

    private Path exported(InMemoryBuckets buckets) {
        try (KvSnapshotTarget target = InMemoryFollowing.target(buckets, buckets.client());
                KvSnapshotSource snapshot = target.snapshot()) {
            return exported(snapshot);
        }
    }

    private Path exported(SnapshotSource source) {
        Integrity.require(source);
        Path file = directory.resolve("snapshot-" + files++);
        SnapshotManifest manifest = SnapshotFile.write(file, SnapshotFile.Coding.PLAIN, source, ProgressListener.NONE);
        assertThat(SnapshotManifest.of(source, ProgressListener.NONE, ProgressListener.Step.VERIFY))
                .isEqualTo(manifest);
        return file;
    }

    private Path database() {
        return directory.resolve("database-" + files++);
    }

    private static Random seeded(String what) {
        long seed = Long.getLong("unibus.seed", 1);
        System.out.println("KvSnapshotTest: " + what + " with seed " + seed);
        return new Random(seed);
    }
}
