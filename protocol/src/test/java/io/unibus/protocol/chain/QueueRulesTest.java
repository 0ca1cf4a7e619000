package io.unibus.protocol.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the links of version 4, and the right {@code manage}. */
final class QueueRulesTest {
    private static final TestPeer ALICE = new TestPeer("alice");
    private static final TestPeer BOB = new TestPeer("bob");
    private static final TestPeer CAROL = new TestPeer("carol");
    private static final HistoryPolicy FIRST = new HistoryPolicy(Duration.ofDays(7), 8 << 20);
    private static final HistoryPolicy LARGER = new HistoryPolicy(Duration.ofDays(7), 16 << 20);

    private final TestChain queue = TestChain.create(ALICE, "queue", RoomPolicy.DEFAULT.withQueue(FIRST))
            .invite(ALICE, BOB, MemberRole.MEMBER);

    @Test
    void onlyAnUpgradeBeginsVersionFourAndAllLaterLinksKeepIt() {
        queue.rekeyWith(ALICE, LinkDraft::withFlows)
                .resize(ALICE, LARGER)
                .rekeyWith(ALICE, LinkDraft::withSecondRules)
                .invite(ALICE, CAROL, "call,manage:mail")
                .remove(BOB, BOB)
                .rekey(ALICE);

        assertThat(queue.links()).map(link -> link.content().version()).containsExactly(1, 1, 2, 3, 4, 4, 4, 4);
        assertThat(queue.links())
                .allSatisfy(link ->
                        assertThat(RoomLink.parse(link.bytes()).content()).isEqualTo(link.content()));
        assertThat(queue.state().link().content().isResized()).isTrue();
        assertThat(queue.state().rightsOf(CAROL.endpoint)).hasToString("call,manage:mail");
    }

    @Test
    void upgradeOfAPlainQueueLimitsNobodyAndALaterResizeIsMarked() {
        upgrade().resize(ALICE, LARGER);

        assertThat(queue.state(3).rights()).contains(RightsTable.UNLIMITED);
        assertThat(queue.links()).map(link -> link.content().isResized()).containsExactly(false, false, false, true);
        assertRefused(LinkRefusal.POLICY_CHANGED, ALICE, link -> link.isResized = false);
    }

    @Test
    void rulesNeverFall() {
        upgrade().rekey(ALICE);

        assertRefused(LinkRefusal.RULES_WRONG, ALICE, link -> link.rules = LinkContent.FIRST_RULES);
    }

    @Test
    void rulesRiseNeitherWithAnInvitationNorWithADeparture() {
        queue.rekeyWith(ALICE, LinkDraft::withFlows).invite(ALICE, CAROL);
        assertRefused(LinkRefusal.RULES_WRONG, ALICE, link -> link.rules = LinkContent.SECOND_RULES);

        queue.remove(BOB, BOB);
        assertRefused(LinkRefusal.RULES_WRONG, BOB, link -> link.rules = LinkContent.SECOND_RULES);
    }

    @Test
    void onlyAnOwnerUpgrades() {
        upgrade();

        assertRefused(LinkRefusal.AUTHOR_NOT_OWNER, BOB, link -> link.author(BOB));
    }

    @Test
    void nodeAcceptsLaterRulesThatAMemberRefuses() {
        EditedLink later = new EditedLink(upgrade().state().link());
        later.rules = 3;
        RoomLink link = RoomLink.parse(later.signedBy(ALICE).bytes());

        assertThat(ChainRules.next(queue.state(2), link)).isInstanceOf(LinkOutcome.Accepted.class);
        assertThatThrownBy(link::requireKnownRules).hasMessageContaining("use a newer unibus");
    }

    @Test
    void versionFourNeedsAQueueAndATable() {
        upgrade();

        assertMalformed("no table", link -> link.rights = Optional.empty());
        assertMalformed("from 1 to 255", link -> link.rules = 256);
        assertMalformed("not a queue", link -> {
            link.policy = RoomPolicy.DEFAULT.withHistory(FIRST);
            link.previousKey = Optional.empty();
        });
    }

    @Test
    void olderVersionsHoldNeitherManageNorAPromotion() {
        queue.rekeyWith(ALICE, LinkDraft::withFlows);

        assertMalformed("promotes", link -> link.promoted = Optional.of(BOB.endpoint));
        assertMalformed(
                "manage",
                link -> link.rights =
                        Optional.of(RightsTable.UNLIMITED.with(BOB.endpoint, MemberRights.parse("manage"))));
    }

