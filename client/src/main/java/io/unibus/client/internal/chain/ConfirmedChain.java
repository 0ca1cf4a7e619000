package io.unibus.client.internal.chain;

import io.unibus.client.internal.state.PinnedChain;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Member;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A verified chain with whose members the node's list agrees.
 *
 * @param revoked the members that the node calls revoked, which nobody has signed
 */
public record ConfirmedChain(PinnedChain chain, Set<Endpoint> revoked) {
    static ConfirmedChain of(PinnedChain chain, List<Member> listed) {
        return new ConfirmedChain(
                chain,
                listed.stream()
                        .filter(Member::revoked)
                        .map(Member::endpoint)
                        .filter(endpoint -> chain.state().member(endpoint).isPresent())
                        .collect(Collectors.toUnmodifiableSet()));
    }
}
