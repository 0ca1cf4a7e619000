package io.unibus.node.bus.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.node.bus.system.ServerRequests;
import io.unibus.node.control.BusAccess;
import io.unibus.node.control.ControlPlane;
import io.unibus.node.control.GrantedRoom;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.store.AccessListener;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.thread.DaemonWorker;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies changes of access to live connections, with bus-auth {@code enforce}. A connection that has lost a permission
 * is closed; its client reconnects with the remaining ones. New permissions are granted by {@link GrantReloader}.
 * Thread-safe; closed by {@link EnforcedAccess}.
 *
 * <p>Connections to another node are closed by that node. If it does not do so in time, for instance because it is
 * paused, this node closes them.
 */
final class AccessEnforcer implements AccessListener, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AccessEnforcer.class);

    /** The time that another node has to close its own connection before this node does. */
    private static final Duration REMOTE_GRACE = Duration.ofMillis(300);

    private static final Duration RETRY = Duration.ofMillis(200);
    /** A check reads each room of each connection. For so many rooms, the next one waits a millisecond, and at most {@link #RETRY}. */
    private static final int ROOMS_PER_PAUSE_MILLI = 20;

    private static final String LOST_PERMISSIONS = "has lost permissions";

    private final PeerConnectionRegistry registry;
    private final ServerRequests servers;
    private final GrantReloader reloader;
    private final LongSupplier nanoTime;
    private final DaemonWorker worker = new DaemonWorker("bus-access");
    private final DaemonWorker kicks = new DaemonWorker("bus-kicks");
    private volatile Optional<ControlPlane> control = Optional.empty();
    private volatile Predicate<String> isEnforced = server -> true;
    private volatile boolean unreadableLogged;

    @GuardedBy("this")
    private Set<Endpoint> changed = new HashSet<>();

    @GuardedBy("this")
    private boolean allChanged;

    @GuardedBy("this")
    private boolean checkIsDue;

    // Used by the worker alone.
    private long comparedRooms;
    private long checkedAtNanos;

    AccessEnforcer(
            PeerConnectionRegistry registry, ServerRequests servers, GrantReloader reloader, LongSupplier nanoTime) {
        this.registry = registry;
        this.servers = servers;
        this.reloader = reloader;
        this.nanoTime = nanoTime;
    }

    /**
     * Begins to check connections.
     *
     * @param isEnforcedBy returns whether the server of a name belongs to a node with bus-auth {@code enforce};
     *     connections to other servers are not closed
     */
    void start(ControlPlane present, Predicate<String> isEnforcedBy) {
        isEnforced = isEnforcedBy;
        control = Optional.of(present);
        anyAccessMayHaveChanged();
    }

    /**
     * Returns the permissions of an endpoint on the bus, as far as they concern some of its connections.
     *
     * @throws StoreException when they cannot be confirmed now
     */
    BusAccess accessOf(Endpoint endpoint, List<PeerConnection> connections) {
        ControlPlane present =
                control.orElseThrow(() -> new StoreUnavailableException("the store is not open yet", null));
        if (!connections.stream().allMatch(PeerConnection::namesRooms)) {
            return present.busAccess(endpoint);
        }
        Set<RoomId> wanted = new HashSet<>();
        Set<GrantedRoom> held = new HashSet<>();
        for (PeerConnection connection : connections) {
            wanted.addAll(connection.wanted());
            connection.granted().ifPresent(held::addAll);
        }
        return present.busAccess(endpoint, wanted, held);
    }

    @Override
    public void accessMayHaveChanged(Endpoint endpoint) {
        if (registry.has(endpoint)) {
            scheduleCheck(List.of(endpoint), false, Duration.ZERO);
        }
    }

    @Override
    public void anyAccessMayHaveChanged() {
        scheduleCheck(List.of(), true, Duration.ZERO);
    }

    private void scheduleCheck(Collection<Endpoint> endpoints, boolean all, Duration delay) {
        synchronized (this) {
            changed.addAll(endpoints);
            allChanged |= all;
            if (checkIsDue) {
                return;
            }
            checkIsDue = true;
        }
        worker.after(delay.toMillis(), this::check);
    }

    private synchronized Set<Endpoint> takeChanged() {
        Set<Endpoint> taken = changed;
        if (allChanged) {
            taken.addAll(registry.endpoints());
        }
        changed = new HashSet<>();
        allChanged = false;
        checkIsDue = false;
        return taken;
    }

    private void check() {
        long pause = Math.min(RETRY.toMillis(), comparedRooms / ROOMS_PER_PAUSE_MILLI);
        long waited = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - checkedAtNanos);
        comparedRooms = 0;
        if (pause > 0 && waited < pause) {
            worker.after(pause - waited, this::check);
            return;
        }
        Set<Endpoint> endpoints = takeChanged();
        Set<Endpoint> undecided = new HashSet<>(endpoints);
        try {
            for (Endpoint endpoint : endpoints) {
                if (tryCheck(endpoint)) {
                    undecided.remove(endpoint);
                }
            }
        } catch (StoreException e) { // the others cannot be read now either
            log.debug("the access of {} endpoints cannot be read now: {}", undecided.size(), e.getMessage());
        } finally {
            checkedAtNanos = nanoTime.getAsLong();
            if (!undecided.isEmpty()) {
                scheduleCheck(undecided, false, RETRY);
            }
        }
    }

    private boolean tryCheck(Endpoint endpoint) {
        try {
            registry.of(endpoint).stream()
                    .collect(Collectors.groupingBy(PeerConnection::namesRooms))
                    .values()
                    .forEach(alike -> compare(alike, accessOf(endpoint, alike)));
            return true;
        } catch (StoreUnusableException e) {
            if (!unreadableLogged) {
                unreadableLogged = true;
                log.warn(
                        "the permissions of {} cannot be read, so its connections keep their present ones: {}",
                        endpoint,
                        e.getMessage());
            }
            return false;
        }
    }

    private void compare(List<PeerConnection> connections, BusAccess access) {
        for (PeerConnection connection : connections) {
            Set<GrantedRoom> held = connection.granted().orElse(Set.of());
            comparedRooms += held.size();
            PeerConnection.Effect effect = connection.compare(access, nanoTime.getAsLong());
            if (connection.isLocal() && effect == PeerConnection.Effect.LOSS) {
                kick(connection, LOST_PERMISSIONS);
            } else if (connection.isLocal() && effect == PeerConnection.Effect.GAIN) {
                reloader.request(connection, held);
            } else if (connection.isLocal() && effect == PeerConnection.Effect.OBSOLETE) {
                reloader.requestLater(() -> registry.find(connection.id()).isPresent());
            } else if (effect == PeerConnection.Effect.LOSS) {
                kicks.after(REMOTE_GRACE.toMillis(), () -> kickRemote(connection));
            }
        }
    }

    /** Closes the connections of an endpoint to this node. */
    void closeLocal(Endpoint endpoint, String reason) {
        registry.of(endpoint).stream().filter(PeerConnection::isLocal).forEach(connection -> kick(connection, reason));
    }

    private void kickRemote(PeerConnection connection) {
        if (registry.find(connection.id()).isPresent() && isEnforced.test(connection.serverName())) {
            kick(connection, LOST_PERMISSIONS);
        }
    }

    private void kick(PeerConnection connection, String reason) {
        var unused = servers.kick(connection.id()).whenComplete((closed, failure) -> {
            if (failure == null) {
                registry.remove(connection.id());
                if (closed) {
                    log.info("closed a connection of {}, which {}", connection.endpoint(), reason);
                }
            } else if (registry.find(connection.id()).isPresent()) {
                log.debug("a connection of {} could not be closed: {}", connection.endpoint(), failure.toString());
                scheduleCheck(List.of(connection.endpoint()), false, RETRY);
            }
        });
    }

    @Override
    public void close() {
        worker.end();
        kicks.end();
    }
}
