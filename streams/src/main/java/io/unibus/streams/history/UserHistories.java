package io.unibus.streams.history;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.User;
import io.unibus.store.RoomPayer;
import io.unibus.store.Store;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** Applies the limit for the histories of each user. An own stream counts with its maximum size. Thread-safe. */
final class UserHistories {
    private final Store store;
    private final HistoryBudget budget;
    private final OptionalLong limit;

    UserHistories(Store store, HistoryBudget budget, OptionalLong limit) {
        this.store = store;
        this.budget = budget;
        this.limit = limit;
    }

    /** Returns the bytes that a user has reserved for streams of its own, without some rooms. */
    long reserved(RoomPayer payer, Set<RoomId> leftOut) {
        return reserved(
                payer,
                store.roomsWithStreams().stream()
                        .filter(room -> !leftOut.contains(room.roomId()))
                        .toList());
    }

    private long reserved(RoomPayer payer, List<Room> rooms) {
        return rooms.stream()
                .filter(room -> room.owner().equals(payer.user()))
                .filter(room -> store.findRoom(room.roomId()).map(RoomPayer::of).equals(Optional.of(payer)))
                .mapToLong(room -> budget.size(room.policy()))
                .sum();
    }

    /** Returns whether a stream for a new room leaves half of its creator's limit for queues and shared rooms. */
    boolean hasSpareStream(Room room) {
        return limit.isEmpty()
                || isAdmin(room.owner())
                || reserved(new RoomPayer(room.owner(), false), Set.of()) + budget.size(room.policy())
                        <= limit.getAsLong() / 2;
    }

    /** Returns the users who have reached the limit with these bytes in shared streams. */
    Set<RoomPayer> exhausted(Map<RoomPayer, Long> sharedBytes) {
        if (limit.isEmpty()) {
            return Set.of();
        }
        List<Room> rooms = store.roomsWithStreams();
        return sharedBytes.entrySet().stream()
                .filter(stored -> stored.getValue() + reserved(stored.getKey(), rooms) >= limit.getAsLong())
                .map(Map.Entry::getKey)
                .filter(payer -> !isAdmin(payer.user()))
                .collect(Collectors.toUnmodifiableSet());
    }

    private boolean isAdmin(Endpoint user) {
        return store.findUser(user).filter(User::isActiveAdmin).isPresent();
    }
}
