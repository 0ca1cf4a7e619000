package io.unibus.store.jetstream;

import static io.unibus.store.LinkFixtures.linked;
import static io.unibus.store.StoreFixtures.NOW;
import static io.unibus.store.StoreFixtures.admin;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.encryptedRoom;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.invitation;
import static io.unibus.store.StoreFixtures.member;
import static io.unibus.store.StoreFixtures.newRoom;
import static io.unibus.store.StoreFixtures.openRoom;
import static io.unibus.store.StoreFixtures.rekey;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.store.RoomChange;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import io.unibus.store.StoreFixtures;
import io.unibus.store.StoreInvariants;
import io.unibus.store.kv.BucketEntry;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.KeySets;
import io.unibus.store.records.PastEpoch;
import io.unibus.store.records.RoomRecord;
import io.unibus.testsupport.FullTier;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Lets a node die before or after each single write of an operation. For another node, the operation then either
 * happened or did not, everything continues to work, and a repair removes all remains.
 */
final class DeathAtEveryWriteTest {
    private static final Endpoint ALICE = endpoint(1);
    private static final Endpoint BOB = endpoint(2);
    private static final Endpoint CAROL = endpoint(3);
    private static final Endpoint DAVE = endpoint(4);
    private static final Endpoint ERIN = endpoint(5);
    private static final List<Endpoint> ENDPOINTS =
            IntStream.range(0, 10).mapToObj(StoreFixtures::endpoint).toList();
    private static final RoomId ROOM = new RoomId("_room-1");
    private static final RoomId OTHER = new RoomId("other");
    private static final RoomId LATE = new RoomId("late");
    private static final RoomId DOOMED = new RoomId("doomed");
    private static final RoomId HEIR = new RoomId("heir");
    private static final List<RoomId> ROOMS = List.of(ROOM, OTHER, LATE, new RoomId("taker"), DOOMED, HEIR);
    private static final Subject LATE_SUBJECT = Subject.defaultFor(LATE);
    private static final Instant LATER = NOW.plusSeconds(60);

    private enum Operation {
        CREATE,
        CREATE_LINKED,
        CREATE_OPEN,
        INVITE,
        INVITE_LINKED,
        INVITE_BACK,
        REMOVE,
        REKEY,
        REKEY_WITH_REMOVAL,
        REKEY_LINKED,
        DELETE,
        ADD_USER,
        REVOKE_USER,
        REVOKE_ADMIN;

        void run(Store store) {
            switch (this) {
                case CREATE -> done(store.createRoom(encryptedRoom(LATE, ALICE)));
                case CREATE_LINKED -> done(store.createRoom(linked(encryptedRoom(LATE, ALICE))));
                case CREATE_OPEN -> done(store.createRoom(openRoom(LATE, ALICE)));
                case INVITE -> commit(store, invitation(room(store), DAVE, MemberRole.MEMBER, LATER));
                case INVITE_LINKED -> commit(store, linked(invitation(room(store), DAVE, MemberRole.MEMBER, LATER)));
                case INVITE_BACK -> commit(store, invitation(room(store), ERIN, MemberRole.MEMBER, LATER));
                case REMOVE -> commit(store, done(room(store).remove(BOB, LATER)));
                case REKEY -> commit(store, rekey(room(store), "dying", List.of(), LATER));
                case REKEY_WITH_REMOVAL -> commit(store, rekey(room(store), "dying", List.of(BOB, CAROL), LATER));
                case REKEY_LINKED -> commit(store, linked(rekey(room(store), "dying", List.of(CAROL), LATER)));
                case DELETE ->
                    assertThat(store.deleteRoom(store.findRoom(DOOMED).orElseThrow(), LATER))
                            .isTrue();
                case ADD_USER -> done(store.addUser(member(DAVE)));
                case REVOKE_USER -> done(store.revokeUser(CAROL, LATER));
                case REVOKE_ADMIN -> done(store.revokeUser(ALICE, LATER));
            }
        }
    }

    private record Variant(FaultyWrites.Fault fault, boolean projected, boolean repairFirst) {}

    /** All combinations. The first two have each value once, and only the full tier runs the others. */
    private static final List<Variant> VARIANTS = List.of(
            new Variant(FaultyWrites.Fault.DIE_BEFORE, true, false),
            new Variant(FaultyWrites.Fault.DIE_AFTER, false, true),
            new Variant(FaultyWrites.Fault.DIE_BEFORE, true, true),
            new Variant(FaultyWrites.Fault.DIE_BEFORE, false, true),
            new Variant(FaultyWrites.Fault.DIE_BEFORE, false, false),
            new Variant(FaultyWrites.Fault.DIE_AFTER, true, true),
            new Variant(FaultyWrites.Fault.DIE_AFTER, true, false),
            new Variant(FaultyWrites.Fault.DIE_AFTER, false, false));

