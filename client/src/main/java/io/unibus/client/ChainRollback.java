package io.unibus.client;

import io.unibus.client.internal.chain.RoomChains;
import io.unibus.client.internal.state.PinnedChain;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.RoomLink;
import java.util.ArrayList;
import java.util.List;

/**
 * A room's chain as a node shows it now, compared with the one that was verified before. Nothing is stored until
 * {@link #accept}.
 */
public final class ChainRollback {
    private final RoomChains chains;
    private final List<RoomLink> shown;
    private final PinnedChain chain;
    private final List<RoomLink> givenUp;

    private ChainRollback(RoomChains chains, List<RoomLink> shown, PinnedChain chain, List<RoomLink> givenUp) {
        this.chains = chains;
        this.shown = List.copyOf(shown);
        this.chain = chain;
        this.givenUp = List.copyOf(givenUp);
    }

    static ChainRollback read(RoomChains chains, RoomId room) {
        List<RoomLink> shown = new ArrayList<>();
        PinnedChain chain = chains.readWhole(room, shown);
        List<RoomLink> givenUp = chains.storedLinks(room, 1).stream()
                .filter(link -> link.number() > shown.size()
                        || !shown.get((int) link.number() - 1).equals(link))
                .toList();
        return new ChainRollback(chains, shown, chain, givenUp);
    }

    /** Returns the chain as the node shows it. */
    public VerifiedChain chain() {
        return new VerifiedChain(chain.state());
    }

    /** Returns the links that were verified before and would be lost; empty when there are none. */
    public List<RoomLink> givenUp() {
        return givenUp;
    }

    /**
     * Stores the chain as the node shows it. An owner should rekey next, since members whose removal is lost are
     * members again.
     */
    public void accept() {
        chains.replace(shown, chain);
    }
}
