package io.unibus.store.transfer;

import static io.unibus.store.LinkFixtures.linked;
import static io.unibus.store.StoreFixtures.OPEN;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.invitation;
import static io.unibus.store.StoreFixtures.member;
import static io.unibus.store.StoreFixtures.newRoom;
import static io.unibus.store.StoreFixtures.rekey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Handle;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.store.PageRequest;
import io.unibus.store.RoomChange;
import io.unibus.store.RoomState;
import io.unibus.store.Rounds;
import io.unibus.store.Store;
import io.unibus.store.StoreFixtures;
import io.unibus.store.errors.StoreException;
import io.unibus.store.jetstream.FaultyWrites;
import io.unibus.store.jetstream.InMemoryBuckets;
import io.unibus.store.jetstream.InMemoryFollowing;
import io.unibus.store.jetstream.InMemoryStores;
import io.unibus.store.jetstream.JetStreamStore;
import io.unibus.store.jetstream.Projections;
import io.unibus.store.kv.BucketWriter;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.RoomRecord;
import io.unibus.store.snapshot.Comparison;
import io.unibus.store.snapshot.ControlPlanes;
import io.unibus.store.snapshot.Integrity;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotException;
import io.unibus.store.snapshot.SnapshotManifest;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.store.sqlite.SqliteBackup;
import io.unibus.store.sqlite.SqliteSnapshotSource;
import io.unibus.store.sqlite.SqliteStore;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests migrations to buckets in memory, with sources that change after an interrupted run. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class KvMigrationTest {
    private static final List<Endpoint> PEERS = ControlPlanes.peers();
    private static final List<RoomId> ROOMS = ControlPlanes.rooms();
    private static final RoomId TEAM = new RoomId("team");
    private static final Instant LATER = StoreFixtures.NOW.plusSeconds(500);
    private static final String MIGRATION = "a migration";

    @TempDir
    private Path directory;

    private final InMemoryBuckets buckets = InMemoryBuckets.toldAtOnce();
    private int files;

    @Test
    void runAfterAnyInterruptedRunsMakesBothSidesEqual() {
        Random random = seeded("runs that ended anywhere");
        for (int round = 0; round < Rounds.of(3); round++) {
            InMemoryBuckets cluster = InMemoryBuckets.toldAtOnce();
            Path source = random(random, 150);
            Path older = copyWith(source, store -> {});
            try (InMemoryStores stores = new InMemoryStores(cluster)) {
                JetStreamStore running = stores.open();
                for (int runs = 0; runs < 8; runs++) {
                    FaultyWrites writer = new FaultyWrites(cluster.client());
                    writer.plan(random.nextInt(200), anyFault(random));
                    if (random.nextInt(4) == 0) {
                        tryToMigrate(cluster, older, writer); // fails if it lacks records that were written later
                        older = copyWith(source, store -> {});
                    } else {
                        assertThat(tryToMigrate(cluster, source, writer)).isTrue();
                    }
                    assertAnswers(running);
                    if (random.nextInt(3) == 0) {
                        InMemoryStores.reconcile(running);
                    }
                    change(source, random);
                }
                assertThat(migrate(cluster, source, cluster.client()).isConflict())
                        .isFalse();
                assertThat(manifest(cluster)).isEqualTo(manifest(source));
                assertThat(migrate(cluster, source, cluster.client()).isEqual()).isTrue();
                assertSameAs(source, running);
                assertSameAs(source, stores.open());
                stores.goOn(running, random, ROOMS, PEERS);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"DIE_BEFORE", "DIE_AFTER", "REFUSE", "LOSE", "HIDE"})
    void anUpdateThatEndsAnywhereShowsEachRoomAsItWasOrIs(FaultyWrites.Fault fault) {
        Path before = representative();
        Path after = copyWith(before, KvMigrationTest::goOn);
        for (int nth = 0; ; nth++) {
            InMemoryBuckets cluster = InMemoryBuckets.toldAtOnce();
            migrate(cluster, before, cluster.client());
            FaultyWrites writer = new FaultyWrites(cluster.client());
            writer.plan(nth, fault);
            tryToMigrate(cluster, after, writer);
            if (!writer.isOver()) {
                assertThat(nth).isGreaterThan(6);
                return;
            }
            try (InMemoryStores stores = new InMemoryStores(cluster);
                    SqliteStore was = SqliteStore.open(before, HangLimit.DURATION);
                    SqliteStore is = SqliteStore.open(after, HangLimit.DURATION)) {
                JetStreamStore store = stores.open();
                for (RoomId room : List.of(TEAM, new RoomId("lobby"))) {
                    assertThat(content(store, room)).isIn(content(was, room), content(is, room));
                }
            }
            migrate(cluster, after, cluster.client());
            assertThat(manifest(cluster)).as("%s", nth).isEqualTo(manifest(after));
        }
    }

    @Test
    void anUpdatedRoomIsProjectedByNodesAsAnyOther() {
        Path before = representative();
        migrate(buckets, before, buckets.client());
        Path after = copyWith(before, KvMigrationTest::goOn);
        Comparison comparison = migrate(buckets, after, buckets.client());
        assertThat(comparison.isConflict()).isFalse();
        assertThat(comparison.stale()).isPositive();
        try (InMemoryStores stores = new InMemoryStores(buckets)) {
            JetStreamStore store = stores.open();
            InMemoryStores.reconcile(store);
            assertThat(manifest(buckets)).isEqualTo(manifest(after));
            RoomRecord record = RoomRecord.fromJson(value(Bucket.ROOMS, BucketKeys.room(TEAM)), 1);
            assertThat(record.version()).isEqualTo(2);
            Projections.assertRight(
                    buckets,
                    List.of(
                            store.findRoom(TEAM).orElseThrow(),
                            store.findRoom(new RoomId("lobby")).orElseThrow()),
                    "after the update");
            RoomState room = store.findRoom(TEAM).orElseThrow();
            room = store.commit(invitation(room, endpoint(7), MemberRole.MEMBER, LATER))
                    .orElseThrow();
            assertThat(store.commit(rekey(room, "after", List.of(endpoint(6)), LATER)))
                    .isPresent();
        }
    }

    @Test
    void chainOfARestoredSourceIsReplaced() {
        Path before = representative();
        Path first = copyWith(before, KvMigrationTest::goOn);
        migrate(buckets, first, buckets.client());
        Path second = copyWith(before, store -> {
            RoomState room = store.findRoom(TEAM).orElseThrow();
            assertThat(store.commit(linked(rekey(room, "another", List.of(), LATER))))
                    .isPresent();
            done(store.revokeUser(endpoint(2), LATER));
            done(store.addUser(member(endpoint(6))));
        });
        Comparison comparison = migrate(buckets, second, buckets.client());
        assertThat(comparison.isConflict()).as("%s", comparison).isFalse();
        assertThat(manifest(buckets)).isEqualTo(manifest(second));
        try (InMemoryStores stores = new InMemoryStores(buckets)) {
            JetStreamStore store = stores.open();
            RoomState room = store.findRoom(TEAM).orElseThrow();
            assertThat(buckets.records(Bucket.ROOMS)).as("left there").containsKey(BucketKeys.link(TEAM, 7));
            assertThat(store.links(TEAM, 1, 10)).hasSize(6);
            RoomChange change = linked(rekey(room, "after", List.of(), LATER));
            assertThat(store.commit(change)).isPresent();
            assertThat(store.links(TEAM, 7, 10)).containsExactly(change.link().orElseThrow());
        }
        assertThat(manifest(buckets).count())
                .as("three keys and a link more")
                .isEqualTo(manifest(second).count() + 4);
    }

    @Test
    void roomThatWasDeletedSinceIsRemovedAndItsSubjectReleased() {
        Path before = representative();
        migrate(buckets, before, buckets.client());
        Subject subject = Subject.defaultFor(TEAM);
        Path after = copyWith(before, store -> {
            assertThat(store.deleteRoom(store.findRoom(TEAM).orElseThrow(), LATER))
                    .isTrue();
            done(store.createRoom(newRoom(new RoomId("heir"), subject, OPEN, endpoint(2), LATER)));
        });
        assertThat(migrate(buckets, after, buckets.client()).isConflict()).isFalse();
        assertThat(manifest(buckets)).isEqualTo(manifest(after));
        assertThat(buckets.records(Bucket.ROOM_KEYS)).isEmpty();
        try (InMemoryStores stores = new InMemoryStores(buckets)) {
            JetStreamStore store = stores.open();
            assertThat(store.isDeleted(TEAM)).isTrue();
            assertThat(store.findRoom(new RoomId("heir"))).isPresent();
        }
    }

    @Test
    void updateThatBringsThousandsOfMembersIsReadByEveryNode() throws SQLException {
        Path before = representative();
        migrate(buckets, before, buckets.client());
        Path after = withMembers(before, 5_000);
        assertThat(migrate(buckets, after, buckets.client()).isConflict()).isFalse();
        try (InMemoryStores stores = new InMemoryStores(buckets);
                SqliteStore source = SqliteStore.open(after, HangLimit.DURATION)) {
            JetStreamStore store = stores.open();
            RoomId lobby = new RoomId("lobby");
            RoomState room = store.findRoom(lobby).orElseThrow();
            assertThat(room.members()).hasSizeGreaterThan(5_000);
            assertThat(content(store, lobby)).isEqualTo(content(source, lobby));
            PEERS.forEach(peer -> assertThat(store.roomsOf(peer)).isEqualTo(source.roomsOf(peer)));
            assertThat(store.commit(invitation(room, endpoint(7_000_000), MemberRole.MEMBER, LATER)))
                    .isPresent();
        }
        assertThat(manifest(buckets)).isNotEqualTo(manifest(before));
    }

    @Test
    void roomWithTooManyMembersIsNamedBeforeAnythingIsWritten() throws SQLException {
        Path source = withMembers(representative(), RoomRecord.MAX_STORED_MEMBERS);
        assertThatThrownBy(() -> migrate(buckets, source, buckets.client()))
                .isInstanceOf(SnapshotException.class)
                .hasMessageContaining("room lobby has more than 17000 members")
                .hasMessageContaining("Nothing was written");
        for (Bucket bucket : Bucket.values()) {
            assertThat(buckets.records(bucket)).isEmpty();
        }
    }

    /** Copies a database and adds members to its room without encryption. */
    private Path withMembers(Path database, int number) throws SQLException {
        Path copy = copyWith(database, store -> {});
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + copy);
                PreparedStatement insert = connection.prepareStatement(
                        "INSERT INTO members (room_id, endpoint, role, joined_at) VALUES ('lobby', ?, 'member', ?)")) {
            connection.setAutoCommit(false);
            for (int i = 0; i < number; i++) {
                insert.setString(1, endpoint(1_000_000 + i).nkey());
                insert.setLong(2, LATER.toEpochMilli());
                insert.addBatch();
            }
            insert.executeBatch();
            connection.commit();
        }
        return copy;
    }

    @Test
    void changeByANodeIsAConflictAndKept() {
        Path before = representative();
        migrate(buckets, before, buckets.client());
        try (InMemoryStores stores = new InMemoryStores(buckets)) {
            JetStreamStore store = stores.open();
            RoomState room = store.findRoom(TEAM).orElseThrow();
            assertThat(store.commit(invitation(room, endpoint(7), MemberRole.MEMBER, LATER)))
                    .isPresent();
            done(store.revokeUser(endpoint(2), LATER.plusSeconds(1)));
            done(store.renameUser(endpoint(1), new Handle("renamed"), LATER.plusSeconds(1)));
            done(store.addUser(member(endpoint(70))));
        }
        SnapshotManifest found = manifest(buckets);
        Comparison comparison = migrate(buckets, copyWith(before, KvMigrationTest::goOn), buckets.client());
        assertThat(comparison.isConflict()).isTrue();
        assertThat(comparison.conflicts())
                .contains(
                        "different in the target: user " + endpoint(1),
                        "different in the target: user " + endpoint(2),
                        "only in the target: user " + endpoint(70),
                        "different in the target: room team",
                        "only in the target: member " + endpoint(7) + " of room team");
        assertThat(comparison.conflicts()).noneMatch(name -> name.contains("lobby"));
        assertThat(manifest(buckets)).isEqualTo(found);
    }

    @Test
    void recordOfAnotherMigrationOrAnImportIsAConflict() {
        Path before = representative();
        try (SqliteSnapshotSource source = open(before);
                KvSnapshotTarget target = InMemoryFollowing.target(buckets, buckets.client())) {
            target.importFrom(source, ProgressListener.NONE);
        }
        Path after = copyWith(before, KvMigrationTest::goOn);
        assertThat(migrate(buckets, after, buckets.client()).isConflict()).isTrue();
        assertThat(manifest(buckets)).isEqualTo(manifest(before));
    }

    private byte[] value(Bucket bucket, String key) {
        return Optional.ofNullable(buckets.records(bucket).get(key))
                .orElseThrow()
                .value();
    }

    /** Changes the source: a rekey with which a member leaves, a new member, and a revocation. */
    private static void goOn(Store store) {
        RoomState room = store.findRoom(TEAM).orElseThrow();
        room = store.commit(linked(rekey(room, "on", List.of(endpoint(2)), LATER)))
                .orElseThrow();
        assertThat(store.commit(linked(invitation(room, endpoint(6), MemberRole.MEMBER, LATER))))
                .isPresent();
        done(store.revokeUser(endpoint(2), LATER));
        done(store.addUser(member(endpoint(6))));
    }

    private static FaultyWrites.Fault anyFault(Random random) {
        FaultyWrites.Fault[] faults = {
            FaultyWrites.Fault.DIE_BEFORE,
            FaultyWrites.Fault.DIE_AFTER,
            FaultyWrites.Fault.REFUSE,
            FaultyWrites.Fault.LOSE,
            FaultyWrites.Fault.HIDE
        };
        return faults[random.nextInt(faults.length)];
    }

    /** Runs a migration. Returns whether there was no conflict. */
    private static boolean tryToMigrate(InMemoryBuckets cluster, Path source, FaultyWrites writer) {
        try {
            return !migrate(cluster, source, writer).isConflict();
        } catch (FaultyWrites.Died | StoreException e) {
            return true; // the planned interruption
        }
    }

    /** Runs the steps of a migration. */
    private static Comparison migrate(InMemoryBuckets cluster, Path database, BucketWriter writer) {
        try (SqliteSnapshotSource source = open(database);
                KvSnapshotTarget target = InMemoryFollowing.target(cluster, writer);
                KvSnapshotSource found = target.snapshot()) {
            Comparison comparison = Comparison.replacing(
                    source, found, ProgressListener.NONE, record -> found.isMadeBy(MIGRATION, record));
            if (!comparison.isConflict()) {
                target.write(source, found, MIGRATION, ProgressListener.NONE);
            }
            return comparison;
        }
    }

    /** Checks that reads return and do not wait for entries that an interrupted run did not write. */
    private static void assertAnswers(Store store) {
        store.users();
        ROOMS.forEach(store::findRoom);
        PEERS.forEach(store::roomsOf);
    }

    private static void assertSameAs(Path database, Store store) {
        try (SqliteStore source = SqliteStore.open(database, HangLimit.DURATION)) {
            assertThat(store.users()).isEqualTo(source.users());
            assertThat(store.invitations(Optional.empty(), PageRequest.first(9)))
                    .isEqualTo(source.invitations(Optional.empty(), PageRequest.first(9)));
            ROOMS.forEach(room -> assertThat(content(store, room)).isEqualTo(content(source, room)));
            PEERS.forEach(peer -> assertThat(store.roomsOf(peer)).isEqualTo(source.roomsOf(peer)));
        }
    }

    /** Returns everything that a store holds of a room. */
    private static Map<String, Object> content(Store store, RoomId id) {
        Map<String, Object> content = new TreeMap<>();
        store.findRoom(id).ifPresent(state -> {
            content.put("room", state.room());
            content.put("members", state.members());
            content.put("head", state.head());
            content.put("links", store.links(id, 1, 500));
            for (long epoch = 1; epoch <= state.room().epoch().number(); epoch++) {
                for (Endpoint peer : PEERS) {
                    content.put(epoch + " " + peer, store.findKey(id, new Epoch(epoch), peer));
                }
            }
        });
        return content;
    }

    private Path random(Random random, int operations) {
        return filled(store -> ControlPlanes.fillAtRandom(store, random, operations));
    }

    private Path representative() {
        return filled(ControlPlanes::fillRepresentative);
    }

    private Path filled(Consumer<Store> filling) {
        Path database = directory.resolve("database-" + files++);
        try (SqliteStore store = SqliteStore.open(database, HangLimit.DURATION)) {
            filling.accept(store);
        }
        return database;
    }

    private static void change(Path database, Random random) {
        try (SqliteStore store = SqliteStore.open(database, HangLimit.DURATION)) {
            ControlPlanes.fillAtRandom(store, random, random.nextInt(40));
        }
    }

    private Path copyWith(Path database, Consumer<Store> change) {
        Path copy = SqliteBackup.take(database, Instant.ofEpochSecond(files++), HangLimit.DURATION);
        try (SqliteStore store = SqliteStore.open(copy, HangLimit.DURATION)) {
            change.accept(store);
        }
        return copy;
    }

    private static SqliteSnapshotSource open(Path database) {
        return SqliteSnapshotSource.open(database, HangLimit.DURATION);
    }

    private static SnapshotManifest manifest(Path database) {
        try (SqliteSnapshotSource snapshot = open(database)) {
            return manifest(snapshot);
        }
    }

    private static SnapshotManifest manifest(InMemoryBuckets cluster) {
        try (KvSnapshotTarget target = InMemoryFollowing.target(cluster, cluster.client());
                KvSnapshotSource snapshot = target.snapshot()) {
            return manifest(snapshot);
        }
    }

    private static SnapshotManifest manifest(SnapshotSource source) {
        Integrity.require(source);
        return SnapshotManifest.of(source, ProgressListener.NONE, ProgressListener.Step.VERIFY);
    }

    private static Random seeded(String what) {
        long seed = Long.getLong("unibus.seed", 1);
        System.out.println("KvMigrationTest: " + what + " with seed " + seed);
        return new Random(seed);
    }
}
