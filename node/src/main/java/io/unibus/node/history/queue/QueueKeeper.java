package io.unibus.node.history.queue;

import io.unibus.node.host.DaemonWorker;
import io.unibus.node.jetstream.StreamUnavailableException;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link QueueTrim} for a queue after each upload to this node, and for all queues periodically on the node that leads.
 * Thread-safe; started once, closed by whoever started it.
 */
final class QueueKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(QueueKeeper.class);

    private static final long PERIOD_MILLIS = 5_000;
    /** A full log brings no upload, so a queue that an export holds is looked at this often. */
    private static final long HELD_MILLIS = 250;
    /** Keeps the long copy of one queue from stalling the writers of the others. */
    private static final int THREADS = 3;
    /** Fewer failures in a row are usual during an election, or when the room has just been deleted. */
    private static final int FAILURES_TO_WARN = 3;

    private final Store store;
    private final BooleanSupplier leads;
    private final Predicate<Room> trim;
    private final DaemonWorker workers = new DaemonWorker("queue-keeper");

    /** The queues with a pass that waits or runs, and whether they need another after it. */
    private final Map<RoomId, Boolean> active = new ConcurrentHashMap<>();

    private final Map<RoomId, Integer> failures = new ConcurrentHashMap<>();

    private final Set<RoomId> held = ConcurrentHashMap.newKeySet();

    /** @param trim makes a pass, and returns whether an export holds the queue */
    QueueKeeper(Store store, BooleanSupplier leads, Predicate<Room> trim) {
        this.store = store;
        this.leads = leads;
        this.trim = trim;
    }

    void start() {
        workers.after(PERIOD_MILLIS, this::wakeAllRepeatedly);
    }

    /** Makes a pass over a queue begin after this call. */
    void wake(Room queue) {
        if (!active.merge(queue.roomId(), false, (earlier, unused) -> true)) {
            workers.setCorePoolSize(THREADS); // only now, since a node without queues needs one
            workers.execute(() -> pass(queue));
        }
    }

    private void wakeAllRepeatedly() {
        try {
            List<Room> queues = store.roomsWithStreams().stream()
                    .filter(room -> room.policy().isQueue())
                    .toList();
            failures.keySet().retainAll(queues.stream().map(Room::roomId).collect(Collectors.toSet()));
            if (leads.getAsBoolean()) {
                queues.forEach(this::wake);
            }
        } catch (StoreException e) { // the store logs it
            log.debug("the queues cannot be listed now: {}", e.getMessage());
        } finally {
            workers.after(PERIOD_MILLIS, this::wakeAllRepeatedly);
        }
    }

    private void pass(Room queue) {
        RoomId id = queue.roomId();
        active.put(id, false);
        try {
            if (trim.test(queue) && held.add(id)) {
                workers.after(HELD_MILLIS, () -> {
                    held.remove(id);
                    wake(queue);
                });
            }
            if (Objects.requireNonNullElse(failures.remove(id), 0) >= FAILURES_TO_WARN) {
                log.info("queue {} can be trimmed again", id);
            }
        } catch (StreamUnavailableException e) {
            if (failures.merge(id, 1, Integer::sum) == FAILURES_TO_WARN) {
                log.warn("queue {} cannot be trimmed now, trying again: {}", id, e.getMessage());
            } else {
                log.debug("queue {} was not trimmed: {}", id, e.getMessage());
            }
        } finally {
            if (!active.remove(id, false)) {
                workers.execute(() -> pass(queue));
            }
        }
    }

    @Override
    public void close() {
        workers.end();
    }
}
