package io.unibus.store.snapshot;

import static io.unibus.store.LinkFixtures.linked;
import static io.unibus.store.StoreFixtures.admin;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.encryptedRoom;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.invitation;
import static io.unibus.store.StoreFixtures.member;
import static io.unibus.store.StoreFixtures.openRoom;
import static io.unibus.store.StoreFixtures.rekey;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.store.RandomWorkload;
import io.unibus.store.RoomChange;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import io.unibus.store.StoreFixtures;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Fills stores with control planes for tests of snapshots. */
public final class ControlPlanes {
    /** Room ids, some of which are prefixes of others or contain characters that are special in one of the stores. */
    private static final List<RoomId> ROOMS = Stream.of("a", "a-", "a-b", "A", "_", "_a", "0", "a0", "aa")
            .map(RoomId::new)
            .toList();

    private static final List<Endpoint> PEERS =
            IntStream.range(0, 9).mapToObj(StoreFixtures::endpoint).toList();
    private static final Instant LATER = StoreFixtures.NOW.plusSeconds(90);

    private ControlPlanes() {}

    /** Returns the ids of all rooms that {@link #fillAtRandom} may create. */
    public static List<RoomId> rooms() {
        return ROOMS;
    }

    /** Returns the endpoints that {@link #fillAtRandom} may use. */
    public static List<Endpoint> peers() {
        return PEERS;
    }

    /**
     * Creates two rooms, a deleted room and a revoked user. One room has a chain and was rekeyed to epoch 2; members
     * have joined and left.
     */
    public static void fillRepresentative(Store store) {
        done(store.addUser(admin(endpoint(1))));
        done(store.addUser(member(endpoint(2))));
        done(store.addUser(member(endpoint(3))));
        done(store.revokeUser(endpoint(3), LATER));
        RoomState room = done(store.createRoom(linked(encryptedRoom(new RoomId("team"), endpoint(1)))));
        room = change(store, linked(invitation(room, endpoint(2), MemberRole.MEMBER, LATER)));
        room = change(store, linked(invitation(room, endpoint(3), MemberRole.MEMBER, LATER)));
        room = change(store, linked(rekey(room, "rekey", List.of(endpoint(3)), LATER)));
        change(store, linked(invitation(room, endpoint(4), MemberRole.OWNER, LATER)));
        RoomState open = done(store.createRoom(openRoom(new RoomId("lobby"), endpoint(2))));
        change(store, invitation(open, endpoint(1), MemberRole.MEMBER, LATER));
        RoomState gone = done(store.createRoom(linked(encryptedRoom(new RoomId("gone"), endpoint(1)))));
        assertThat(store.deleteRoom(gone, LATER)).isTrue();
    }

    /** Applies the given number of random operations. */
    public static void fillAtRandom(Store store, Random random, int operations) {
        new RandomWorkload(store, random, ROOMS, PEERS).deletingRooms().run(operations);
        for (int i = 0; i < operations / 10; i++) {
            int number = 1 + random.nextInt(4);
            if (random.nextInt(4) == 0) {
                store.removeInvitation(StoreFixtures.invitationId(number));
            } else {
                StoreFixtures.add(store, StoreFixtures.registered(number, Optional.of(PEERS.get(number))));
                StoreFixtures.redeem(store, number, PEERS.get(random.nextInt(PEERS.size())));
            }
        }
    }

    private static RoomState change(Store store, RoomChange change) {
        return store.commit(change).orElseThrow();
    }
}
