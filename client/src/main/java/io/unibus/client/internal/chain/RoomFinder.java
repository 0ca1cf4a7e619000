package io.unibus.client.internal.chain;

import io.unibus.client.AmbiguousRoomException;
import io.unibus.client.ProblemException;
import io.unibus.client.RoomForgedException;
import io.unibus.client.internal.http.ControlPlane;
import io.unibus.client.internal.state.PinnedChain;
import io.unibus.client.internal.state.RoomOrigin;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainRoomId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the rooms of an identity by id or subject. The node maps subjects to rooms; to prevent it from substituting
 * another room, its answer is compared with the chains that were verified before. Thread-safe.
 */
public final class RoomFinder {
    private final ControlPlane client;
    private final Endpoint self;
    private final RoomChains chains;

    public RoomFinder(ControlPlane client, Endpoint self, RoomChains chains) {
        this.client = client;
        this.self = self;
        this.chains = chains;
    }

    public RoomId find(String name) {
        return plainId(name)
                .filter(id -> !client.roomsOf(self, Set.of(id)).isEmpty())
                .orElseGet(() -> findInList(name));
    }

    private RoomId findInList(String name) {
        List<MemberRoom> listed = client.roomsOf(self);
        Optional<MemberRoom> byId = listed.stream()
                .filter(room -> room.roomId().value().equals(name))
                .findFirst();
        byId.ifPresent(room -> requireNoOther(room, listed));
        return byId.or(() -> listed.stream()
                        .filter(room -> room.subject().value().equals(name))
                        .findFirst()
                        .map(this::confirmed))
                .map(MemberRoom::roomId)
                .orElseThrow(() -> new ProblemException(
                        404,
                        "room-not-found",
                        chains.awaited().has(name)
                                ? "You have not been admitted to " + name + " yet; `unibus join` with the invitation"
                                        + " string waits for that, or says why not."
                                : "You are not a member of a room with the id or subject %.300s".formatted(name)
                                        + "; `unibus room list` shows your rooms."));
    }

    /**
     * Requires that the id of a room is not the subject of another. Whoever creates an unencrypted room chooses its id, and
     * could otherwise get the messages for a room of that subject.
     */
    private void requireNoOther(MemberRoom found, List<MemberRoom> listed) {
        RoomId id = found.roomId();
        if (isNoSubject(id)) {
            return;
        }
        Stream<RoomId> named = listed.stream()
                .filter(room -> room.subject().value().equals(id.value()))
                .map(MemberRoom::roomId);
        Stream<RoomId> verified =
                chains.subjects().origins(new Subject(id.value())).stream().map(RoomOrigin::room);
        Stream<RoomId> awaited = chains.awaited().roomsOf(new Subject(id.value())).stream();
        Stream.concat(Stream.concat(named, verified), awaited)
                .filter(room -> !room.equals(id))
                .findFirst()
                .ifPresent(other -> {
                    throw new AmbiguousRoomException(id, found.subject(), other);
                });
    }

    /** Returns the id that a name is, if nobody would mean a subject by it. */
    private static Optional<RoomId> plainId(String name) {
        try {
            return Optional.of(new RoomId(name)).filter(RoomFinder::isNoSubject);
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    private static boolean isNoSubject(RoomId id) {
        return ChainRoomId.hasForm(id) || id.isGenerated();
    }

    private MemberRoom confirmed(MemberRoom listed) {
        RoomId room = listed.roomId();
        Subject subject = listed.subject();
        List<RoomId> awaited = chains.awaited().roomsOf(subject);
        if (!awaited.isEmpty() && !awaited.contains(room)) {
            throw new AmbiguousRoomException(subject, room, awaited);
        }
        Optional<PinnedChain> chain = chains.known(room);
        if (chain.isEmpty() && listed.policy().encrypted()) {
            chain = chains.refresh(room);
        }
        if (chain.filter(signed -> !signed.state().subject().equals(subject)).isPresent()) {
            throw new RoomForgedException(room, "its subject is " + subject + ".");
        }
        if (!chains.subjects().mayMean(subject, room)) {
            throw new AmbiguousRoomException(
                    subject,
                    room,
                    chains.subjects().origins(subject).stream()
                            .map(RoomOrigin::room)
                            .toList());
        }
        return listed;
    }
}
