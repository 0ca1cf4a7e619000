package io.unibus.client.internal.chain;

import io.unibus.client.ClientListener;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.LinkAction;
import io.unibus.protocol.chain.LinkContent;
import io.unibus.protocol.chain.RoomLink;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tells the listener what happens to the members of one room, each event once. Used by one task at a time. */
final class MemberReports {
    private final RoomChains chains;
    private final ClientListener listener;
    private long lastLink;
    private Set<Endpoint> revoked = Set.of();
    private @Nullable Epoch dueEpoch;

    /** @param known the state after the last link that is no news */
    MemberReports(ChainState known, RoomChains chains, ClientListener listener) {
        this.chains = chains;
        this.listener = listener;
        this.lastLink = known.head().number();
    }

    /** Reports the joins and removals up to a state. */
    void linksUpTo(ChainState state) {
        if (state.head().number() > lastLink) {
            chains.storedLinks(state.room(), lastLink + 1).stream()
                    .filter(link -> link.number() <= state.head().number())
                    .map(RoomLink::content)
                    .forEach(this::report);
            lastLink = state.head().number();
        }
    }

    private void report(LinkContent link) {
        for (LinkAction action : link.actions()) {
            if (action instanceof LinkAction.Add add) {
                listener.onMemberJoined(link.room(), new ChainMember(add.endpoint(), add.role(), add.name()));
            } else {
                listener.onMemberRemoved(link.room(), action.endpoint(), link.author());
            }
        }
    }

    /** Reports those of the revoked members that are news. */
    void revoked(ChainState state, Set<Endpoint> members) {
        members.stream()
                .filter(member -> !revoked.contains(member))
                .sorted()
                .flatMap(member -> state.member(member).stream())
                .forEach(member -> listener.onMemberRevoked(state.room(), member));
        revoked = members;
    }

    /** Reports that a room waits for a rekey, once in each epoch. */
    void rekeyDue(ChainState state) {
        if (!state.epoch().equals(dueEpoch)) {
            dueEpoch = state.epoch();
            listener.onRekeyDue(state.room());
        }
    }
}
