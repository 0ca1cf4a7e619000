package io.unibus.node.bus;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import io.unibus.store.ChangeListener;
import io.unibus.store.ChangePosition;
import io.unibus.store.Store;
import io.unibus.store.StoreChange;
import io.unibus.store.errors.StoreException;
import io.unibus.store.thread.DaemonWorker;
import java.util.Collection;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends hints to those who share an encrypted room with a user who was revoked, so that owners replace the key. It follows the
 * store, since commands on the host revoke there. In a cluster every node does so: the last hint then comes when all nodes
 * show the revocation. Thread-safe; closed by whoever created it.
 */
final class RevocationHints implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RevocationHints.class);

    private static final long RETRY_MILLIS = 1_000;

    /** Enough for half a minute, after which clients have asked without a hint. */
    private static final int ATTEMPTS = 30;

    private final BiConsumer<RoomId, Collection<Endpoint>> hints;
    private final DaemonWorker worker = new DaemonWorker("bus-revocations");

    RevocationHints(BiConsumer<RoomId, Collection<Endpoint>> hints) {
        this.hints = hints;
    }

    /** Sends hints for each revocation from now on. */
    void follow(Store store) {
        ChangeListener listener = change -> change.endpoint()
                .filter(user -> change.kind() == StoreChange.Kind.USER_REVOKED)
                .ifPresent(user -> worker.after(0, () -> send(store, user, ATTEMPTS)));
        store.addChangeListener(listener, ChangePosition.NONE);
    }

    private void send(Store store, Endpoint revoked, int attempts) {
        try {
            for (MemberRoom room : store.roomsOf(revoked)) {
                if (room.policy().encrypted()) {
                    store.findRoom(room.roomId())
                            .ifPresent(state ->
                                    hints.accept(room.roomId(), state.members().keySet()));
                }
            }
        } catch (StoreException e) {
            log.debug("the rooms of {}, who was revoked, cannot be read now: {}", revoked, e.getMessage());
            if (attempts > 1) {
                worker.after(RETRY_MILLIS, () -> send(store, revoked, attempts - 1));
            }
        }
    }

    @Override
    public void close() {
        worker.end();
    }
}
