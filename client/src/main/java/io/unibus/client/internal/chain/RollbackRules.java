package io.unibus.client.internal.chain;

import io.unibus.client.internal.state.PinnedChain;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.LinkAction;
import io.unibus.protocol.chain.RightsTable;
import io.unibus.protocol.chain.RoomLink;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides who can read a room again because links of its chain were lost. */
public final class RollbackRules {
    private RollbackRules() {}

    /** Returns those whom consecutive links remove and do not add again. */
    public static Set<Endpoint> removedBy(List<RoomLink> links) {
        Set<Endpoint> removed = new TreeSet<>();
        for (RoomLink link : links) {
            for (LinkAction action : link.content().actions()) {
                if (action instanceof LinkAction.Remove) {
                    removed.add(action.endpoint());
                } else {
                    removed.remove(action.endpoint());
                }
            }
        }
        return removed;
    }

    /**
     * Returns those of some former members whom no new key has shut out yet. It is not enough that one is no member: a lost
     * link may have given it the present key. One that an owner has shut out and then added again is an ordinary member.
     *
     * @param since the links of the chain after the last one that was not lost
     */
    public static Set<Endpoint> notShutOut(Set<Endpoint> removed, PinnedChain chain, List<RoomLink> since) {
        Set<Endpoint> readers = new TreeSet<>(removed);
        Set<Endpoint> members = new TreeSet<>(chain.state().members().keySet());
        for (int i = since.size() - 1; i >= 0; i--) {
            RoomLink link = since.get(i);
            if (link.number() <= chain.head().number()) { // another process may have stored later ones
                if (chain.beginsEpoch(link)) {
                    readers.retainAll(members);
                }
                undo(link, members);
            }
        }
        return readers;
    }

    /** Returns a table that gives nobody a right which one of two tables denies. */
    public static RightsTable narrowed(RightsTable table, RightsTable limits) {
        return new RightsTable(
                table.byDefault().commonWith(limits.byDefault()),
                Stream.of(table, limits)
                        .flatMap(one -> one.entries().keySet().stream())
                        .distinct()
                        .collect(Collectors.toMap(
                                member -> member, member -> table.of(member).commonWith(limits.of(member)))));
    }

    private static void undo(RoomLink link, Set<Endpoint> members) {
        List<LinkAction> actions = link.content().actions();
        for (int i = actions.size() - 1; i >= 0; i--) {
            if (actions.get(i) instanceof LinkAction.Remove removal) {
                members.add(removal.endpoint());
            } else {
                members.remove(actions.get(i).endpoint());
            }
        }
    }
}
