package io.unibus.store.jetstream;

import static io.unibus.store.StoreFixtures.NOW;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.encryptedRoom;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.invitation;
import static io.unibus.store.StoreFixtures.openRoom;
import static io.unibus.store.StoreFixtures.rekey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.store.RandomWorkload;
import io.unibus.store.RoomState;
import io.unibus.store.Rounds;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.kv.Precondition;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the repair of what dead or very late nodes left behind. */
final class ReconcilerTest {
    private static final Endpoint ALICE = endpoint(1);
    private static final Endpoint BOB = endpoint(2);
    private static final RoomId ROOM = new RoomId("room-1");

    private final InMemoryBuckets buckets = InMemoryBuckets.toldAtOnce();
    private final InMemoryStores stores = new InMemoryStores(buckets);
    private final InMemoryBuckets.Client client = buckets.client();
    private final FaultyWrites writes = new FaultyWrites(client);
    private final JetStreamStore store = stores.open(client, writes);

    @AfterEach
    void close() {
        stores.close();
    }

    @Test
    void projectionsAreMadeAnewByTheFirstRepair() {
        RoomState state = done(store.createRoom(encryptedRoom(ROOM, ALICE)));
        client.delete(Bucket.MEMBERS, BucketKeys.member(ROOM, ALICE), Precondition.NOTHING)
                .join();
        client.put(Bucket.ROOMS_BY_MEMBER, BucketKeys.roomByMember(ALICE, ROOM), new byte[] {'?'}, Precondition.NOTHING)
                .join();
        for (Bucket bucket : List.of(Bucket.MEMBERS, Bucket.ROOMS_BY_MEMBER)) {
            String wrong = bucket == Bucket.MEMBERS ? BucketKeys.member(ROOM, BOB) : BucketKeys.roomByMember(BOB, ROOM);
            client.put(bucket, wrong, new byte[] {'{', '}'}, Precondition.NOTHING)
                    .join();
        }
        store.reconciler().run();
        Projections.assertRight(buckets, List.of(state), "after the first repair");
    }

    @Test
    void projectionsOfWhatADeadNodeChangedAreMadeByTheNextRepairOfAnother() {
        JetStreamStore dying = stores.openNeverProjecting();
        store.reconciler().run();
        RoomState state = done(dying.createRoom(encryptedRoom(ROOM, ALICE)));
        state = dying.commit(invitation(state, BOB, MemberRole.MEMBER, NOW)).orElseThrow();
        store.reconciler().run();
        Projections.assertRight(buckets, List.of(state), "after joining");
        state = dying.commit(rekey(state, "a", List.of(BOB), NOW)).orElseThrow();
        store.reconciler().run();
        Projections.assertRight(buckets, List.of(state), "after leaving");
    }

    @Test
    void correctProjectionsAddNoWritesToARepair() {
        store.reconciler().run();
        long idle = writesOfARepair();
        for (int number = 0; number < 200; number++) {
            done(store.createRoom(openRoom(new RoomId("room-" + number), ALICE)));
        }
        assertThat(writesOfARepair()).isEqualTo(idle);
    }

    private long writesOfARepair() {
        long before = Stream.of(Bucket.values()).mapToLong(buckets::writes).sum();
        store.reconciler().run();
        return Stream.of(Bucket.values()).mapToLong(buckets::writes).sum() - before;
    }

    @Test
    void projectionsAreRightAfterTheNextRepairWhereverNodesDied() {
        Random random = new Random(Long.getLong("unibus.seed", 1));
        store.reconciler().run();
        for (int round = 0; round < Rounds.of(25); round++) {
            InMemoryBuckets.Client mortal = buckets.client();
            FaultyWrites fatal = new FaultyWrites(mortal);
            JetStreamStore dying = stores.open(mortal, fatal);
            fatal.plan(
                    random.nextInt(60),
                    random.nextBoolean() ? FaultyWrites.Fault.DIE_BEFORE : FaultyWrites.Fault.DIE_AFTER);
            List<RoomId> rooms = List.of(ROOM, new RoomId("room-2"), new RoomId("room-3"));
            try {
                new RandomWorkload(dying, random, rooms, List.of(ALICE, BOB, endpoint(3), endpoint(4))).run(40);
            } catch (FaultyWrites.Died e) {
                mortal.close();
            }
            store.reconciler().run();
            Projections.assertRight(
                    buckets,
                    rooms.stream()
                            .flatMap(room -> store.findRoom(room).stream())
                            .toList(),
                    "round " + round);
        }
    }

