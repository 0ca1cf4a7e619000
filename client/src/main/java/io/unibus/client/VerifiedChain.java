package io.unibus.client;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainFingerprint;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.ChainRoomId;
import io.unibus.protocol.chain.ChainState;
import java.util.Set;

/** The part of a room's chain that this client has verified. Immutable and thread-safe. */
public final class VerifiedChain {
    private final ChainState state;
    private final Set<Endpoint> revoked;

    VerifiedChain(ChainState state) {
        this(state, Set.of());
    }

    VerifiedChain(ChainState state, Set<Endpoint> revoked) {
        this.state = state;
        this.revoked = revoked;
    }

    /** Returns the state after the last link: members with the names that their inviters signed, epoch and subject. */
    public ChainState state() {
        return state;
    }

    /** Returns the members that the node called revoked during {@link Rooms#verify}. Unlike the rest, nobody has signed this. */
    public Set<Endpoint> revoked() {
        return revoked;
    }

    public RoomId room() {
        return state.room();
    }

    /** Returns the number and hash of the last link. */
    public ChainHead head() {
        return state.head();
    }

    /**
     * Returns whether the room had members before it had a chain. Then only its first link says who they were, without
     * earlier signatures to confirm it.
     */
    public boolean isTrustedOnFirstUse() {
        return !ChainRoomId.hasForm(state.room());
    }

    /** Returns the digits that two members compare by voice. */
    public ChainFingerprint fingerprint() {
        return ChainFingerprint.of(state);
    }

    @Override
    public String toString() {
        return "VerifiedChain[" + state + "]";
    }
}
