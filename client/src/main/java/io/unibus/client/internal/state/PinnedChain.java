package io.unibus.client.internal.state;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainDigest;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.RoomLink;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The part of a room's chain that this client has verified, with the link that began each epoch. Immutable and thread-safe. */
public final class PinnedChain {
    private final ChainState state;
    private final SortedMap<Epoch, EpochStart> epochs;

    private PinnedChain(ChainState state, SortedMap<Epoch, EpochStart> epochs) {
        this.state = state;
        this.epochs = epochs;
    }

    /**
     * The link that began an epoch.
     *
     * @param keyCommitment the commitment that the epoch's room key must match
     */
    public record EpochStart(ChainHead link, ChainDigest keyCommitment) {
        public static EpochStart of(RoomLink link) {
            return new EpochStart(link.place(), link.content().keyCommitment());
        }
    }

    /**
     * Returns a chain of verified links, beginning with the first.
     *
     * @param after the state after the last link
     */
    public static PinnedChain of(List<RoomLink> links, ChainState after) {
        return new PinnedChain(after, withStarts(new TreeMap<>(), links));
    }

    /**
     * Returns this chain extended by links that were verified to follow.
     *
     * @param after the state after the last link
     */
    public PinnedChain followedBy(List<RoomLink> links, ChainState after) {
        return new PinnedChain(after, withStarts(new TreeMap<>(epochs), links));
    }

    private static SortedMap<Epoch, EpochStart> withStarts(SortedMap<Epoch, EpochStart> epochs, List<RoomLink> links) {
        links.forEach(link -> epochs.putIfAbsent(link.content().epoch(), EpochStart.of(link)));
        return epochs;
    }

    /** Returns the state after the last link: members with the names that their inviters signed, epoch and subject. */
    public ChainState state() {
        return state;
    }

    public RoomId room() {
        return state.room();
    }

    /** Returns the number and hash of the last link. */
    public ChainHead head() {
        return state.head();
    }

    /**
     * Returns the link that began an epoch; empty for an unknown epoch, or one from before the chain of an adopted
     * room.
     */
    public Optional<EpochStart> epochStart(Epoch epoch) {
        return Optional.ofNullable(epochs.get(epoch));
    }

    /** Returns whether a link is the one that began an epoch of this chain. */
    public boolean beginsEpoch(RoomLink link) {
        return epochStart(link.content().epoch())
                .filter(start -> start.link().equals(link.place()))
                .isPresent();
    }

    /** Returns whether an epoch is older than the chain, which is possible only in an adopted room. */
    public boolean beganAfter(Epoch epoch) {
        return epoch.compareTo(epochs.firstKey()) < 0;
    }

    @Override
    public String toString() {
        return "PinnedChain[" + state + "]";
    }
}
