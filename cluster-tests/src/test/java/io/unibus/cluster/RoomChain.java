package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainRules;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.LinkOutcome;
import io.unibus.protocol.chain.RoomLink;
import java.util.ArrayList;
import java.util.List;

/**
 * The chain of a room from its first link on. The rules allow each link after the one before. Immutable.
 *
 * @param links the links with the numbers 1, 2, 3, ...
 * @param state the state after the last of them
 */
public record RoomChain(List<RoomLink> links, ChainState state) {
    public RoomChain {
        links = List.copyOf(links);
    }

    /** Verifies links that somebody shows; fails at the first that breaks a rule. */
    public static RoomChain verified(RoomId id, List<RoomLink> links) {
        assertThat(links).as("links of %s", id).isNotEmpty();
        ChainState state = begun(links.get(0));
        assertThat(state.room()).as("the room of the links of %s", id).isEqualTo(id);
        for (RoomLink link : links.subList(1, links.size())) {
            state = followed(state, link);
        }
        return new RoomChain(links, state);
    }

    /** Returns the chain after one more link. */
    public RoomChain followedBy(RoomLink next) {
        List<RoomLink> more = new ArrayList<>(links);
        more.add(next);
        return new RoomChain(more, followed(state, next));
    }

    static ChainState begun(RoomLink first) {
        return accepted(first, ChainRules.create(first));
    }

    static ChainState followed(ChainState before, RoomLink next) {
        return accepted(next, ChainRules.next(before, next));
    }

    private static ChainState accepted(RoomLink link, LinkOutcome outcome) {
        if (outcome instanceof LinkOutcome.Accepted accepted) {
            return accepted.state();
        }
        throw new AssertionError("no link of a chain: " + link + ": " + outcome);
    }
}