    @Test
    void projectorThatIsLateLeavesWhatALaterChangeMade() {
        List<Runnable> late = new ArrayList<>();
        JetStreamStore slow = stores.open(late::add);
        RoomState state = done(store.createRoom(encryptedRoom(ROOM, ALICE)));
        state = slow.commit(invitation(state, BOB, MemberRole.MEMBER, NOW)).orElseThrow();
        state = store.commit(rekey(state, "a", List.of(BOB), NOW)).orElseThrow();
        late.forEach(Runnable::run);
        Projections.assertRight(buckets, List.of(state), "after the late one");
        state = store.commit(invitation(state, BOB, MemberRole.OWNER, NOW)).orElseThrow();
        Projections.assertRight(buckets, List.of(state), "after joining again");
    }

    @Test
    void keysOfAPastEpochWhoseRecordIsLostAreKept() {
        RoomState state = done(store.createRoom(encryptedRoom(ROOM, ALICE)));
        assertThat(store.commit(rekey(state, "a", List.of(), NOW))).isPresent();
        client.delete(Bucket.ROOM_KEYS, BucketKeys.pastEpoch(ROOM, Epoch.FIRST), Precondition.NOTHING)
                .join();
        List<String> keys = List.copyOf(buckets.records(Bucket.ROOM_KEYS).keySet());

        store.reconciler().run();
        stores.putForward(InMemoryStores.GRACE);
        store.reconciler().run();

        assertThat(buckets.records(Bucket.ROOM_KEYS)).hasSize(2).containsOnlyKeys(keys);
    }

    @Test
    void keysOfACreationThatDiedAreClearedAwayAndTheCreationNeverComes() {
        JetStreamStore sweeper = stores.open();
        writes.plan(0, BucketKeys.room(ROOM)::equals, FaultyWrites.Fault.STALL);
        writes.meanwhile(() -> {
            sweeper.reconciler().run();
            stores.putForward(InMemoryStores.GRACE);
            sweeper.reconciler().run();
            assertThat(buckets.records(Bucket.ROOM_KEYS)).isEmpty();
        });
        assertThatThrownBy(() -> store.createRoom(encryptedRoom(ROOM, ALICE)))
                .isInstanceOf(StoreUnavailableException.class);
        assertThat(sweeper.findRoom(ROOM)).isEmpty();
        RoomState state = done(sweeper.createRoom(encryptedRoom(ROOM, BOB)));
        assertThat(store.findKey(ROOM, state.room().epoch(), BOB)).isPresent();
    }

    @Test
    void keysOfARekeyThatADeletionOvertookAreClearedAway() {
        RoomState state = done(store.createRoom(encryptedRoom(ROOM, ALICE)));
        JetStreamStore deleting = stores.open(Runnable::run);
        writes.plan(0, BucketKeys::isPastEpoch, FaultyWrites.Fault.STALL);
        writes.meanwhile(() -> assertThat(deleting.deleteRoom(state, NOW)).isTrue());
        assertThat(store.commit(rekey(state, "late", List.of(), NOW))).isEmpty();
        assertThat(buckets.records(Bucket.ROOM_KEYS)).isNotEmpty();
        deleting.reconciler().run();
        assertThat(buckets.records(Bucket.ROOM_KEYS)).isEmpty();
        assertThat(buckets.records(Bucket.ROOMS)).containsOnlyKeys(BucketKeys.room(ROOM));
    }

    @Test
    void keyOfAnInvitationThatDiedIsClearedAwayAndTheInvitationNeverComes() {
        RoomState state = done(store.createRoom(encryptedRoom(ROOM, ALICE)));
        JetStreamStore sweeper = stores.open();
        writes.plan(0, BucketKeys.room(ROOM)::equals, FaultyWrites.Fault.STALL);
        writes.meanwhile(() -> {
            sweeper.reconciler().run();
            stores.putForward(InMemoryStores.GRACE);
            sweeper.reconciler().run();
            assertThat(sealedKeys(ROOM)).isEqualTo(1);
        });
        assertThat(store.commit(invitation(state, BOB, MemberRole.MEMBER, NOW))).isEmpty();
        RoomState now = sweeper.findRoom(ROOM).orElseThrow();
        assertThat(sweeper.commit(invitation(now, BOB, MemberRole.MEMBER, NOW))).isPresent();
        assertThat(store.findKey(ROOM, now.room().epoch(), BOB)).isPresent();
    }

