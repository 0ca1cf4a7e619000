package io.unibus.streams.history.queue;

import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.store.Store;
import io.unibus.streams.keeper.Chore;
import io.unibus.streams.keeper.ChoreRunner;
import io.unibus.streams.keeper.KeeperServices;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link QueueTrim} for a queue after each upload to this node, and for all queues periodically on the node that leads.
 * Thread-safe; started once, closed by whoever started it.
 */
final class QueueKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(QueueKeeper.class);

    private static final Chore LISTING = new Chore("the queues", "listed");
    /** A full log brings no upload, so a queue that an export holds is looked at this often. */
    private static final long HELD_MILLIS = 250;
    /** Keeps the long copy of one queue from stalling the writers of the others. */
    private static final int THREADS = 3;

    private final Store store;
    private final BooleanSupplier leads;
    private final Predicate<Room> trim;
    private final ChoreRunner service;
    private final Set<RoomId> held = ConcurrentHashMap.newKeySet();

    /** @param trim makes a pass, and returns whether an export holds the queue */
    QueueKeeper(Store store, BooleanSupplier leads, Predicate<Room> trim, KeeperServices keepers) {
        this.service = keepers.create("queue", log);
        this.store = store;
        this.leads = leads;
        this.trim = trim;
    }

    void start() {
        // The streams of a node that has just started may not be open yet.
        service.after(service.period().toMillis(), () -> service.repeat(LISTING, service.period(), this::wakeAll));
    }

    /** Makes a pass over a queue begin after this call. */
    void wake(Room queue) {
        service.useThreads(THREADS); // only now, since a node without queues needs one
        service.wake(new Chore("queue " + queue.roomId(), "trimmed"), () -> pass(queue));
    }

    private void wakeAll() {
        if (leads.getAsBoolean()) {
            store.roomsWithStreams().stream()
                    .filter(room -> room.policy().isQueue())
                    .forEach(this::wake);
        }
    }

    private void pass(Room queue) {
        if (trim.test(queue) && held.add(queue.roomId())) {
            service.after(HELD_MILLIS, () -> {
                held.remove(queue.roomId());
                wake(queue);
            });
        }
    }

    @Override
    public void close() {
        service.close();
    }
}
