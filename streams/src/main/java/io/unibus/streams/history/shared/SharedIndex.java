package io.unibus.streams.history.shared;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.store.RoomPayer;
import io.unibus.store.RoomState;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The ends of all shared histories as this node knows them, and when each needs the keeper. It may be out of date: a write is checked
 * by the shard, and a purge rests on a new reading. Thread-safe.
 */
final class SharedIndex {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long MAX_PURGE_DELAY = Duration.ofHours(1).toMillis();

    /** A purge waits until this fraction of a room's age or size is past its limit, since each stops the shard. */
    private static final int PURGE_FRACTION = 16;

    /** The excess, beyond what makes a purge due, at which a room's writes wait for it. */
    private static final long FLOOD_BYTES = 8L << 20;

    @GuardedBy("this")
    private final Map<RoomId, Entry> entries = new HashMap<>();

    @GuardedBy("this")
    private final NavigableSet<Entry> schedule =
            new TreeSet<>(Comparator.<Entry>comparingLong(entry -> entry.due).thenComparing(entry -> entry.room.id()));

    @GuardedBy("this")
    private final Map<RoomPayer, Sums> byOwner = new HashMap<>();

    @GuardedBy("this")
    private final Map<Integer, Sums> byShard = new HashMap<>();

    /** @param isFlooding whether the room is so far above its size that it must wait for a purge */
    record Known(SharedRoom room, RecordMark head, HistorySize size, boolean isFlooding) {}

    private static final class Sums {
        long rooms;
        long messages;
        long storedBytes;
        boolean isExhausted;

        void add(int sign, HistorySize size) {
            rooms += sign;
            messages += sign * size.messages();
            storedBytes += sign * size.storedBytes();
        }
    }

    private static final class Entry {
        final SharedRoom room;
        RecordMark head;

        /** The oldest stored message; null without one. */
        @Nullable
        RecordMark oldest;

        /** False while the oldest message is unknown. */
        boolean isExact;

        /** False while the room must be looked up in the store. */
        boolean isDescribed;

        /** Null until the room was found in the store, as are its limits. */
        @Nullable
        Sums owner;

        long maxAge;
        long maxBytes;
        long notBefore;
        long due = NEVER;

        Entry(SharedRoom room, RecordMark head) {
            this.room = room;
            this.head = head;
        }

        HistorySize size() {
            return HistorySize.between(oldest, head);
        }

        long excess() {
            return size().bytes() - maxBytes - maxBytes / PURGE_FRACTION;
        }

        /** Returns the time of the next visit. Rooms above their size come first. */
        long nextVisit() {
            if (owner != null && excess() > 0) {
                return 0;
            }
            if (!isDescribed || !isExact || head.isUnfinished()) {
                return 1;
            }
            return oldest == null ? NEVER : oldest.time() + maxAge + Math.min(MAX_PURGE_DELAY, maxAge / PURGE_FRACTION);
        }
    }

    synchronized Optional<Known> find(RoomId room) {
        return Optional.ofNullable(entries.get(room))
                .map(entry -> new Known(
                        entry.room, entry.head, entry.size(), entry.maxBytes > 0 && entry.excess() > FLOOD_BYTES));
    }

    /** Notes a stored record, unless a later one is known. */
    synchronized void stored(SharedRoom room, RecordMark mark) {
        Entry known = entries.get(room.id());
        if (known != null && mark.sequence() <= known.head.sequence()) {
            return;
        }
        if (known == null || known.head.origin() != mark.origin()) {
            remove(room.id());
            Entry entry = new Entry(room, mark);
            entry.isExact = mark.totalBefore() == 0;
            entry.oldest = mark.isMessage() ? mark : null;
            entries.put(room.id(), entry);
            enter(entry);
        } else {
            change(room.id(), entry -> {
                if (entry.oldest == null) {
                    entry.isExact &= mark.totalBefore() == entry.head.total();
                    entry.oldest = mark.isMessage() ? mark : null;
                }
                entry.head = mark;
            });
        }
    }

    synchronized Optional<RecordMark> head(RoomId room) {
        return find(room).map(Known::head);
    }

