package io.unibus.client.internal.room;

import io.unibus.client.RoomInvitation;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The state of each room that a client knows of. A thread claims a room before it asks nodes about it, and releases it with
 * the result, so no lock is held meanwhile. Thread-safe.
 */
final class RoomTable {
    /** The state of one room. */
    sealed interface Entry {
        /** A thread has claimed the room. */
        record Claimed() implements Entry {}

        /** @param since the value of {@link #time} when it was joined */
        record Joined(JoinedRoom room, long since) implements Entry {}

        record Invited(RoomOpener.Offer offer) implements Entry {}

        /** The room has no chain. It is looked at again when the node lists it in another way. */
        record NotAdopted(MemberRoom listed) implements Entry {}

        /** @param since the value of {@link #time} when this client left it; an older list may still have it */
        record Left(long since) implements Entry {}

        /** The room differs from what its owners signed. */
        record Broken() implements Entry {}
    }

    /**
     * A claim of a room.
     *
     * @param before its state until then; empty if it was unknown
     */
    record Claim(RoomId room, Optional<Entry> before) {
        /** Returns the invitation that was verified before. */
        Optional<RoomOpener.Offer> offer() {
            return before.orElse(null) instanceof Entry.Invited invited
                    ? Optional.of(invited.offer())
                    : Optional.empty();
        }
    }

    private final Map<RoomId, Entry> entries = new LinkedHashMap<>();
    private final List<Consumer<JoinedRoom>> handlers = new ArrayList<>();
    private long time;
    private boolean stopped;

    /** Returns a number that grows with each room that is joined or left. */
    synchronized long time() {
        return time;
    }

    synchronized Optional<Entry> entry(RoomId room) {
        return Optional.ofNullable(entries.get(room));
    }

    synchronized List<RoomId> known() {
        return List.copyOf(entries.keySet());
    }

    synchronized List<JoinedRoom> joined() {
        return entries.values().stream()
                .flatMap(entry -> entry instanceof Entry.Joined joined ? Stream.of(joined.room()) : Stream.empty())
                .toList();
    }

    synchronized List<RoomInvitation> invitations() {
        return entries.values().stream()
                .flatMap(entry -> entry instanceof Entry.Invited invited
                        ? Stream.of(invited.offer().invitation())
                        : Stream.empty())
                .toList();
    }

    /** Claims a room if it still has the expected state. */
    synchronized Optional<Claim> claim(RoomId room, Optional<Entry> expected) {
        if (!entry(room).equals(expected) || expected.orElse(null) instanceof Entry.Claimed) {
            return Optional.empty();
        }
        entries.put(room, new Entry.Claimed());
        return Optional.of(new Claim(room, expected));
    }

    /** Ends a claim with a state other than joined. */
    synchronized void release(Claim claim, Optional<Entry> result) {
        result.ifPresentOrElse(entry -> entries.put(claim.room(), entry), () -> entries.remove(claim.room()));
    }

    /** Ends a claim with a joined room, and returns the handlers that must get it; empty after {@link #stop}. */
    synchronized Optional<List<Consumer<JoinedRoom>>> join(Claim claim, JoinedRoom room) {
        if (stopped) {
            entries.remove(claim.room());
            return Optional.empty();
        }
        entries.put(claim.room(), new Entry.Joined(room, ++time));
        return Optional.of(List.copyOf(handlers));
    }

    /** Adds a handler of the rooms that are joined later, and returns those that are joined now. */
    synchronized List<JoinedRoom> addHandler(Consumer<JoinedRoom> handler) {
        handlers.add(handler);
        return joined();
    }

    /** Returns the joined rooms for which a test holds, unless they were joined after a time. */
    synchronized List<RoomId> joinedBy(Predicate<RoomId> isWanted, long time) {
        return entries.entrySet().stream()
                .filter(each -> each.getValue() instanceof Entry.Joined joined && joined.since() <= time)
                .map(Map.Entry::getKey)
                .filter(isWanted)
                .toList();
    }

    /** Forgets the rooms for which a test holds, unless they were joined after a time. Returns those that were joined. */
    synchronized List<JoinedRoom> remove(Predicate<RoomId> isGone, long time) {
        List<JoinedRoom> removed = new ArrayList<>();
        entries.entrySet()
                .removeIf(each -> isGone.test(each.getKey())
                        && (each.getValue() instanceof Entry.Joined joined
                                ? joined.since() <= time && removed.add(joined.room())
                                : !(each.getValue() instanceof Entry.Claimed)));
        return removed;
    }

    /** Notes that this client has left a room, and returns it if it was joined. */
    synchronized List<JoinedRoom> leave(RoomId room) {
        List<JoinedRoom> removed = remove(room::equals, time);
        entries.putIfAbsent(room, new Entry.Left(++time));
        return removed;
    }

    synchronized boolean isStopped() {
        return stopped;
    }

    /** Takes no further rooms, and returns those that it has. */
    synchronized List<JoinedRoom> stop() {
        stopped = true;
        return joined();
    }
}
