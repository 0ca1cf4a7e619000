package io.unibus.client.internal.chain;

import io.unibus.client.ClientException;
import io.unibus.client.ClientListener;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.SerialTask;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.chain.ChainState;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Follows the members of one encrypted room: reports who joins, goes or is revoked, and for an owner replaces the key when
 * somebody has it who must not. The owner's messages wait for that rekey, unless the node refuses it for good. It asks the nodes
 * nothing while the room does not change. Thread-safe.
 */
public final class MemberKeeper {
    /**
     * The time after which a room is rekeyed that was waiting for it when it was opened, unless the program takes part earlier. So a
     * program that only reads for a moment changes nothing.
     */
    private static final Duration START_DELAY = Duration.ofSeconds(15);

    /**
     * The parts that the keepers of all rooms share.
     *
     * @param rekeyer empty if the program rekeys by itself
     */
    public record Parts(
            Endpoint self,
            RoomChains chains,
            Optional<RoomRekeyer> rekeyer,
            ClientListener listener,
            ClientRuntime runtime) {}

    /** The room that a keeper works for. */
    public interface KeptRoom {
        /** Stops sealing until the chain is fetched. */
        void mayHaveNewKey();

        /** Fetches the chain in the background. */
        void refresh();

        /** Sends the messages that were held. */
        void resume();
    }

    /** All that makes a new look at the room necessary when it changes. */
    private record Version(long link, long listedRevoked) {}

    private final Parts parts;
    private final RoomEpochs epochs;
    private final KeptRoom room;
    private final MemberReports reports;
    private final SerialTask task;

    /** The number of revoked members in the node's last list of rooms. */
    private volatile long listedRevoked;

    /** The revoked members as the node last named them. Some may have been removed since. */
    private volatile Set<Endpoint> revoked;

    /** The version with which the task has last come to an end. */
    private volatile Version handled = new Version(0, 0);

    /** The version at the opening, as long as its rekey is put off. */
    private volatile Optional<Version> putOff;

    /**
     * @param revoked the members that were revoked when the room was opened
     * @param onFailure receives a failure that must end the room
     */
    public MemberKeeper(
            Parts parts, RoomEpochs epochs, Set<Endpoint> revoked, KeptRoom room, Consumer<Throwable> onFailure) {
        this.parts = parts;
        this.epochs = epochs;
        this.revoked = revoked;
        this.listedRevoked = revoked.size();
        this.room = room;
        this.reports = new MemberReports(epochs.sealingState(), parts.chains(), parts.listener());
        this.task = new SerialTask(parts.runtime(), ClientRuntime.Work.REQUESTS, this::look, onFailure);
        ChainState state = epochs.sealingState();
        this.putOff = Optional.of(new Version(state.head().number(), listedRevoked))
                .filter(first -> mayRekey(state) && isDue(state));
    }

    /** Begins to look after the room. */
    public void start() {
        if (putOff.isPresent()) {
            parts.runtime().schedule(START_DELAY, this::takePart);
        }
        check();
    }

    /** Puts no rekey off any longer, since the program subscribes or sends. */
    public void takePart() {
        putOff = Optional.empty();
        check();
    }

    /** Handles the room's entry in a node's list. Also tries again what a node has refused. */
    public void listed(MemberRoom listed) {
        ChainState state = epochs.sealingState();
        listedRevoked = listed.revokedMembers();
        if (!listed.epoch().equals(state.epoch())) {
            room.mayHaveNewKey();
        } else if (listed.lastLink() > 0 && listed.lastLink() != state.head().number()) {
            room.refresh();
        }
        if (areRevokedInDoubt(state) || (mayRekey(state) && isDue(state))) {
            task.request();
        } else {
            check();
        }
    }

    /** Looks at the room in the background if it has changed. */
    public void check() {
        if (!isHandled(epochs.sealingState())) {
            task.request();
        }
    }

    /** Returns whether messages must wait, because this client is about to replace the key. */
    public boolean holdsMessages() {
        ChainState state = epochs.sealingState();
        if (isHandled(state) || !mayRekey(state) || !(isDue(state) || areRevokedInDoubt(state))) {
            return false;
        }
        putOff = Optional.empty();
        task.request();
        return true;
    }

    private boolean isHandled(ChainState state) {
        return handled.equals(new Version(state.head().number(), listedRevoked));
    }

    private boolean mayRekey(ChainState state) {
        return parts.rekeyer().isPresent() && state.isOwner(parts.self());
    }

    private boolean isDue(ChainState state) {
        return state.rekeyRequired()
                || epochs.hasLostRemovals()
                || revoked.stream().flatMap(user -> state.member(user).stream()).anyMatch(member -> !member.isOwner());
    }

    /** Returns whether the list of rooms contradicts {@link #revoked}. In a large room it counts them only for owners. */
    private boolean areRevokedInDoubt(ChainState state) {
        long known =
                revoked.stream().filter(user -> state.member(user).isPresent()).count();
        return state.isOwner(parts.self()) ? listedRevoked != known : listedRevoked > known;
    }

    private void look() {
        if (epochs.isClosed()) {
            return;
        }
        ChainState state = epochs.sealingState();
        Version version = new Version(state.head().number(), listedRevoked);
        if (putOff.equals(Optional.of(version))) {
            return;
        }
        try {
            act(state);
        } catch (ClientException e) {
            if (ClientFailures.isTransient(e) || !ClientFailures.isOfCircumstances(e)) {
                throw e;
            }
            ClientFailures.logUnchecked(state.room(), e);
        }
        handled = version;
        room.resume();
    }

    private void act(ChainState state) {
        reports.linksUpTo(state);
        if (areRevokedInDoubt(state)) {
            revoked = parts.chains()
                    .confirm(state.room())
                    .map(ConfirmedChain::revoked)
                    .orElse(Set.of());
        }
        reports.revoked(state, revoked);
        if (isDue(state) && mayRekey(state)) {
            rekey(state);
        } else if (isDue(state)) {
            reports.rekeyDue(state);
        }
    }

    /** Leaves it to the room to apply the new link in order, so that the last messages of a member who has left are handled. */
    private void rekey(ChainState state) {
        try {
            parts.rekeyer().orElseThrow().rekeyIfDue(state.room());
        } catch (OutcomeUnknownException e) {
            room.mayHaveNewKey();
            throw new UnreachableException("the rekey of room " + state.room() + " got no answer", e);
        } catch (ClientException e) {
            if (ClientFailures.isOfCircumstances(e)) {
                ClientLog.debug("room {0} is not rekeyed yet: {1}", state.room(), e.getMessage());
                reports.rekeyDue(state);
            }
            throw e;
        }
        room.mayHaveNewKey();
    }
}
