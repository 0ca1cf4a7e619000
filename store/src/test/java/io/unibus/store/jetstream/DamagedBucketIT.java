package io.unibus.store.jetstream;

import static io.unibus.store.LinkFixtures.linked;
import static io.unibus.store.StoreFixtures.NOW;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.encryptedRoom;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.member;
import static io.unibus.store.StoreFixtures.openRoom;
import static io.unibus.store.StoreFixtures.refusal;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.User;
import io.unibus.store.Rejection;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.kv.BucketEntry;
import io.unibus.store.kv.DamagedReplicas;
import io.unibus.store.kv.JetStreamReader;
import io.unibus.store.kv.Servers;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.store.transfer.KvSnapshotTarget;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads buckets of which the first server has lost a revocation, a room and a sealed key, each by a flipped bit. */
final class DamagedBucketIT {
    private static final Duration ATTEMPT = Duration.ofSeconds(10);
    private static final DamagedReplicas FIRST = stream -> Set.of("n0");
    private static final Endpoint OWNER = endpoint(1);
    private static final Endpoint REVOKED = endpoint(2);
    private static final RoomId ROOM = new RoomId("hidden");
    private static final int USERS = 12;

    @TempDir
    private static Path directory;

    private static Servers servers;
    private static Connection connection;
    private static long records;

    @BeforeAll
    static void damageTheFirstServer() throws IOException {
        servers = Servers.cluster(directory, 3);
        servers.createBuckets(3);
        connection = servers.connect(1);
        try (JetStreamStore store = open(DamagedReplicas.NONE)) {
            done(store.createRoom(linked(encryptedRoom(ROOM, OWNER))));
            done(store.addUser(member(REVOKED)));
            done(store.revokeUser(REVOKED, NOW));
            for (int user = 1; user < USERS; user++) {
                done(store.addUser(member(endpoint(100 + user))));
            }
            done(store.createRoom(encryptedRoom(new RoomId("other"), OWNER)));
            store.confirmWritable();
        }
        records = exported(DamagedReplicas.NONE);
        lead(0); // a leader has stored all that it acknowledged
        servers.stop(0);
        flip(Bucket.USERS, BucketKeys.user(REVOKED));
        flip(Bucket.ROOMS, BucketKeys.room(ROOM));
        flip(Bucket.ROOM_KEYS, ROOM.value());
        servers.start(0);
    }

    @AfterAll
    static void stop() {
        servers.close();
    }

    @Test
    void everythingIsReadFromAWholeLeader() {
        lead(1);
        try (JetStreamStore store = open(FIRST)) {
            assertThat(store.users()).hasSize(USERS);
            assertThat(store.findUser(REVOKED).map(User::isActive)).contains(false);
            assertThat(store.findKey(ROOM, Epoch.FIRST, OWNER)).isPresent();
            assertThat(store.links(ROOM, 1, 10)).hasSize(1);
            store.reconciler().run();
        }
        assertThat(exported(FIRST)).isEqualTo(records);
        JetStreamReader reader = new JetStreamReader(() -> connection, System::nanoTime, HangLimit.DURATION, FIRST);
        List<BucketEntry> page = reader.readPage(Bucket.USERS, 1, 5).entries();
        assertThat(page).hasSize(5);
        assertThat(reader.firstAfter(Bucket.USERS, Instant.EPOCH).map(BucketEntry::revision))
                .contains(page.get(0).revision());
        assertThat(reader.firstAfter(Bucket.USERS, Instant.parse("2200-01-01T00:00:00Z")))
                .isEmpty();
    }

    @Test
    void nothingIsReadOrCreatedWhileTheDamagedReplicaLeads() {
        lead(0);
        try (JetStreamStore store = open(FIRST)) {
            assertDamaged(() -> store.findUser(REVOKED));
            assertDamaged(() -> store.addUser(member(REVOKED)));
            assertDamaged(() -> store.createRoom(openRoom(ROOM, REVOKED)));
            assertDamaged(() -> store.reconciler().run());
            assertDamaged(() -> exported(FIRST));

            lead(2);
            assertThat(refusal(store.addUser(member(REVOKED)))).isEqualTo(new Rejection.UserExists(REVOKED));
            assertThat(refusal(store.createRoom(openRoom(ROOM, REVOKED)))).isEqualTo(new Rejection.RoomExists(ROOM));
        }
    }

    @Test
    void viewFromTheDamagedReplicaIsReadAgainWhenTheDamageBecomesKnown() {
        lead(0);
        Set<String> known = new CopyOnWriteArraySet<>(Set.of("n2")); // so the view comes from n0
        try (JetStreamStore store = open(stream -> known)) {
            assertThat(store.findRoom(ROOM)).isEmpty();
            lead(1);

            known.add("n0");
            store.distrust(Bucket.ROOMS.stream());

            assertThat(store.findRoom(ROOM)).isPresent();
        }
    }

    @Test
    void exportFailsWhenDamageBecomesKnownAfterItBegan() {
        lead(1);
        Set<String> asked = new CopyOnWriteArraySet<>();
        assertThatThrownBy(() -> exported(stream -> asked.add(stream) ? Set.of() : Set.of("n0")))
                .isInstanceOf(StoreUnavailableException.class)
                .hasMessageContaining("found while it was read");
    }

    private static void assertDamaged(ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(StoreUnavailableException.class).hasMessageContaining("is damaged on n0");
    }

    private static JetStreamStore open(DamagedReplicas damage) {
        return JetStreamStore.open(
                () -> connection,
                JetStreamStoreOptions.of("n1", HangLimit.DURATION, Duration.ZERO)
                        .withDamage(damage));
    }

    private static long exported(DamagedReplicas damage) {
        try (KvSnapshotTarget buckets = KvSnapshotTarget.open(() -> connection, HangLimit.DURATION, damage);
                SnapshotSource source = buckets.source()) {
            return source.count();
        }
    }

    /** Makes a server the leader of the buckets that are damaged. */
    private static void lead(int server) {
        byte[] request = ("{\"placement\":{\"preferred\":\"n" + server + "\"}}").getBytes(UTF_8);
        for (Bucket bucket : List.of(Bucket.USERS, Bucket.ROOMS, Bucket.ROOM_KEYS)) {
            Servers.await("n" + server + " as the leader of " + bucket, () -> {
                if (servers.leaderOf(connection, bucket) == server) {
                    return true;
                }
                connection
                        .requestWithTimeout("$JS.API.STREAM.LEADER.STEPDOWN." + bucket.stream(), request, ATTEMPT)
                        .handle((answer, failure) -> failure == null)
                        .join();
                return false;
            });
        }
    }

    /** Flips a bit in the value of the last entry whose key begins with a text, on the first server. */
    private static void flip(Bucket bucket, String key) throws IOException {
        Path block;
        try (Stream<Path> files = Files.walk(directory.resolve("n0"))) {
            block = files.filter(file -> file.endsWith(Path.of(bucket.stream(), "msgs", "1.blk")))
                    .findFirst()
                    .orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(block);
        String text = new String(bytes, ISO_8859_1);
        int subject = text.lastIndexOf(bucket.subject(key));
        assertThat(subject).as("the place of %s", key).isPositive();
        bytes[text.indexOf("{\"", subject) + 2] ^= 1;
        Files.write(block, bytes);
    }
}
