package io.unibus.node.control;

import io.unibus.bootstrap.health.RecordGate;
import io.unibus.bootstrap.health.RecordKind;
import io.unibus.store.NewRoom;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreUnavailableException;
import java.util.function.Supplier;

/** Lets a queue be created only when all nodes of the cluster can read its record. Thread-safe. */
final class QueueGate {
    private final Store store;
    private final Supplier<RecordGate> records;

    QueueGate(Store store, Supplier<RecordGate> records) {
        this.store = store;
        this.records = records;
    }

    /**
     * Refuses the first queue while a node is behind. Later ones do no further harm, so an absent node does not stop them.
     *
     * @throws StoreUnavailableException while it is unknown which nodes the cluster has
     */
    Outcome<NewRoom> admit(NewRoom created) {
        if (!created.room().policy().isQueue()) {
            return Outcome.done(created);
        }
        RecordGate gate = records.get();
        if (gate.mayWrite(RecordKind.QUEUES)
                || store.roomsWithStreams().stream()
                        .anyMatch(room -> room.policy().isQueue())) {
            return Outcome.done(created);
        }
        if (gate.behind().isEmpty()) {
            throw new StoreUnavailableException("it is not known yet whether all nodes support queues", null);
        }
        return Outcome.refused(new Rejection.NodesOutdated(RecordKind.QUEUES.name(), gate.behind()));
    }
}
