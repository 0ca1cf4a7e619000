package io.unibus.store.transfer;

import static io.unibus.store.StoreFixtures.NOW;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.encryptedRoom;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.sealed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.store.StoreFixtures;
import io.unibus.store.StoreInvariants;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.jetstream.FaultyWrites;
import io.unibus.store.jetstream.InMemoryBuckets;
import io.unibus.store.jetstream.InMemoryFollowing;
import io.unibus.store.jetstream.InMemoryStores;
import io.unibus.store.jetstream.JetStreamStore;
import io.unibus.store.kv.BucketWriter;
import io.unibus.store.kv.Precondition;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.UserRecord;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotCursor;
import io.unibus.store.snapshot.SnapshotException;
import io.unibus.store.snapshot.SnapshotFile;
import io.unibus.store.snapshot.SnapshotRecord;
import io.unibus.store.snapshot.SnapshotSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Upgrades buckets in memory that hold everything that a node of unibus 0.0 could leave behind when it died. */
final class LayoutOneUpgradeTest {
    private static final Endpoint ALICE = endpoint(1);
    private static final Endpoint BOB = endpoint(2);
    private static final Endpoint CAROL = endpoint(3);
    private static final Endpoint DAVE = endpoint(4);
    private static final RoomId SECRET = new RoomId("secret");
    private static final RoomId PLAIN = new RoomId("_plain");
    private static final RoomId NEVER = new RoomId("never");

    private static final List<String> RECORDS = List.of(
            "user " + ALICE,
            "room _plain",
            "room secret",
            "member _plain " + ALICE,
            "member secret " + ALICE,
            "member secret " + CAROL,
            "key 1 " + ALICE + " " + sealed("alice 1").base64url(),
            "key 1 " + BOB + " " + sealed("bob 1").base64url(),
            "key 2 " + ALICE + " " + sealed("alice 2").base64url(),
            "key 2 " + CAROL + " " + sealed("carol 2").base64url());

    @TempDir
    private Path directory;

    private InMemoryBuckets buckets = layoutOne();

    private static InMemoryBuckets layoutOne() {
        InMemoryBuckets made = InMemoryBuckets.toldAtOnce();
        addUser(made, ALICE);
        // Bob was removed with epoch 2. Carol's invitation is committed, and has reached no other bucket.
        put(made, Bucket.ROOMS, "room.secret", """
                {"room":%s,"version":4,"recent":["a","b","c","d"],"rekey":"second","members_seq":3,"left":[],
                 "joined":[{"endpoint":"%s","role":"member","joined_at":"%s","sealed_key":"%s"}]}""".formatted(
                        room(SECRET, true, 2), CAROL, NOW, sealed("carol 2").base64url()));
        put(made, Bucket.MEMBERS, BucketKeys.member(SECRET, ALICE), member("owner"));
        put(made, Bucket.MEMBERS, BucketKeys.member(SECRET, BOB), "{\"left\":3}");
        put(made, Bucket.ROOMS_BY_MEMBER, BucketKeys.roomByMember(ALICE, SECRET), "{\"version\":1}");
        put(made, Bucket.ROOM_KEYS, "secret.1", "{\"rekey\":\"first\"}");
        putKey(made, 1, "first", ALICE, "alice 1");
        putKey(made, 1, "first", BOB, "bob 1");
        putKey(made, 2, "second", ALICE, "alice 2");
        // One rekey lost a race, and one died before its commit.
        putKey(made, 2, "lost", ALICE, "never used");
        put(made, Bucket.ROOM_KEYS, "secret.2", "{\"rekey\":\"second\"}");
        putKey(made, 3, "died", ALICE, "never used");
        // Dave's removal is committed, and his entry is still there.
        put(made, Bucket.ROOMS, "room._plain", """
                {"room":%s,"version":3,"recent":["a","b","c"],"members_seq":5,"joined":[],"left":["%s"]}""".formatted(room(PLAIN, false, 1), DAVE));
        put(made, Bucket.MEMBERS, BucketKeys.member(PLAIN, ALICE), member("owner"));
        put(made, Bucket.MEMBERS, BucketKeys.member(PLAIN, DAVE), member("member"));
        // A creation was called off, and another one died after it had reserved a subject for an id that is taken.
        put(made, Bucket.ROOMS, "room.never", "{\"void\":\"x\"}");
        reserve(made, subjectOf(SECRET), SECRET);
        reserve(made, subjectOf(PLAIN), PLAIN);
        reserve(made, subjectOf(NEVER), NEVER);
        reserve(made, new Subject("other"), SECRET);
        return made;
    }

