package io.unibus.protocol.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.DamagedBytes;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.FuzzCases;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the text and the table of rights, and the rules of links that have one. */
final class RightsTest {
    private final TestPeer alice = new TestPeer("alice");
    private final TestPeer bob = new TestPeer("bob");
    private final TestPeer carol = new TestPeer("carol");
    private final TestChain chain =
            TestChain.create(alice, "rights").invite(alice, bob).invite(alice, carol, "send,call:a*");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"read|read", "all|call,send,serve", "serve:b , read,call:*,serve:b|call,serve:b"})
    void typedListsBecomeCanonical(String typed, String canonical) {
        assertThat(MemberRights.parse(typed)).hasToString(canonical);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "send,", "Send", "send:a", "call:", "call:*a", "call:a**", "call:a:b", "call send", "serve:ä"
            })
    void otherListsAreRefused(String typed) {
        assertThatThrownBy(() -> MemberRights.parse(typed)).isInstanceOf(MalformedException.class);
    }

    @Test
    void onlyATypedLimitedListOmitsRead() {
        MemberRights typed = MemberRights.parse("call:read");

        assertThat(typed.omitsRead()).isTrue();
        assertThat(typed).isEqualTo(MemberRights.parse(typed.fullText()));
        assertThat(Stream.of("read", "all", "send,call,serve", "call:a, read").map(MemberRights::parse))
                .noneMatch(MemberRights::omitsRead);
        RightsTable stored = RightsTable.decode(new RightsTable(typed, Map.of(bob.endpoint, typed)).encode());
        assertThat(List.of(stored.byDefault(), stored.of(bob.endpoint)))
                .containsOnly(typed)
                .noneMatch(MemberRights::omitsRead);
    }

    @Test
    void refusalNamesTheWrongWordUnlessItCouldBeASecret() {
        assertThatThrownBy(() -> MemberRights.parse("send, cal:db")).hasMessageContaining("'cal:db' is no right");
        assertThatThrownBy(() -> MemberRights.parse("SU" + "A".repeat(56))).hasMessageNotContaining("SUA");
    }

    @Test
    void grantOfAllIsSignedBeforeTheFirstLimit() {
        assertThat(TestChain.create(alice, "all")
                        .invite(alice, bob, "all")
                        .state()
                        .rights())
                .contains(RightsTable.UNLIMITED.with(bob.endpoint, MemberRights.ALL));
    }

    @Test
    void nameCoversOthersOnlyWithAStar() {
        MemberRights rights = MemberRights.parse("call:db,serve:tcp/*");

        assertThat(Stream.of("db", "db2", "d", "tcp/db").filter(rights::mayCall))
                .containsExactly("db");
        assertThat(Stream.of("db", "tcp", "tcp/db").filter(rights::mayServe)).containsExactly("tcp/db");
        assertThat(rights.commonWith(MemberRights.parse("call,send,serve:tcp/d*,serve:x")))
                .hasToString("call:db,serve:tcp/d*");
    }

    @Test
    void roomKeepsVersionOneUntilSomebodyIsLimited() {
        assertThat(chain.state(2).rights()).isEmpty();
        assertThat(chain.state(3).rightsOf(bob.endpoint)).isEqualTo(MemberRights.ALL);
        assertThat(chain.remove(carol, carol).state().rights()).contains(RightsTable.UNLIMITED);
    }

    @Test
    void timelineAgreesWithEachLinkWhereverItBegins() {
        allow(table -> new RightsTable(MemberRights.READ, table.entries()));
        allow(table -> table.with(bob.endpoint, MemberRights.parse("send")));
        chain.rekey(alice, carol).invite(alice, carol);
        allow(table -> new RightsTable(MemberRights.parse("call"), table.entries()));
        List<RoomLink> links = chain.links();

        for (int first = 0; first < links.size(); first++) {
            RightsTimeline timeline = new RightsTimeline();
            links.subList(first, links.size()).forEach(timeline::append);
            for (int i = first; i > 0; i--) {
                timeline.prepend(links.get(i - 1), links.get(i));
            }
            for (int link = 1; link <= links.size(); link++) {
                for (TestPeer peer : List.of(alice, bob, carol)) {
                    assertThat(timeline.of(peer.endpoint, link))
                            .isEqualTo(chain.state(link).rightsOf(peer.endpoint));
                }
            }
        }
    }

    private void allow(UnaryOperator<RightsTable> change) {
        ChainState state = chain.state();
        chain.append(
                alice,
                LinkDraft.follow(state, alice.endpoint)
                        .rekey(TestPeer.roomKey(state.room(), state.epoch().next()))
                        .rights(change)
                        .keys(TestPeer.sealedKeys(
                                state.epoch().next(), state.members().keySet())));
    }

    @Test
    void linkIsThatOfTheSpecification() throws IOException {
        String page = Files.readString(Path.of("../docs/internals/link-v2.md")).replaceAll("\\s", "");

        assertThat(page).contains(HexFormat.of().formatHex(chain.state().link().bytes()));
        assertThat(RoomLink.parse(chain.state().link().bytes()).content())
                .isEqualTo(chain.state().link().content());
    }

    @Test
    void leaverNeitherEditsNorBeginsATable() {
        assertRefused(chain.state(), leaving(chain.state()), bob, Optional.of(RightsTable.UNLIMITED));
        assertRefused(
                chain.state(),
                leaving(chain.state()),
                bob,
                chain.state()
                        .rights()
                        .map(table -> new RightsTable(MemberRights.parse("send"), table.entries())
                                .with(alice.endpoint, MemberRights.ALL)));
        assertRefused(chain.state(2), leaving(chain.state(2)), bob, Optional.of(RightsTable.UNLIMITED));
    }

    @Test
    void tableStaysAndFitsItsMembers() {
        EditedLink rekey = EditedLink.after(chain.state(), alice).epoch(2);

        assertRefused(chain.state(), rekey, alice, Optional.empty());
        assertRefused(chain.state(), rekey, alice, Optional.of(new RightsTable(MemberRights.READ, Map.of())));
        assertRefused(
                chain.state(),
                rekey,
                alice,
                Optional.of(RightsTable.UNLIMITED.with(new TestPeer("stranger").endpoint, MemberRights.READ)));
    }

    @Test
    void limitGivesAQueueVersionTwo() {
        TestChain queue = TestChain.create(
                alice, "queue", RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofDays(1), 8 << 20)));

        queue.invite(alice, bob, "call");

        assertThat(queue.state().rights()).isPresent();
    }

    @Test
    void fullTableIsRefusedWithAdvice() {
        Map<Endpoint, MemberRights> entries = IntStream.range(0, 512)
                .boxed()
                .collect(Collectors.toMap(
                        i -> Endpoint.ofPublicKey(TestPeer.bytes("key " + i)), i -> MemberRights.READ));

        assertThatThrownBy(new RightsTable(MemberRights.ALL, entries)::encode)
                .hasMessageContaining("about 500 members");
    }

    @Test
    void damagedTableIsMalformedOrCanonical() throws Exception {
        byte[] whole = chain.state()
                .rights()
                .orElseThrow()
                .with(bob.endpoint, MemberRights.READ)
                .with(alice.endpoint, MemberRights.READ)
                .encode();
        AtomicInteger read = new AtomicInteger();
        int cases = FuzzCases.run("unibus.fuzz.rights", 20_000, random -> {
            byte[] damaged = DamagedBytes.of(whole, random);
            try {
                assertThat(RightsTable.decode(damaged).encode()).isEqualTo(damaged);
                read.incrementAndGet();
            } catch (MalformedException e) {
                assertThat(e.getMessage()).hasSizeLessThan(300);
            }
        });
        assertThat(read.get()).isPositive().isLessThan(cases);
    }

    private EditedLink leaving(ChainState before) {
        return new EditedLink(TestChain.accepted(LinkDraft.follow(before, bob.endpoint)
                        .remove(bob.endpoint)
                        .sign(TestChain.BEGIN, bob))
                .link());
    }

    private static void assertRefused(
            ChainState before, EditedLink link, TestPeer author, Optional<RightsTable> rights) {
        link.rights = rights;
        assertThat(ChainRules.next(before, link.signedBy(author)))
                .isInstanceOfSatisfying(
                        LinkOutcome.Refused.class,
                        refused -> assertThat(refused.reason()).isEqualTo(LinkRefusal.RIGHTS_WRONG));
    }
}
