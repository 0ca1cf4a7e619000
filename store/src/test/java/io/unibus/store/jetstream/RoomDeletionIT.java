package io.unibus.store.jetstream;

import static io.unibus.store.LinkFixtures.linked;
import static io.unibus.store.StoreFixtures.ENCRYPTED;
import static io.unibus.store.StoreFixtures.NOW;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.invitation;
import static io.unibus.store.StoreFixtures.newRoom;
import static io.unibus.store.StoreFixtures.rekey;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.store.NewRoom;
import io.unibus.store.Outcome;
import io.unibus.store.Race;
import io.unibus.store.Rejection;
import io.unibus.store.RoomChange;
import io.unibus.store.RoomState;
import io.unibus.store.kv.DamagedReplicas;
import io.unibus.store.kv.JetStreamReader;
import io.unibus.store.kv.Servers;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deletes rooms through one server while others change them, and take their subjects, through another.
 *
 * <p>Long variant: {@code -Dunibus.deletions=1000} (rooms are deleted while others change them).
 */
final class RoomDeletionIT {
    private static final Endpoint ALICE = endpoint(1);
    private static final Endpoint BOB = endpoint(2);
    private static final Subject SUBJECT = new Subject("wanted");
    private static final int ROUNDS = Integer.getInteger("unibus.deletions", 30);

    @TempDir
    private static Path directory;

    private static Servers servers;

    @BeforeAll
    static void start() {
        servers = Servers.cluster(directory, 3);
        servers.createBuckets(3);
    }

    @AfterAll
    static void stop() {
        servers.close();
    }

    @Test
    void racesWithDeletionsHaveOneOrderAndLeaveNothingButTombstones() {
        Set<String> deleted = new TreeSet<>();
        try (JetStreamStore first = open(0);
                JetStreamStore second = open(1)) {
            long begun = System.nanoTime();
            for (int round = 0; round < ROUNDS; round++) {
                RoomId id = new RoomId("room-" + round);
                RoomId heir = new RoomId("heir-" + round);
                RoomState state = done(first.createRoom(linked(newRoom(id, SUBJECT, ENCRYPTED, ALICE, NOW))));
                boolean changeWins = race(first, second, state, heir, round);
                assertThat(second.findRoom(id).isPresent()).isEqualTo(changeWins);
                assertThat(first.isDeleted(id)).isEqualTo(!changeWins);
                deleteAll(second, id, heir);
                deleted.add(BucketKeys.room(id));
                if (first.isDeleted(heir)) {
                    deleted.add(BucketKeys.room(heir));
                }
            }
            System.out.printf("RoomDeletionIT: %d races in %d ms%n", ROUNDS, (System.nanoTime() - begun) / 1_000_000);
            for (int i = 0; i < 3; i++) {
                first.reconciler().run();
                second.reconciler().run();
            }
        }
        assertThat(keys(Bucket.ROOMS)).isEqualTo(deleted);
        assertThat(keys(Bucket.ROOM_KEYS)).isEmpty();
        assertThat(keys(Bucket.MEMBERS)).isEmpty();
        assertThat(keys(Bucket.ROOMS_BY_MEMBER)).isEmpty();
    }

    /**
     * Deletes a room, changes it and takes its subject, all at the same time. Returns whether the change won, and not
     * the deletion.
     */
    private static boolean race(JetStreamStore first, JetStreamStore second, RoomState state, RoomId heir, int round) {
        RoomChange change = linked(
                round % 2 == 0 ? invitation(state, BOB, MemberRole.MEMBER, NOW) : rekey(state, "a", List.of(), NOW));
        NewRoom taking = linked(newRoom(heir, SUBJECT, ENCRYPTED, BOB, NOW));
        List<Object> outcomes = Race.run(List.of(
                () -> first.deleteRoom(state, NOW),
                () -> second.commit(change).isPresent(),
                () -> (round % 4 < 2 ? first : second).createRoom(taking)));
        assertThat(outcomes.subList(0, 2)).as("round %s", round).containsOnlyOnce(true);
        boolean changed = outcomes.get(1).equals(true);
        if (outcomes.get(2) instanceof Outcome.Done) {
            assertThat(changed).as("round %s: the subject was free", round).isFalse();
        } else {
            assertThat(outcomes.get(2)).isEqualTo(Outcome.refused(new Rejection.SubjectTaken(SUBJECT)));
        }
        return changed;
    }

    private static void deleteAll(JetStreamStore store, RoomId... rooms) {
        for (RoomId room : rooms) {
            store.findRoom(room)
                    .ifPresent(state -> assertThat(store.deleteRoom(state, NOW)).isTrue());
        }
    }

    private static Set<String> keys(Bucket bucket) {
        Connection connection = servers.connect(2);
        Set<String> keys = new TreeSet<>();
        new BucketScanner(
                        new JetStreamReader(
                                () -> connection, System::nanoTime, Servers.OP_TIMEOUT, DamagedReplicas.NONE),
                        bucket)
                .run(entry -> {
                    if (!entry.deleted()) {
                        keys.add(entry.key());
                    }
                });
        return keys;
    }

    /** Returns a store that repairs only when the test says so, without a grace period. */
    private static JetStreamStore open(int server) {
        Connection connection = servers.connect(server);
        return JetStreamStore.open(
                () -> connection,
                new JetStreamStoreOptions(
                        "n" + server,
                        Servers.OP_TIMEOUT,
                        Duration.ZERO,
                        Duration.ofHours(1),
                        Duration.ZERO,
                        System::nanoTime,
                        new Random(Long.getLong("unibus.seed", 1) + server),
                        DamagedReplicas.NONE));
    }
}