    private static Subject subjectOf(RoomId room) {
        return encryptedRoom(room, ALICE).room().subject();
    }

    private static String room(RoomId id, boolean encrypted, int epoch) {
        var room = (encrypted ? encryptedRoom(id, ALICE) : StoreFixtures.openRoom(id, ALICE)).room();
        return new String(JsonWriter.object(room::writeFields), UTF_8).replace("\"epoch\":1", "\"epoch\":" + epoch);
    }

    private static String member(String role) {
        return "{\"role\":\"%s\",\"joined_at\":\"%s\",\"version\":1}".formatted(role, NOW);
    }

    private static void addUser(InMemoryBuckets into, Endpoint user) {
        byte[] record = UserRecord.added(StoreFixtures.admin(user), "a").toJson();
        put(into, Bucket.USERS, BucketKeys.user(user), new String(record, UTF_8));
    }

    private static void reserve(InMemoryBuckets into, Subject subject, RoomId room) {
        put(into, Bucket.ROOMS, BucketKeys.subject(subject), "{\"room_id\":\"" + room + "\",\"attempt\":\"x\"}");
    }

    private static void putKey(InMemoryBuckets into, int epoch, String set, Endpoint endpoint, String key) {
        put(
                into,
                Bucket.ROOM_KEYS,
                BucketKeys.sealedKey(SECRET, new Epoch(epoch), set, endpoint),
                "{\"sealed_key\":\"" + sealed(key).base64url() + "\"}");
    }

    private static void put(InMemoryBuckets into, Bucket bucket, String key, String value) {
        try (InMemoryBuckets.Client client = into.client()) {
            client.put(bucket, key, value.getBytes(UTF_8), Precondition.NOTHING).join();
        }
    }

    private KvSnapshotTarget target() {
        return target(buckets.client());
    }

    private KvSnapshotTarget target(BucketWriter writer) {
        return InMemoryFollowing.target(buckets, writer);
    }

    private static List<String> recordsOf(SnapshotSource source) {
        List<String> records = new ArrayList<>();
        try (source;
                SnapshotCursor all = source.all()) {
            for (var record = all.next(); record.isPresent(); record = all.next()) {
                records.add(describe(record.get()));
            }
        }
        return records;
    }

    private static String describe(SnapshotRecord record) {
        if (record instanceof SnapshotRecord.OfKey key) {
            return "key " + key.number() + " " + key.last() + " "
                    + key.key().sealedKey().base64url();
        }
        if (record instanceof SnapshotRecord.OfMember) {
            return "member " + record.first() + " " + record.last();
        }
        return (record instanceof SnapshotRecord.OfRoom ? "room " : "user ") + record.first();
    }

    private List<Path> backups() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    /** Lets an upgrade die when it has written a key that begins so. */
    private void dieAfter(String key) {
        FaultyWrites writes = new FaultyWrites(buckets.client());
        writes.plan(0, written -> written.startsWith(key), FaultyWrites.Fault.DIE_AFTER);
        assertThatThrownBy(() -> target(writes).convertLayoutOne(directory)).isInstanceOf(FaultyWrites.Died.class);
    }

    @Test
    void layoutOneIsReadWithoutAWrite() {
        FaultyWrites writes = new FaultyWrites(buckets.client());

        assertThat(recordsOf(target(writes).sourceOfLayoutOne())).containsExactlyInAnyOrderElementsOf(RECORDS);
        assertThat(writes.count()).isZero();
    }

    @Test
    void upgradedBucketsAndTheirBackupHaveTheSameRecords() throws IOException {
        target().convertLayoutOne(directory);

        assertThat(recordsOf(target().source())).containsExactlyInAnyOrderElementsOf(RECORDS);
        assertThat(backups()).hasSize(1);
        assertThat(recordsOf(SnapshotFile.open(backups().get(0), SnapshotFile.Coding.PLAIN, ProgressListener.NONE)))
                .containsExactlyInAnyOrderElementsOf(RECORDS);
    }

