package io.unibus.node.control;

import io.unibus.bootstrap.health.RecordGate;
import io.unibus.bootstrap.health.RecordKind;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.store.NewRoom;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.RoomChange;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreUnavailableException;
import java.util.function.Supplier;

/** Lets queues, limits and resizes be stored only when all nodes of the cluster can read their records. Thread-safe. */
final class FeatureGate {
    private final Store store;
    private final Supplier<RecordGate> records;

    FeatureGate(Store store, Supplier<RecordGate> records) {
        this.store = store;
        this.records = records;
    }

    /**
     * Refuses the first queue while a node is behind. Later ones do no further harm, so they also pass if a node has been
     * absent since before the others remembered any level.
     *
     * @throws StoreUnavailableException while it is unknown which nodes the cluster has
     */
    Outcome<NewRoom> admit(NewRoom created) {
        if (created.rights().isPresent()) {
            return admit(RecordKind.LIMITS, created);
        }
        if (!created.room().policy().isQueue()) {
            return Outcome.done(created);
        }
        RecordGate gate = records.get();
        if (gate.mayWrite(RecordKind.QUEUES)
                || store.roomsWithStreams().stream()
                        .anyMatch(room -> room.policy().isQueue())) {
            return Outcome.done(created);
        }
        return refusal(RecordKind.QUEUES, gate);
    }

    /** Refuses a resize, and the first limit in a room, while a node is behind. */
    Outcome<RoomChange> admit(RoomChange change) {
        if (change.isResize()) {
            return admit(RecordKind.RESIZES, change);
        }
        return change.rights().isPresent() && change.before().rights().isEmpty()
                ? admit(RecordKind.LIMITS, change)
                : Outcome.done(change);
    }

    Outcome<InvitationTerms> admit(InvitationTerms terms) {
        return terms.isForGuests() ? admit(RecordKind.LIMITS, terms) : Outcome.done(terms);
    }

    private <T> Outcome<T> admit(RecordKind kind, T record) {
        RecordGate gate = records.get();
        return gate.mayWrite(kind) ? Outcome.done(record) : refusal(kind, gate);
    }

    private static <T> Outcome<T> refusal(RecordKind kind, RecordGate gate) {
        if (gate.behind().isEmpty()) {
            throw new StoreUnavailableException("it is not known yet whether all nodes support " + kind.name(), null);
        }
        return Outcome.refused(new Rejection.NodesOutdated(kind.name(), gate.behind()));
    }
}