    /**
     * Notes the head that the leader reports. After the loss of a shard it can be an earlier one.
     *
     * @param before the head that was known when the leader was asked; one that has arrived since stays
     */
    synchronized void reported(SharedRoom room, Optional<RecordMark> before, Optional<RecordMark> head) {
        boolean isLater = head.map(RecordMark::sequence).orElse(0L)
                > before.map(RecordMark::sequence).orElse(0L);
        if (head(room.id()).equals(before) && !head.equals(before) && !isLater) {
            remove(room.id());
        }
        head.ifPresent(mark -> stored(room, mark));
    }

    /** Notes the owner and the limits of a room. Returns whether it needs a purge or a reading now. */
    synchronized boolean describe(RoomState state, long now) {
        Room room = state.room();
        HistoryPolicy policy = room.policy().history().orElseThrow();
        Sums owner = byOwner.computeIfAbsent(RoomPayer.of(state), payer -> new Sums());
        change(room.roomId(), entry -> {
            entry.owner = owner;
            entry.isDescribed = true;
            entry.maxAge = policy.maxAge().toMillis();
            entry.maxBytes = policy.maxBytes();
            entry.notBefore = 0;
        });
        Entry entry = entries.get(room.roomId());
        return entry == null || entry.due <= now;
    }

    /** Notes what a history has left after a purge. */
    synchronized void purged(SharedRoom room, Optional<RecordMark> oldest, RecordMark head) {
        stored(room, head);
        change(room.id(), entry -> {
            if (entry.head.origin() == head.origin()) {
                entry.oldest = oldest.orElse(null);
                entry.isExact = oldest.isPresent() || entry.head.total() == head.total();
            }
        });
    }

    /** Makes the keeper look a room up in the store again. */
    synchronized void changedInStore(RoomId room) {
        change(room, entry -> {
            entry.isDescribed = false;
            entry.notBefore = 0;
        });
    }

    synchronized void postpone(RoomId room, long until) {
        change(room, entry -> entry.notBefore = until);
    }

    synchronized void remove(RoomId room) {
        Entry entry = entries.remove(room);
        if (entry != null) {
            leave(entry);
        }
    }

    /** Returns the room that has waited longest for the keeper. */
    synchronized Optional<SharedRoom> nextDue(long now) {
        return schedule.isEmpty() || schedule.first().due > now ? Optional.empty() : Optional.of(schedule.first().room);
    }

    /** Returns the bytes that the owner of a room stores in all its shared rooms. */
    synchronized long bytesOfOwner(RoomId room) {
        Entry entry = entries.get(room);
        return entry == null || entry.owner == null ? 0 : entry.owner.storedBytes;
    }

    synchronized long bytesOf(RoomPayer payer) {
        Sums sums = byOwner.get(payer);
        return sums == null ? 0 : sums.storedBytes;
    }

    synchronized Map<RoomPayer, Long> bytesByOwner() {
        byOwner.values().removeIf(sums -> sums.rooms == 0);
        return byOwner.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, owner -> owner.getValue().storedBytes));
    }

    /** Notes which users have reached their own limit. */
    synchronized void setExhausted(Set<RoomPayer> payers) {
        byOwner.forEach((payer, sums) -> sums.isExhausted = payers.contains(payer));
    }

    synchronized boolean isOwnerExhausted(RoomId room) {
        Entry entry = entries.get(room);
        return entry != null && entry.owner != null && entry.owner.isExhausted;
    }

    synchronized Map<Integer, Long> roomsByShard() {
        return byShard.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, shard -> shard.getValue().rooms));
    }

    synchronized List<RoomId> roomsIn(int shard) {
        return entries.values().stream()
                .filter(entry -> entry.room.shard() == shard)
                .map(entry -> entry.room.id())
                .toList();
    }

    synchronized long messages() {
        return byShard.values().stream().mapToLong(sums -> sums.messages).sum();
    }

    private synchronized void change(RoomId room, Consumer<Entry> change) {
        Entry entry = entries.get(room);
        if (entry != null) {
            leave(entry);
            change.accept(entry);
            enter(entry);
        }
    }

    private synchronized void leave(Entry entry) {
        schedule.remove(entry);
        count(-1, entry);
    }

    private synchronized void enter(Entry entry) {
        entry.due = Math.max(entry.notBefore, entry.nextVisit());
        schedule.add(entry);
        count(1, entry);
    }

    private synchronized void count(int sign, Entry entry) {
        byShard.computeIfAbsent(entry.room.shard(), shard -> new Sums()).add(sign, entry.size());
        if (entry.owner != null) {
            entry.owner.add(sign, entry.size());
        }
    }
}
