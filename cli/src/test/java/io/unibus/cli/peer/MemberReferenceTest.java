package io.unibus.cli.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.cli.program.FatalException;
import io.unibus.client.Identity;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.MemberName;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MemberReferenceTest {
    private final Endpoint bob = Identity.generate(new SecureRandom()).endpoint();
    private final Endpoint other = Identity.generate(new SecureRandom()).endpoint();

    @Test
    void memberIsFoundByItsSignedNameOrItsKey() {
        List<ChainMember> members = List.of(member(bob, "Bob"), member(other, "Carol"));
        assertThat(new MemberReference("Bob").in(() -> members)).isEqualTo(bob);
        assertThat(new MemberReference(other.nkey()).in(List::of)).isEqualTo(other);
        assertThatThrownBy(() -> new MemberReference("Dave").in(() -> members))
                .isInstanceOf(FatalException.class)
                .hasMessageContaining("no member of the room has the signed name Dave");
    }

    @Test
    void nameOfSeveralMembersIsRefused() {
        assertThatThrownBy(() -> new MemberReference("Bob").in(() -> List.of(member(bob, "Bob"), member(other, "Bob"))))
                .isInstanceOf(FatalException.class)
                .hasMessageContainingAll(bob.nkey(), other.nkey());
    }

    private static ChainMember member(Endpoint endpoint, String name) {
        return new ChainMember(endpoint, MemberRole.MEMBER, Optional.of(MemberName.of(name)));
    }
}
