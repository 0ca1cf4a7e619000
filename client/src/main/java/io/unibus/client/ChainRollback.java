package io.unibus.client;

import io.unibus.client.internal.chain.RollbackRules;
import io.unibus.client.internal.chain.RoomChains;
import io.unibus.client.internal.state.LostRemovals;
import io.unibus.client.internal.state.PinnedChain;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.RoomLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A room's chain as a node shows it now, compared with the one that was verified before. Nothing is stored until
 * {@link #accept}.
 */
public final class ChainRollback {
    private final RoomChains chains;
    private final List<RoomLink> shown;
    private final PinnedChain chain;
    private final List<RoomLink> givenUp;
    private final LostRemovals lost;

    private ChainRollback(
            RoomChains chains, List<RoomLink> shown, PinnedChain chain, List<RoomLink> givenUp, LostRemovals lost) {
        this.chains = chains;
        this.shown = List.copyOf(shown);
        this.chain = chain;
        this.givenUp = List.copyOf(givenUp);
        this.lost = lost;
    }

    static ChainRollback read(RoomChains chains, RoomId room, Endpoint self) {
        List<RoomLink> shown = new ArrayList<>();
        PinnedChain chain = chains.readWhole(room, shown);
        List<RoomLink> givenUp = chains.storedLinks(room, 1).stream()
                .filter(link -> link.number() > shown.size()
                        || !shown.get((int) link.number() - 1).equals(link))
                .toList();
        LostRemovals earlier = chains.known(room).map(chains::lostRemovals).orElse(LostRemovals.NONE);
        LostRemovals lost = givenUp.isEmpty() ? earlier : withRemovalsOf(givenUp, earlier, self);
        return new ChainRollback(
                chains,
                shown,
                chain,
                givenUp,
                chain.state().isOwner(self) ? lost : new LostRemovals(lost.members(), lost.lastCommonLink()));
    }

    private static LostRemovals withRemovalsOf(List<RoomLink> givenUp, LostRemovals earlier, Endpoint self) {
        Set<Endpoint> removed = new TreeSet<>(RollbackRules.removedBy(givenUp));
        removed.addAll(earlier.members());
        removed.remove(self);
        return new LostRemovals(
                removed,
                givenUp.get(0).number() - 1,
                Stream.concat(earlier.limits().stream(), givenUp.get(givenUp.size() - 1).content().rights().stream())
                        .reduce(RollbackRules::narrowed));
    }

    /** Returns the chain as the node shows it. */
    public VerifiedChain chain() {
        return new VerifiedChain(chain.state());
    }

    /** Returns whether lost links had limited members, and this owner has not rekeyed since. */
    public boolean hasLostLimits() {
        return lost.limits().isPresent();
    }

    /** Returns the links that were verified before and would be lost; empty when there are none. */
    public List<RoomLink> givenUp() {
        return givenUp;
    }

    /**
     * Returns those whom this client saw removed and who can open the room's key again, because of this rollback or an earlier
     * one.
     */
    public Set<Endpoint> lostRemovals() {
        List<RoomLink> since = shown.stream()
                .filter(link -> link.number() > lost.lastCommonLink())
                .toList();
        return RollbackRules.notShutOut(lost.members(), chain, since);
    }

    /**
     * Stores the chain as the node shows it. While there are {@link #lostRemovals}, this identity sends nothing in the room:
     * receipts fail with {@link SealingException}. An owner calls {@link Rooms#rekey} next, which repeats these removals,
     * and takes away again the rights that the lost links had taken.
     */
    public void accept() {
        chains.saveLostRemovals(chain.room(), lost); // first, so that no crash leaves the chain without them
        chains.replace(shown, chain);
    }

    /** Stores the chain as the node shows it, and forgets the {@link #lostRemovals}: they can read what is sent from now on. */
    public void acceptKeepingMembers() {
        accept();
        chains.saveLostRemovals(chain.room(), new LostRemovals(Set.of(), lost.lastCommonLink(), lost.limits()));
    }
}