    /** The state that a reader can observe. */
    private record Seen(List<Object> everything) {
        static Seen of(Store store) {
            List<Object> seen = new ArrayList<>(store.users());
            for (RoomId id : List.of(ROOM, OTHER, LATE, DOOMED)) {
                seen.add(store.isDeleted(id));
                store.findRoom(id).ifPresent(state -> {
                    seen.add(state.room());
                    seen.add(state.members());
                    seen.add(state.head());
                    seen.add(store.links(id, 1, 10));
                    for (Endpoint endpoint : ENDPOINTS) {
                        store.findKey(id, state.room().epoch(), endpoint)
                                .map(Object.class::cast)
                                .ifPresent(seen::add);
                    }
                });
            }
            ENDPOINTS.forEach(endpoint -> seen.addAll(store.roomsOf(endpoint)));
            return new Seen(seen);
        }
    }

    @ParameterizedTest
    @EnumSource
    void operationIsDoneOrNotAndNothingOfItIsLeft(Operation operation) {
        int points = 0;
        for (Variant variant : VARIANTS.subList(0, FullTier.size(2, VARIANTS.size()))) {
            Seen after = seenAfter(operation, variant.projected());
            int nth = 0;
            while (diedAt(operation, nth, variant.fault(), variant.projected(), variant.repairFirst(), after)) {
                nth++;
                points++;
            }
        }
        assertThat(points).as("points at which %s died", operation).isPositive();
    }

    /** Returns false when the operation has fewer writes. */
    private static boolean diedAt(
            Operation operation,
            int nth,
            FaultyWrites.Fault fault,
            boolean projected,
            boolean repairFirst,
            Seen after) {
        String point =
                operation + " dies, " + fault + " " + nth + (projected ? "" : ", after changes that are not projected");
        try (InMemoryStores stores = new InMemoryStores(InMemoryBuckets.toldAtOnce())) {
            prepare(stores, projected);
            Seen before = Seen.of(stores.open());

            InMemoryBuckets.Client client = stores.buckets().client();
            FaultyWrites writes = new FaultyWrites(client);
            Store dying = stores.open(client, writes);
            writes.plan(nth, fault);
            boolean answered = answers(operation, dying);
            if (!writes.isOver()) {
                return false;
            }

            InMemoryBuckets.Client fresh = stores.buckets().client();
            JetStreamStore survivor = stores.open(fresh, fresh);
            Seen seen = Seen.of(survivor);
            assertThat(seen).as(point).isIn(before, after);
            if (answered) {
                assertThat(seen).as(point + " after its answer").isEqualTo(after);
            }
            checkInvariants(survivor);
            if (repairFirst) {
                repair(stores, survivor);
                assertThat(Seen.of(survivor)).as(point + ", repaired").isEqualTo(seen);
                checkNothingIsLeft(stores.buckets(), fresh.rooms(), survivor, point);
            }
            goOn(survivor);
            checkInvariants(survivor);
            repair(stores, survivor);
            checkInvariants(survivor);
            checkNothingIsLeft(stores.buckets(), fresh.rooms(), survivor, point);
            return true;
        }
    }

    private static Seen seenAfter(Operation operation, boolean projected) {
        try (InMemoryStores stores = new InMemoryStores(InMemoryBuckets.toldAtOnce())) {
            prepare(stores, projected);
            JetStreamStore store = stores.open();
            operation.run(store);
            return Seen.of(store);
        }
    }

    private static void prepare(InMemoryStores stores, boolean projected) {
        JetStreamStore store = projected ? stores.open() : stores.openNeverProjecting();
        done(store.addUser(admin(ALICE)));
        done(store.addUser(admin(BOB)));
        done(store.addUser(member(CAROL)));
        done(store.createRoom(openRoom(OTHER, CAROL)));
        RoomState doomed = done(store.createRoom(linked(encryptedRoom(DOOMED, ALICE))));
        doomed = commit(store, linked(invitation(doomed, BOB, MemberRole.MEMBER, NOW)));
        commit(store, linked(rekey(doomed, "doomed", List.of(), NOW)));
        RoomState state = done(store.createRoom(encryptedRoom(ROOM, ALICE)));
        state = commit(store, invitation(state, ERIN, MemberRole.MEMBER, NOW));
        state = commit(store, rekey(state, "first", List.of(ERIN), NOW));
        state = commit(store, linked(invitation(state, BOB, MemberRole.OWNER, NOW)));
        commit(store, invitation(state, CAROL, MemberRole.MEMBER, NOW));
    }

