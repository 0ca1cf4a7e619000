package io.unibus.node.control;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.store.Outcome;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.invitation.InvitationRegistry;
import io.unibus.store.thread.PeriodicService;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Revokes the guests whose invitation has expired. Each node does so. Thread-safe; closed by whoever started it. */
public final class GuestExpiry implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(GuestExpiry.class);
    private static final Duration PERIOD = Duration.ofSeconds(10);

    private final Store store;
    private final InstantSource clock;
    private final InvitationRegistry registry;
    private final PeriodicService service = new PeriodicService("guest-expiry", log);

    /** The expired invitations that were not for guests. Used only by the service. */
    private final Set<InvitationId> others = new HashSet<>();

    public GuestExpiry(Store store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
        this.registry = new InvitationRegistry(store, clock);
    }

    public void start() {
        service.repeat("the guests", PERIOD, () -> PERIOD, this::check);
    }

    void check() {
        try {
            Set<InvitationId> expired = Set.copyOf(store.invitationsExpiredBefore(clock.instant(), Integer.MAX_VALUE));
            others.retainAll(expired);
            expired.stream().filter(id -> !others.contains(id)).forEach(this::revokeGuests);
        } catch (StoreException e) {
            log.debug("the guests cannot be checked now: {}", e.getMessage());
        }
    }

    private void revokeGuests(InvitationId id) {
        try {
            if (store.findInvitation(id)
                    .filter(found -> !found.terms().isForGuests())
                    .isPresent()) {
                others.add(id);
            }
            for (Endpoint guest : registry.activeGuestsOf(id)) {
                if (store.revokeUser(guest, clock.instant()) instanceof Outcome.Done<?>) {
                    log.info("revoked the guest {}, whose time has ended", guest);
                }
            }
        } catch (StoreUnusableException e) { // it must not keep the guests of other invitations
            log.debug("an expired invitation cannot be read: {}", e.getMessage());
        }
    }

    @Override
    public void close() {
        service.close();
    }
}
