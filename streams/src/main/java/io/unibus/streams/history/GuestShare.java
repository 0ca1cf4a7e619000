package io.unibus.streams.history;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Room;
import io.unibus.protocol.User;
import io.unibus.store.Rejection;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.invitation.InvitationRegistry;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the streams of all guests together within an eighth of the budget, since even an empty one reserves space. Thread-safe. */
final class GuestShare {
    private static final Logger log = LoggerFactory.getLogger(GuestShare.class);
    private static final int PARTS = 8;

    private final Store store;
    private final HistoryBudget budget;

    GuestShare(Store store, HistoryBudget budget) {
        this.store = store;
        this.budget = budget;
    }

    /** Returns why a new or resized room gets no stream of that size. */
    Optional<Rejection> findExcess(Room room) {
        long limit = budget.limit() / PARTS;
        long size = budget.size(room.policy());
        if (budget.used() + size <= limit
                || store.findUser(room.owner()).filter(User::isActiveAdmin).isPresent()) {
            return Optional.empty();
        }
        Set<Endpoint> guests = guests();
        if (!guests.contains(room.owner())) {
            return Optional.empty();
        }
        long needed = size
                + store.roomsWithStreams().stream()
                        .filter(other -> !other.roomId().equals(room.roomId()))
                        .filter(other -> guests.contains(other.owner()) || isRevoked(other.owner()))
                        .mapToLong(other -> budget.size(other.policy()))
                        .sum();
        return needed > limit ? Optional.of(new Rejection.GuestLimit(limit, needed)) : Optional.empty();
    }

    /** Returns whether a user may be a former guest, of which nothing else tells once its invitation is dropped. */
    private boolean isRevoked(Endpoint owner) {
        return store.findUser(owner).filter(user -> !user.isActive()).isPresent();
    }

    private Set<Endpoint> guests() {
        try {
            return InvitationRegistry.guestsIn(store);
        } catch (StoreUnusableException e) { // a damaged invitation must not keep all users from creating rooms
            log.warn("the share of the guests is not applied, since an invitation cannot be read: {}", e.getMessage());
            return Set.of();
        }
    }
}
