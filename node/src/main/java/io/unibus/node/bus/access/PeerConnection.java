package io.unibus.node.bus.access;

import io.unibus.node.bus.login.AuthRequest;
import io.unibus.node.bus.system.ConnectionId;
import io.unibus.node.control.BusAccess;
import io.unibus.node.control.GrantedRoom;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A connection of a peer to any server of the cluster, and its permissions. Exists from the login on. Thread-safe. */
final class PeerConnection {
    private final ConnectionId id;
    private final String serverName;
    private final boolean local;
    private final Endpoint endpoint;
    /** The time of the login, in nanoseconds of this process's clock. */
    private final long enteredAtNanos;

    /** Present if it wants only the rooms that it names. */
    private final Optional<RoomSelection> selection;

    /** The rooms of its permissions; null while the login is being decided. */
    private @Nullable Set<GrantedRoom> granted;

    /** True after a loss, until it is closed. */
    private boolean closing;

    private boolean changedMeanwhile;
    private boolean established;
    private boolean missing;

    private PeerConnection(AuthRequest request, boolean local, Endpoint endpoint, long enteredAtNanos) {
        this.id = request.connection();
        this.serverName = request.serverName();
        this.local = local;
        this.endpoint = endpoint;
        this.enteredAtNanos = enteredAtNanos;
        this.selection = request.namedRooms().map(RoomSelection::new);
    }

    /** Creates a connection to this node's server. */
    static PeerConnection local(AuthRequest request, Endpoint endpoint, long enteredAtNanos) {
        return new PeerConnection(request, true, endpoint, enteredAtNanos);
    }

    /** Creates a connection to another node's server. */
    static PeerConnection remote(AuthRequest request, Endpoint endpoint, long enteredAtNanos) {
        return new PeerConnection(request, false, endpoint, enteredAtNanos);
    }

    /** The effects of a change of access on a connection. */
    enum Effect {
        NONE,
        /** The endpoint has permissions that the connection lacks. */
        GAIN,
        /** The connection has permissions for deleted rooms, which need not be taken from it at once. */
        OBSOLETE,
        /** The connection has permissions that the endpoint has lost. */
        LOSS
    }

    ConnectionId id() {
        return id;
    }

    String serverName() {
        return serverName;
    }

    boolean isLocal() {
        return local;
    }

    Endpoint endpoint() {
        return endpoint;
    }

    long enteredAtNanos() {
        return enteredAtNanos;
    }

    boolean namesRooms() {
        return selection.isPresent();
    }

    /** Notes rooms that it asks for, which the next {@link #compare} adds if its endpoint has them. */
    synchronized void request(Collection<RoomId> rooms) {
        selection.ifPresent(named -> named.request(rooms));
    }

    /** Returns the rooms that it holds or has asked for. */
    synchronized List<RoomId> wanted() {
        return Stream.concat(
                        granted().orElse(Set.of()).stream().map(GrantedRoom::roomId),
                        selection.stream().flatMap(RoomSelection::candidates))
                .toList();
    }

    private Set<GrantedRoom> select(BusAccess.Granted access, long nowNanos) {
        Set<GrantedRoom> held = granted().orElse(Set.of());
        return selection.map(named -> named.select(access, held, nowNanos)).orElseGet(access::rooms);
    }

    /** Returns the rooms of its permissions; empty while its login is being decided. */
    synchronized Optional<Set<GrantedRoom>> granted() {
        return Optional.ofNullable(granted);
    }

    /** Sets the rooms of its permissions at its login, and returns them. */
    synchronized Set<GrantedRoom> grant(BusAccess.Granted access, long nowNanos) {
        granted = select(access, nowNanos);
        return granted;
    }

    /** Returns whether the access of the endpoint has changed while the login was decided, and must be compared again. */
    synchronized boolean hasChangedMeanwhile() {
        return changedMeanwhile;
    }

    /**
     * Compares its permissions with the present access of its endpoint, and adds new ones. After a loss, it keeps only those
     * that remain: the server may ask for them again before it closes the connection. The permissions that another
     * node has granted are not known here; they are assumed to be what this node would grant at the first comparison.
     */
    synchronized Effect compare(BusAccess access, long nowNanos) {
        if (granted == null && local) {
            changedMeanwhile = true;
            return Effect.NONE;
        }
        Optional<Set<GrantedRoom>> now =
                access instanceof BusAccess.Granted rooms ? Optional.of(select(rooms, nowNanos)) : Optional.empty();
        if (granted == null) {
            granted = now.orElse(null);
            return established && now.isEmpty() ? Effect.LOSS : Effect.NONE;
        }
        Set<GrantedRoom> present = now.orElse(Set.of());
        Set<GrantedRoom> obsolete = access instanceof BusAccess.Granted rooms ? rooms.obsolete() : Set.of();
        if (closing
                || now.isEmpty()
                || !granted.stream().allMatch(room -> present.contains(room) || obsolete.contains(room))) {
            closing = true;
            granted = granted.stream().filter(present::contains).collect(Collectors.toUnmodifiableSet());
            return Effect.LOSS;
        }
        if (present.equals(granted)) {
            return Effect.NONE;
        }
        Effect effect = granted.containsAll(present) ? Effect.OBSOLETE : Effect.GAIN;
        granted = present;
        return effect;
    }

    /** Marks it as established: the server has admitted it. */
    synchronized void establish() {
        established = true;
        missing = false;
    }

    /**
     * Marks it as missing in the server's list of connections. Returns whether it was missing in the list before as
     * well.
     */
    synchronized boolean markMissing() {
        boolean before = missing;
        missing = true;
        return before;
    }

    synchronized boolean isEstablished() {
        return established;
    }
}
