package io.unibus.gateway.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.Identity;
import io.unibus.client.call.InstanceInfo;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.chain.RightsTable;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TrustedMembersTest {
    private final InstanceInfo bob = ofNewMember();
    private final InstanceInfo carol = ofNewMember();

    @Test
    void firstUseDecidesAlsoForLaterRuns(@TempDir Path state) {
        FirstWorkers memory = new FirstWorkers(state.resolve("db.txt"));
        TrustedMembers first = new TrustedMembers(List.of(), memory, () -> RightsTable.UNLIMITED, List.of("tcp/db"));
        assertThat(first.choose(List::of)).isFalse();
        assertThatIllegalStateException().isThrownBy(() -> first.request("db"));
        assertThat(first.choose(() -> List.of(bob))).isTrue();

        TrustedMembers later = new TrustedMembers(List.of(), memory, () -> RightsTable.UNLIMITED, List.of("tcp/db"));

        assertThat(later.choose(() -> List.of(carol))).isTrue();
        assertThat(later.request("db").workers()).containsExactly(bob.endpoint());
        assertThat(later.warnOfStrangers("db", List.of(bob))).isEmpty();
        assertThat(later.warnOfStrangers("db", List.of(carol)).orElseThrow())
                .contains(carol.endpoint().nkey(), "offered it first");
    }

    @Test
    void rivalsAreNeitherTrustedNorRemembered(@TempDir Path state) {
        FirstWorkers memory = new FirstWorkers(state.resolve("db.txt"));
        TrustedMembers members = new TrustedMembers(List.of(), memory, () -> RightsTable.UNLIMITED, List.of("tcp/db"));

        assertThatThrownBy(() -> members.choose(() -> List.of(bob, carol)))
                .hasFieldOrPropertyWithValue("code", "server-ambiguous")
                .hasMessageContainingAll(bob.endpoint().nkey(), carol.endpoint().nkey(), "--from");
        assertThat(memory.read()).isEmpty();

        memory.write(List.of(bob.endpoint(), carol.endpoint()));
        assertThatThrownBy(() -> members.choose(() -> List.of(bob)))
                .hasFieldOrPropertyWithValue("code", "server-ambiguous");
    }

    @Test
    void serversThatTheOwnersHaveChosenAreNoRivals(@TempDir Path state) {
        MemberRights serves = MemberRights.parse("serve:tcp/db");
        RightsTable rights =
                new RightsTable(MemberRights.READ, Map.of(bob.endpoint(), serves, carol.endpoint(), serves));
        TrustedMembers members = new TrustedMembers(
                List.of(), new FirstWorkers(state.resolve("db.txt")), () -> rights, List.of("tcp/db"));

        assertThat(members.choose(() -> List.of(bob, carol))).isTrue();
        assertThat(members.request("db").workers()).containsExactlyInAnyOrder(bob.endpoint(), carol.endpoint());
    }

    @Test
    void namedMemberWinsAndIsNotRemembered(@TempDir Path state) {
        FirstWorkers memory = new FirstWorkers(state.resolve("db.txt"));
        memory.write(List.of(bob.endpoint()));
        TrustedMembers named =
                new TrustedMembers(List.of(carol.endpoint()), memory, () -> RightsTable.UNLIMITED, List.of("tcp/db"));

        assertThat(named.choose(() -> List.of(bob))).isTrue();
        assertThat(named.request("db").workers()).containsExactly(carol.endpoint());
        assertThat(memory.read()).containsExactly(bob.endpoint());
    }

    @Test
    void firstServerGivesWayOnlyOnceItHasLostItsRight(@TempDir Path state) {
        MemberRights serves = MemberRights.parse("serve:tcp/db");
        RightsTable moved = new RightsTable(MemberRights.READ, Map.of(carol.endpoint(), serves));
        AtomicReference<RightsTable> rights = new AtomicReference<>(moved.with(bob.endpoint(), serves));
        TrustedMembers members = new TrustedMembers(
                List.of(), new FirstWorkers(state.resolve("db.txt")), rights::get, List.of("tcp/db"));
        assertThat(members.choose(() -> List.of(bob))).isTrue();
        assertThat(members.includes(carol)).isFalse();

        rights.set(moved);
        assertThat(members.includes(carol)).isTrue();
        assertThat(members.request("db").workers()).isEmpty();
    }

    private static InstanceInfo ofNewMember() {
        return new InstanceInfo(
                "1", Identity.generate(new SecureRandom()).endpoint(), Optional.empty(), List.of(), false);
    }
}