    @Test
    void keysOfARekeyThatComesWhileTheyAreClearedAwayStay() {
        RoomState state = done(store.createRoom(encryptedRoom(ROOM, ALICE)));
        writes.plan(0, BucketKeys.room(ROOM)::equals, FaultyWrites.Fault.DELAY);
        writes.meanwhile(client::cutOff);
        assertThatThrownBy(() -> store.commit(rekey(state, "late", List.of(), NOW)))
                .isInstanceOf(OutcomeUnknownException.class);
        InMemoryBuckets.Client access = buckets.client();
        FaultyWrites sweeping = new FaultyWrites(access);
        JetStreamStore sweeper = stores.open(access, sweeping);
        sweeper.reconciler().run();
        stores.putForward(InMemoryStores.GRACE);
        // Right before the write that makes the late one fail.
        sweeping.plan(0, BucketKeys.room(ROOM)::equals, FaultyWrites.Fault.STALL);
        sweeping.meanwhile(() -> assertThat(writes.deliver()).isPresent());
        sweeper.reconciler().run();
        assertThat(sweeper.findRoom(ROOM).orElseThrow().room().epoch()).isEqualTo(Epoch.FIRST.next());
        assertThat(sweeper.findKey(ROOM, Epoch.FIRST.next(), ALICE)).isPresent();
    }

    @Test
    void keysOfJoinersStayInAllEpochs() {
        RoomState state = done(store.createRoom(encryptedRoom(ROOM, ALICE)));
        state = store.commit(invitation(state, BOB, MemberRole.MEMBER, NOW)).orElseThrow();
        state = store.commit(done(state.remove(BOB, NOW))).orElseThrow();
        state = store.commit(rekey(state, "a", List.of(), NOW)).orElseThrow();
        assertThat(store.commit(invitation(state, BOB, MemberRole.MEMBER, NOW))).isPresent();
        for (int round = 0; round < 3; round++) {
            store.reconciler().run();
            stores.putForward(InMemoryStores.GRACE);
        }
        assertThat(sealedKeys(ROOM)).isEqualTo(4);
        assertThat(store.findKey(ROOM, Epoch.FIRST, BOB)).isPresent();
        assertThat(store.findKey(ROOM, Epoch.FIRST.next(), BOB)).isPresent();
    }

    @Test
    void rekeyThatComesAfterItsKeysWereClearedAwayIsRefused() {
        RoomState state = done(store.createRoom(encryptedRoom(ROOM, ALICE)));
        JetStreamStore sweeper = stores.open();
        // This node is paused between its keys and its record, for longer than the grace period.
        writes.plan(0, BucketKeys.room(ROOM)::equals, FaultyWrites.Fault.STALL);
        writes.meanwhile(() -> {
            sweeper.reconciler().run();
            stores.putForward(InMemoryStores.GRACE);
            sweeper.reconciler().run();
        });
        assertThat(store.commit(rekey(state, "late", List.of(), NOW))).isEmpty();
        assertThat(buckets.records(Bucket.ROOM_KEYS).keySet().stream().filter(key -> !BucketKeys.isPastEpoch(key)))
                .hasSize(1);
        RoomState now = sweeper.findRoom(ROOM).orElseThrow();
        assertThat(now.room()).isEqualTo(state.room());
        assertThat(sweeper.commit(rekey(now, "next", List.of(), NOW))).isPresent();
    }

    @Test
    void whatCannotBeReadIsLeftOutAndTheRestIsRepaired() {
        RoomId bad = new RoomId("bad");
        RoomState other = done(store.createRoom(encryptedRoom(bad, ALICE)));
        abandonRekey(other);
        RoomState state = done(store.createRoom(encryptedRoom(ROOM, ALICE)));
        abandonRekey(state);
        client.put(Bucket.ROOMS, BucketKeys.room(bad), new byte[] {'?'}, Precondition.NOTHING)
                .join();
        client.delete(Bucket.ROOMS_BY_MEMBER, BucketKeys.roomByMember(ALICE, ROOM), Precondition.NOTHING)
                .join();
        store.reconciler().run();
        stores.putForward(InMemoryStores.GRACE);
        store.reconciler().run();
        assertThat(buckets.records(Bucket.ROOMS_BY_MEMBER))
                .containsKey(BucketKeys.roomByMember(ALICE, ROOM))
                .containsKey(BucketKeys.roomByMember(ALICE, bad));
        assertThat(sealedKeys(ROOM)).isEqualTo(1);
        assertThat(sealedKeys(bad)).as("what may be in use is kept").isEqualTo(2);
    }

