package io.unibus.node.overview;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.User;
import io.unibus.store.ChangePosition;
import io.unibus.store.PageRequest;
import io.unibus.store.Store;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.inject.Inject;
import javax.inject.Singleton;

/**
 * Keeps all rooms and users sorted and ready for search, from the first time that somebody asks. They are read again
 * only after changes. Thread-safe; fails like the store.
 */
@Singleton
public final class StoreIndex {
    private static final Duration MAX_AGE = Duration.ofMinutes(1);
    private static final int BATCH = 1_000;

    private final Store store;
    private final CachedReading<List<Search.Entry<RoomId>>> rooms;
    private final CachedReading<Users> users;
    private final CachedReading<UpkeepCounts> upkeep;
    private final BackgroundReading<UpkeepCounts> recentUpkeep = new BackgroundReading<>("upkeep-count", this::upkeep);
    private boolean follows;

    /** @param byHandle all users, ordered by handle */
    record Users(List<Search.Entry<User>> byHandle, Map<Endpoint, Handle> handles) {}

    @Inject
    public StoreIndex(Store store, LongSupplier nanoTime) {
        this.store = store;
        this.rooms = new CachedReading<>(this::readRooms, MAX_AGE, nanoTime);
        this.users = new CachedReading<>(this::readUsers, MAX_AGE, nanoTime);
        this.upkeep = new CachedReading<>(() -> UpkeepCounts.read(store, allRooms()), MAX_AGE, nanoTime);
    }

    /** Returns the counts without a long wait; empty while they are not known. */
    public Optional<UpkeepCounts> recentUpkeep() {
        return recentUpkeep.get();
    }

    UpkeepCounts upkeep() {
        follow();
        return upkeep.get();
    }

    /** Returns all rooms, ordered by subject. */
    List<Search.Entry<RoomId>> rooms() {
        follow();
        return rooms.get();
    }

    Users users() {
        follow();
        return users.get();
    }

    private synchronized void follow() {
        if (!follows) {
            store.addChangeListener(
                    change -> {
                        (change.room().isPresent() ? rooms : users).changed();
                        upkeep.changed();
                    },
                    ChangePosition.NONE);
            follows = true;
        }
    }

    private List<Search.Entry<RoomId>> readRooms() {
        return allRooms()
                .sorted(Comparator.comparing(room -> room.subject().value(), String.CASE_INSENSITIVE_ORDER))
                .map(room -> Search.Entry.of(room.roomId(), room.subject(), room.roomId()))
                .toList();
    }

    private Stream<Room> allRooms() {
        return Stream.iterate(store.rooms(PageRequest.first(BATCH)), batch -> !batch.isEmpty(), this::roomsAfter)
                .flatMap(List::stream);
    }

    private List<Room> roomsAfter(List<Room> batch) {
        return batch.size() < BATCH
                ? List.of()
                : store.rooms(new PageRequest<>(Optional.of(batch.get(BATCH - 1).roomId()), BATCH));
    }

    private Users readUsers() {
        List<User> all = store.users();
        return new Users(
                all.stream()
                        .sorted(Comparator.comparing(user -> user.handle().value(), String.CASE_INSENSITIVE_ORDER))
                        .map(user -> Search.Entry.of(
                                user, user.handle().value(), user.endpoint().nkey(), user.role(), user.status()))
                        .toList(),
                all.stream().collect(Collectors.toMap(User::endpoint, User::handle)));
    }
}