    @Test
    void storeGoesOnWithUpgradedBuckets() {
        target().convertLayoutOne(directory);

        try (InMemoryStores stores = new InMemoryStores(buckets)) {
            JetStreamStore store = stores.open();
            done(store.createRoom(encryptedRoom(NEVER, ALICE)));
            done(store.createRoom(
                    StoreFixtures.newRoom(new RoomId("new"), new Subject("other"), StoreFixtures.OPEN, ALICE, NOW)));
            assertThat(store.commit(StoreFixtures.rekey(store.findRoom(SECRET).orElseThrow(), "third", List.of(), NOW)))
                    .isPresent();
            InMemoryStores.reconcile(store);

            new StoreInvariants(
                            store, List.of(SECRET, PLAIN, NEVER, new RoomId("new")), List.of(ALICE, BOB, CAROL, DAVE))
                    .check();
        }
        assertThat(recordsOf(target().source())).containsAll(RECORDS);
        assertThat(buckets.records(Bucket.MEMBERS))
                .containsKey(BucketKeys.member(SECRET, CAROL))
                .doesNotContainKeys(BucketKeys.member(SECRET, BOB), BucketKeys.member(PLAIN, DAVE));
    }

    @ParameterizedTest
    @EnumSource(names = {"DIE_BEFORE", "DIE_AFTER"})
    void anotherNodeContinuesAfterADeathAtAnyWrite(FaultyWrites.Fault death) throws IOException {
        int deaths = 0;
        for (boolean died = true; died; deaths++) {
            buckets = layoutOne();
            FaultyWrites writes = new FaultyWrites(buckets.client());
            writes.plan(deaths, death);
            try {
                target(writes).convertLayoutOne(directory);
                died = false;
            } catch (FaultyWrites.Died expected) {
                assertThat(recordsOf(target().sourceOfLayoutOne())).containsExactlyInAnyOrderElementsOf(RECORDS);
            }
            target().convertLayoutOne(Files.createTempDirectory(directory, "another-node"));

            assertThat(recordsOf(target().source())).containsExactlyInAnyOrderElementsOf(RECORDS);
        }
        assertThat(deaths).isGreaterThan(10);
    }

    @Test
    void recordsThatChangedDuringTheUpgradeStopItAtEveryStart() {
        dieAfter("room._plain");
        put(buckets, Bucket.MEMBERS, BucketKeys.member(SECRET, DAVE), member("owner"));

        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> target().convertLayoutOne(directory))
                    .isInstanceOf(StoreUnusableException.class)
                    .hasMessageContaining("are not those that it began with")
                    .hasMessageContaining(directory.resolve("before-upgrade-").toString());
        }
    }

    @Test
    void resultThatDiffersFromTheBackupIsRefused() {
        FaultyWrites writes = new FaultyWrites(buckets.client());
        writes.plan(0, "room.secret"::equals, FaultyWrites.Fault.STALL);
        writes.meanwhile(() -> putKey(buckets, 1, "first", BOB, "another"));

        assertThatThrownBy(() -> target(writes).convertLayoutOne(directory))
                .isInstanceOf(StoreUnusableException.class)
                .hasMessageContaining("differ from the backup: 0 are missing, 1 are changed and 0 are new");
    }

    @Test
    void releaseThatServedAgainAfterAnEarlyDeathGetsANewBackup() throws IOException {
        dieAfter("_upgrade");
        addUser(buckets, BOB);

        target().convertLayoutOne(directory);

        assertThat(recordsOf(target().source())).containsAll(RECORDS).contains("user " + BOB);
        assertThat(backups()).hasSize(2);
    }

    @Test
    void nothingIsWrittenWithoutABackup() {
        FaultyWrites writes = new FaultyWrites(buckets.client());

        assertThatThrownBy(() -> target(writes).convertLayoutOne(directory.resolve("missing")))
                .isInstanceOf(SnapshotException.class);
        assertThat(writes.count()).isZero();
    }

    @Test
    void nothingIsWrittenIfARecordCannotBeRead() {
        put(buckets, Bucket.MEMBERS, BucketKeys.member(SECRET, DAVE), member("king"));
        FaultyWrites writes = new FaultyWrites(buckets.client());

        assertThatThrownBy(() -> target(writes).convertLayoutOne(directory))
                .isInstanceOf(StoreUnusableException.class)
                .hasMessageContaining(DAVE.nkey());
        assertThat(writes.count()).isZero();
    }
}