    @Test
    void whatCannotBeWrittenNowIsLeftToTheNextRepair() {
        JetStreamStore dying = stores.openNeverProjecting();
        store.reconciler().run();
        RoomState one = done(dying.createRoom(encryptedRoom(ROOM, ALICE)));
        RoomState two = done(dying.createRoom(encryptedRoom(new RoomId("room-2"), ALICE)));
        writes.plan(0, FaultyWrites.Fault.REFUSE);
        assertThatThrownBy(() -> store.reconciler().run()).isInstanceOf(StoreUnavailableException.class);
        store.reconciler().run();
        Projections.assertRight(buckets, List.of(one, two), "after the next repair");
    }

    @Test
    void keysOfEpochsThatAreOverAreJudgedWithoutReadingEach() {
        RoomState state = done(store.createRoom(encryptedRoom(ROOM, ALICE)));
        for (int i = 0; i < 5; i++) {
            state = store.commit(rekey(state, "rekey " + i, List.of(), NOW)).orElseThrow();
        }
        abandonRekey(state);
        state = stores.open().findRoom(ROOM).orElseThrow();
        assertThat(store.commit(rekey(state, "last", List.of(), NOW))).isPresent();
        int gets = client.gets();
        store.reconciler().run();
        stores.putForward(InMemoryStores.GRACE);
        store.reconciler().run();
        assertThat(client.gets()).isEqualTo(gets);
        assertThat(sealedKeys(ROOM)).as("all but the abandoned one").isEqualTo(7);
    }

    @Test
    void keysInUseAreNotRemembered() {
        RoomState state = done(store.createRoom(encryptedRoom(ROOM, ALICE)));
        for (int member = 2; member <= 20; member++) {
            state = store.commit(invitation(state, endpoint(member), MemberRole.MEMBER, NOW))
                    .orElseThrow();
        }
        for (int i = 0; i < 100; i++) {
            state = store.commit(rekey(state, "rekey " + i, List.of(), NOW)).orElseThrow();
        }
        AtomicInteger most = new AtomicInteger();
        client.beforeEachPage(() -> most.accumulateAndGet(store.reconciler().unreferencedKeys(), Math::max));
        store.reconciler().run();
        assertThat(sealedKeys(ROOM)).isEqualTo(101 * 20);
        assertThat(most.get()).as("unclear keys at any time").isLessThanOrEqualTo(2 * 20);
    }

    @Test
    void keysThatAreWrittenAgainAreLeftForAnotherGracePeriod() {
        String key = BucketKeys.sealedKey(ROOM, Epoch.FIRST, "imported", ALICE);
        client.put(Bucket.ROOM_KEYS, key, new byte[0], Precondition.NOTHING).join();
        store.reconciler().run();
        stores.putForward(InMemoryStores.GRACE);
        client.put(Bucket.ROOM_KEYS, key, new byte[0], Precondition.NOTHING).join();
        store.reconciler().run();
        assertThat(buckets.records(Bucket.ROOM_KEYS)).containsKey(key);
        stores.putForward(InMemoryStores.GRACE);
        store.reconciler().run();
        assertThat(buckets.records(Bucket.ROOM_KEYS)).isEmpty();
    }

    @Test
    void abandonedKeysOfLargeRoomsAreRememberedInPartsAndAllRemoved() {
        int members = 1_000;
        for (int set = 0; set < 60; set++) {
            for (int member = 1; member <= members; member++) {
                String key = BucketKeys.sealedKey(ROOM, Epoch.FIRST, "abandoned" + set, endpoint(member));
                client.put(Bucket.ROOM_KEYS, key, new byte[0], Precondition.NOTHING)
                        .join();
            }
        }
        store.reconciler().run();
        assertThat(store.reconciler().unreferencedKeys()).isBetween(1, OrphanKeySweeper.MAX_KEYS + members);
        for (int round = 0; round < 2 * 61; round++) { // each 60th reads the whole bucket again
            stores.putForward(InMemoryStores.GRACE);
            store.reconciler().run();
        }
        assertThat(buckets.records(Bucket.ROOM_KEYS)).isEmpty();
    }

    /** Leaves the keys of a rekey whose record is never written. */
    private void abandonRekey(RoomState state) {
        writes.plan(0, BucketKeys.room(state.room().roomId())::equals, FaultyWrites.Fault.REFUSE);
        assertThatThrownBy(() -> store.commit(rekey(state, "abandoned", List.of(), NOW)))
                .isInstanceOf(StoreUnavailableException.class);
    }

    private long sealedKeys(RoomId room) {
        return buckets.records(Bucket.ROOM_KEYS).keySet().stream()
                .filter(key -> !BucketKeys.isPastEpoch(key))
                .filter(key -> BucketKeys.parseSealedKey(key).room().equals(room))
                .count();
    }
}