    private static boolean answers(Operation operation, Store store) {
        try {
            operation.run(store);
            return true;
        } catch (FaultyWrites.Died e) {
            return false;
        }
    }

    /** Checks that the same subject, user and room can be used, whether or not the operation happened. */
    private static void goOn(Store store) {
        if (store.findRoom(LATE).isEmpty()) {
            done(store.createRoom(newRoom(new RoomId("taker"), LATE_SUBJECT, StoreFixtures.ENCRYPTED, BOB, LATER)));
            done(store.createRoom(newRoom(LATE, new Subject("another"), StoreFixtures.ENCRYPTED, ALICE, LATER)));
        }
        if (store.isDeleted(DOOMED)) {
            done(store.createRoom(newRoom(HEIR, Subject.defaultFor(DOOMED), StoreFixtures.ENCRYPTED, CAROL, LATER)));
        }
        RoomState state = room(store);
        Endpoint other = state.members().containsKey(DAVE) ? DAVE : BOB;
        if (state.members().containsKey(other)) {
            state = commit(store, done(state.remove(other, LATER)));
        }
        state = commit(store, linked(rekey(state, "going on", List.of(), LATER)));
        state = commit(store, invitation(state, other, MemberRole.MEMBER, LATER));
        commit(store, rekey(state, "going on again", List.of(other), LATER));
        if (store.findUser(DAVE).isEmpty()) {
            done(store.addUser(member(DAVE)));
        }
        done(store.revokeUser(DAVE, LATER));
        done(store.addUser(admin(ERIN)));
        done(store.revokeUser(ALICE, LATER));
    }

    private static void repair(InMemoryStores stores, JetStreamStore store) {
        for (int round = 0; round < 3; round++) {
            store.reconciler().run();
            stores.putForward(InMemoryStores.GRACE);
        }
    }

    private static void checkInvariants(Store store) {
        new StoreInvariants(store, ROOMS, ENDPOINTS).check();
    }

    private static void checkNothingIsLeft(InMemoryBuckets buckets, RoomView view, Store store, String point) {
        List<RoomState> rooms =
                ROOMS.stream().flatMap(id -> store.findRoom(id).stream()).toList();
        Set<String> subjects = new TreeSet<>();
        rooms.forEach(state -> subjects.add(BucketKeys.subject(state.room().subject())));
        assertThat(buckets.records(Bucket.ROOMS).keySet().stream()
                        .filter(BucketKeys::isSubject)
                        .collect(Collectors.toSet()))
                .as(point + ": subjects")
                .isEqualTo(subjects);
        Set<String> links = new TreeSet<>();
        rooms.forEach(state -> LongStream.rangeClosed(
                        1, state.head().map(ChainHead::number).orElse(0L))
                .forEach(number -> links.add(BucketKeys.link(state.room().roomId(), number))));
        assertThat(buckets.records(Bucket.ROOMS).keySet().stream()
                        .filter(BucketKeys::isLink)
                        .collect(Collectors.toSet()))
                .as(point + ": links")
                .isEqualTo(links);
        Projections.assertRight(buckets, rooms, point);
        for (String key : buckets.records(Bucket.ROOM_KEYS).keySet()) {
            if (!BucketKeys.isPastEpoch(key)) {
                checkKey(buckets, view, BucketKeys.parseSealedKey(key), point);
            } else {
                assertThat(view.record(BucketKeys.parsePastEpoch(key).room()))
                        .as(point + ": " + key)
                        .isPresent();
            }
        }
    }

    private static void checkKey(InMemoryBuckets buckets, RoomView view, BucketKeys.OfSealedKey key, String point) {
        RoomRecord record = view.record(key.room()).orElseThrow();
        assertThat(key.epoch()).as(point + ": " + key).isLessThanOrEqualTo(record.epoch());
        KeySets sets = key.epoch().equals(record.epoch()) ? record.keySets().orElseThrow() : pastKeySets(buckets, key);
        assertThat(key.set()).as(point + ": " + key).isEqualTo(sets.nameFor(key.endpoint()));
    }

    private static KeySets pastKeySets(InMemoryBuckets buckets, BucketKeys.OfSealedKey key) {
        BucketEntry entry = buckets.records(Bucket.ROOM_KEYS).get(BucketKeys.pastEpoch(key.room(), key.epoch()));
        return PastEpoch.of(Objects.requireNonNull(entry)).keySets();
    }

    private static RoomState room(Store store) {
        return store.findRoom(ROOM).orElseThrow();
    }

    private static RoomState commit(Store store, RoomChange change) {
        return store.commit(change).orElseThrow(() -> new AssertionError("the change was refused as stale"));
    }
}
