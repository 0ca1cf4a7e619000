package io.unibus.client.internal.chain;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.LinkAction;
import io.unibus.protocol.chain.RoomLink;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The differences between the members of a chain and a node's list of them. A list in pages is no snapshot, so each
 * endpoint is compared by itself: the list is right about it if the chain says the same, or a later link does. Not
 * thread-safe.
 */
final class MemberComparison {
    private final Map<Endpoint, MemberRole> listed = new HashMap<>();
    private final Map<Endpoint, String> differences = new LinkedHashMap<>();

    MemberComparison(ChainState chain, List<Member> list) {
        for (Member member : list) {
            Endpoint endpoint = member.endpoint();
            Optional<MemberRole> signed = chain.member(endpoint).map(ChainMember::role);
            listed.put(endpoint, member.role());
            if (signed.isEmpty()) {
                differences.put(endpoint, " is a member, although no owner has added it.");
            } else if (signed.get() != member.role()) {
                differences.put(
                        endpoint, " has the role " + member.role() + ", but was added as " + signed.get() + ".");
            }
        }
        chain.members().keySet().stream()
                .filter(endpoint -> !listed.containsKey(endpoint))
                .forEach(endpoint -> differences.put(endpoint, " is not a member, although nobody has removed it."));
    }

    /** Drops the differences that verified links after the chain have made. */
    void explainBy(List<RoomLink> later) {
        for (RoomLink link : later) {
            for (LinkAction action : link.content().actions()) {
                MemberRole role = action instanceof LinkAction.Add add ? add.role() : null;
                if (role == listed.get(action.endpoint())) {
                    differences.remove(action.endpoint());
                }
            }
            link.content()
                    .promoted()
                    .filter(member -> listed.get(member) == MemberRole.OWNER)
                    .ifPresent(differences::remove);
        }
    }

    /** Returns a sentence about the first difference that no link explains. */
    Optional<String> difference() {
        return differences.entrySet().stream().findFirst().map(entry -> entry.getKey() + entry.getValue());
    }
}