    @Test
    void promotedMemberKeepsItsNameGainsAllRightsAndMaySign() {
        upgrade()
                .rekeyWith(ALICE, draft -> draft.rights(table -> table.with(BOB.endpoint, MemberRights.READ)))
                .rekeyWith(ALICE, draft -> draft.promote(BOB.endpoint))
                .remove(BOB, ALICE);

        assertThat(queue.state().members().values())
                .containsExactly(new ChainMember(BOB.endpoint, MemberRole.OWNER, Optional.of(MemberName.of("bob"))));
        assertThat(queue.state().rightsOf(BOB.endpoint)).isEqualTo(MemberRights.ALL);
    }

    @Test
    void promotionNeedsAnOwnerANewEpochAndAMemberWhoIsNoOwner() {
        upgrade().invite(ALICE, CAROL);
        assertRefused(LinkRefusal.PROMOTION_WRONG, ALICE, link -> link.promoted = Optional.of(BOB.endpoint));
        assertRefused(LinkRefusal.MEMBER_NOT_FOUND, ALICE, link -> link.promoted = Optional.of(CAROL.endpoint));

        queue.remove(CAROL, CAROL);
        assertRefused(LinkRefusal.PROMOTION_WRONG, CAROL, link -> link.promoted = Optional.of(BOB.endpoint));

        queue.rekeyWith(ALICE, draft -> draft.promote(BOB.endpoint));
        assertRefused(LinkRefusal.AUTHOR_NOT_OWNER, BOB, link -> link.author(BOB));
        assertRefused(LinkRefusal.PROMOTION_WRONG, ALICE, link -> link.promoted = Optional.of(ALICE.endpoint));
        assertRefused(LinkRefusal.MEMBERS_DIGEST_WRONG, ALICE, link -> link.promoted = Optional.empty());
    }

    @Test
    void linkIsThatOfTheSpecification() throws IOException {
        queue.rekeyWith(ALICE, draft -> draft.withSecondRules().promote(BOB.endpoint));
        String page = Files.readString(Path.of("../docs/internals/link-v4.md")).replaceAll("\\s", "");

        assertThat(page).contains(HexFormat.of().formatHex(queue.state().link().bytes()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "all,manage|call,send,serve",
                "manage:*,call|call,manage",
                "manage:ab,serve:a*,manage:b|manage:b,serve:a*",
                "manage,serve:a|manage,serve:a"
            })
    void manageThatServeIncludesIsLeftOut(String typed, String canonical) {
        assertThat(MemberRights.parse(typed)).hasToString(canonical);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "all|call,manage|call,manage",
                "serve:a|manage|manage:a",
                "serve:a*|manage:ab,manage:b|manage:ab",
                "serve:a*|serve:ab|serve:ab",
                "serve:a|serve:b|read",
                "manage|call,send|read"
            })
    void commonRightsKnowThatServeIncludesManage(String one, String other, String common) {
        MemberRights first = MemberRights.parse(one);
        MemberRights second = MemberRights.parse(other);

        assertThat(first.commonWith(second)).isEqualTo(second.commonWith(first)).hasToString(common);
        assertThat(first.includes(MemberRights.parse(common))).isTrue();
    }

    @Test
    void managerNeitherServesNorCalls() {
        MemberRights manager = MemberRights.parse("manage:mail*");

        assertThat(manager.mayManage("mail.eu")).isTrue();
        assertThat(manager.mayManage("index")).isFalse();
        assertThat(manager.mayServeAny() || manager.mayCall("mail")).isFalse();
        assertThat(manager.includes(MemberRights.parse("serve:mail"))).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"call|true", "call,manage:a|true", "call:a,serve:a|false", "call:a*,manage|false", "send|false"})
    void keysAreUnsharedWhereAMemberCallsWithoutManaging(String rights, boolean isUnshared) {
        assertThat(MemberRights.parse(rights).callsUnmanaged()).isEqualTo(isUnshared);
    }

    private TestChain upgrade() {
        return queue.rekeyWith(ALICE, LinkDraft::withSecondRules);
    }

    private EditedLink lastLink(Consumer<EditedLink> edit) {
        EditedLink link = new EditedLink(queue.state().link());
        edit.accept(link);
        return link;
    }

    private void assertMalformed(String problem, Consumer<EditedLink> edit) {
        assertThatThrownBy(lastLink(edit)::content)
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining(problem);
    }

    private void assertRefused(LinkRefusal reason, TestPeer signer, Consumer<EditedLink> edit) {
        assertThat(ChainRules.next(
                        queue.state(queue.length() - 1), lastLink(edit).signedBy(signer)))
                .isInstanceOfSatisfying(
                        LinkOutcome.Refused.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason));
    }
}
