package io.unibus.cluster;

import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Changes rooms of its own through one node, one change after the other, and remembers when each was acknowledged. The
 * longest time between two of them shows how long writes failed. Used by one thread, except for
 * {@link #acknowledgements}.
 */
public final class SteadyWriter implements Runnable {
    private static final int CHANGES_PER_ROOM = 60;

    private final int node;
    private final RoomWriter writer;
    private final Endpoint owner;
    private final Endpoint peer;
    private final Pace pace;
    private final BooleanSupplier goesOn;
    private final MomentSeries acknowledgements = new MomentSeries();
    private @Nullable RoomId room;
    private long epoch;
    private boolean peerIsMember;
    private int changes;

    /**
     * @param client a client that asks only that node, and repeats nothing
     * @param peer the endpoint that it invites and removes
     */
    SteadyWriter(int node, ClusterClient client, RoomWriter writer, Endpoint peer, Pace pace, BooleanSupplier goesOn) {
        this.node = node;
        this.writer = writer;
        this.owner = client.caller();
        this.peer = peer;
        this.pace = pace;
        this.goesOn = goesOn;
    }

    public int node() {
        return node;
    }

    /** Returns the times when changes were acknowledged, in order, on the clock of {@link System#nanoTime}. */
    public MomentSeries acknowledgements() {
        return acknowledgements;
    }

    @Override
    public void run() {
        while (goesOn.getAsBoolean()) {
            if (isAcknowledged()) {
                acknowledgements.add(System.nanoTime());
            }
            Await.pause(pace.pause());
        }
    }

    /**
     * Makes the next change, and returns whether it was acknowledged. After a change whose outcome is unknown, or that
     * was refused for good, it goes on in another room.
     */
    private boolean isAcknowledged() {
        try {
            boolean acknowledged = write();
            if (!acknowledged) {
                room = null;
            }
            return acknowledged;
        } catch (UnreachableException e) {
            return false;
        } catch (ProblemException e) {
            if (e.status() != 503) { // without a reason, as the judge will say
                room = null;
            }
            return false;
        }
    }

    private boolean write() {
        RoomId id = room;
        if (id == null || changes >= CHANGES_PER_ROOM) {
            return create();
        }
        boolean acknowledged = change(id);
        changes++;
        return acknowledged;
    }

    private boolean create() {
        RoomId id = writer.freshId();
        if (!writer.create(id, Optional.empty())) {
            return false;
        }
        room = id;
        epoch = 1;
        peerIsMember = false;
        changes = 0;
        return true;
    }

    /** Invites the peer, or removes it with a new key, in turns. */
    private boolean change(RoomId id) {
        if (peerIsMember) {
            if (!writer.rekey(id, epoch + 1, List.of(owner), List.of(peer))) {
                return false;
            }
            epoch++;
        } else if (!writer.invite(id, epoch, peer, MemberRole.MEMBER)) {
            return false;
        }
        peerIsMember = !peerIsMember;
        return true;
    }
}
