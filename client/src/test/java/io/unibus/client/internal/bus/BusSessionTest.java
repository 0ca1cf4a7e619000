package io.unibus.client.internal.bus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.nats.client.AuthenticationException;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.RevokedException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ManualRuntime;
import io.unibus.client.internal.runtime.RecordingListener;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BusSessionTest {
    private static final Endpoint SELF = Identity.generate(new SecureRandom()).endpoint();
    private final IOException refused = new AuthenticationException("Authorization Violation");
    private final IOException noServer = new IOException("no server");

    private final ManualRuntime runtime = new ManualRuntime();
    private final ScriptedNodes nodes = new ScriptedNodes();
    private final RecordingListener listener = new RecordingListener();
    private final List<Throwable> ends = new ArrayList<>();
    private final BusSession session = new BusSession(nodes, new NodeFinder(SELF, nodes), runtime, listener, ends::add);
    private final RecordingSubject hints = new RecordingSubject("hints");
    private final RecordingSubject room = new RecordingSubject("room");

    private static final class RecordingSubject implements GrantedSubject {
        private final String name;
        private final List<String> events = new ArrayList<>();

        RecordingSubject(String name) {
            this.name = name;
        }

        @Override
        public String subject() {
            return name;
        }

        @Override
        public Optional<RoomId> room() {
            return name.equals("hints") ? Optional.empty() : Optional.of(new RoomId(name));
        }

        @Override
        public boolean publishesOn(String other) {
            return other.equals("to." + name);
        }

        @Override
        public void arrived(BusMessage message) {
            events.add("arrived");
        }

        @Override
        public void granted(BusLink link) {
            events.add("granted");
        }

        @Override
        public void denied() {
            events.add("denied");
        }

        @Override
        public void disconnected() {
            events.add("disconnected");
        }
    }

    private void assertUses(RecordingLink link) {
        assertThat(session.link().orElseThrow().publish("probe", "", new byte[0]))
                .isTrue();
        assertThat(link.published).hasSize(1);
    }

    private void openWithRoom() {
        open();
        session.subscribe(room);
        runtime.runReady();
    }

    /** Makes the nodes refuse each request after the first. */
    private void refuseOverHttp(int status, String code) {
        nodes.onNodes = () -> nodes.onNodes = () -> {
            throw new ProblemException(status, code, "Refused.");
        };
    }

    @Test
    void aStartOutlastsALateQuorumButNotALostOne() {
        nodes.onNodes = () -> {
            if (runtime.elapsed().toSeconds() < 6) {
                throw new ProblemException(503, "quorum-unconfirmed", "Late.");
            }
        };

        assertThatExceptionOfType(ProblemException.class).isThrownBy(this::open);
        open();

        assertUses(nodes.link());
    }

    @Test
    void aNodeWithoutAMajorityIsLeftOnlyForOneThatIsReady() {
        openWithRoom();

        nodes.isAnyReady = false;
        session.leaveNodeWithoutMajority();
        runtime.pass(Duration.ofMinutes(1));
        assertThat(nodes.links).singleElement().matches(RecordingLink::isOpen);

        nodes.isAnyReady = true;
        session.leaveNodeWithoutMajority();
        runtime.pass(Duration.ofMinutes(1));
        assertThat(nodes.links)
                .extracting(RecordingLink::server)
                .containsExactly(ScriptedNodes.FIRST, ScriptedNodes.SECOND);
        assertThat(nodes.links.get(0).isOpen()).isFalse();
        assertUses(nodes.link());
        assertThat(room.events).containsExactly("granted", "disconnected", "granted");
    }

    @Test
    void aMoveThatLeadsBackToTheSameNodeIsNotRepeatedAtEachHint() {
        openWithRoom();
        nodes.isOnlyFirstReached = true;

        for (int hint = 0; hint < 8; hint++) {
            session.leaveNodeWithoutMajority();
            runtime.pass(Duration.ofSeconds(5));
        }

        assertThat(nodes.links).hasSize(3);
        assertUses(nodes.link());
    }

    @Test
    void aNodeWithoutAMajorityIsKeptIfTheReadyOneCannotDecide() {
        refuseOverHttp(503, "quorum-unconfirmed");
        open();

        session.leaveNodeWithoutMajority();
        runtime.pass(Duration.ofMinutes(1));

        assertThat(nodes.links).singleElement().matches(RecordingLink::isOpen);
        assertThat(ends).isEmpty();
    }

    @Test
    void noBusIsTriedWhileTheNodesWaitForAnImport() {
        open();
        nodes.onNodes = () -> {
            throw new UnreachableException("waits", new ProblemException(403, "user-unknown", "Who is this?"));
        };
        nodes.loginFailures.add(refused);
        nodes.link().close();
        runtime.pass(Duration.ofMinutes(1));
        assertThat(nodes.links)
                .as("although an old host would admit the client")
                .hasSize(1);

        nodes.onNodes = () -> {};
        runtime.pass(Duration.ofSeconds(5));

        assertUses(nodes.links.get(1));
        assertThat(ends).isEmpty();
    }

    @Test
    void aLoginThatIsRefusedOnceIsNoRevocation() {
        nodes.loginFailures.add(refused);
        open();

        nodes.loginFailures.addAll(Collections.nCopies(20, refused));
        nodes.link().close();
        runtime.pass(Duration.ofMinutes(1));

        assertUses(nodes.links.get(1));
        assertThat(ends).isEmpty();
    }

    @Test
    void aBusThatRefusesEveryLoginEndsTheStartSoon() {
        nodes.loginFailures.addAll(Collections.nCopies(100, refused));

        assertThatExceptionOfType(RevokedException.class).isThrownBy(this::open);
        assertThat(runtime.elapsed()).isLessThan(Duration.ofSeconds(2));
    }

    @Test
    void aBusThatDoesNotAnswerEndsTheStartAfterFifteenSeconds() {
        nodes.loginFailures.addAll(Collections.nCopies(100, noServer));

        assertThatExceptionOfType(UnreachableException.class)
                .isThrownBy(this::open)
                .withMessageContainingAll(ScriptedNodes.FIRST, "no server");
        assertThat(runtime.elapsed()).hasSeconds(15);
    }

    @Test
    void aNodeThatRefusesTheIdentityEndsTheSession() {
        refuseOverHttp(403, "revoked");
        open();
        nodes.loginFailures.addAll(Collections.nCopies(100, refused));

        nodes.link().close();
        runtime.pass(Duration.ofMinutes(1));

        assertThat(ends).singleElement().isInstanceOf(RevokedException.class);
        assertThat(nodes.logins).hasValue(2);
    }

    @Test
    void aMigratedNodeEndsTheSession() {
        refuseOverHttp(503, "store-migrated");
        open();
        nodes.loginFailures.addAll(Collections.nCopies(100, refused));

        nodes.link().close();
        runtime.pass(Duration.ofMinutes(1));

        assertThat(ends).singleElement().matches(ClientFailures::isMigration);
        assertThat(nodes.logins).hasValue(2);
    }

    @Test
    void aRefusedSignatureIsNoRevocation() {
        refuseOverHttp(401, "signature-expired");
        open();
        nodes.loginFailures.add(refused);

        nodes.link().close();
        runtime.pass(Duration.ofSeconds(1));

        assertThat(ends).isEmpty();
        assertThat(session.link()).isPresent();
    }

    @Test
    void aLostLinkIsReplacedAtAnotherNodeWithAllSubscriptions() {
        openWithRoom();

        nodes.link().close();
        runtime.runReady();
        nodes.link().deliver("room", "a");

        assertThat(listener.events)
                .containsExactly(
                        "connected " + ScriptedNodes.FIRST, "disconnected cut", "connected " + ScriptedNodes.SECOND);
        assertThat(room.events).containsExactly("granted", "disconnected", "granted", "arrived");
        assertThat(nodes.link().subscriptions).containsExactlyInAnyOrder("hints", "room");
    }

    @Test
    void aLinkThatEndsWithoutAnEventIsFoundByTheCheck() {
        open();
        nodes.link().endSilently();

        session.checkLink();
        runtime.runReady();

        assertUses(nodes.links.get(1));
    }

    @Test
    void aDeniedSubscriptionIsRepeatedUntilItIsGranted() {
        nodes.onLogin = link -> link.forbidden.add("room");
        openWithRoom();
        runtime.pass(Duration.ofSeconds(1));
        assertThat(room.events).containsOnly("denied");

        nodes.link().forbidden.clear();
        runtime.pass(Duration.ofSeconds(1));
        assertThat(room.events).endsWith("granted").containsOnlyOnce("granted");
        assertThat(hints.events).containsExactly("granted");
    }

    private static List<RoomId> ids(String... names) {
        return Stream.of(names).map(RoomId::new).toList();
    }

    @Test
    void aLoginNamesSubscribedRoomsThenTheNewestExpectedOnesAndNoEndedOne() {
        session.expect(ids("old", "ended", "new"));
        RecordingSubject ended = new RecordingSubject("ended");
        openWithRoom();
        session.subscribe(ended);
        session.unsubscribe(ended);
        runtime.runReady();
        assertThat(nodes.link().named).containsExactly(ids("new", "ended", "old"));

        nodes.link().close();
        runtime.runReady();

        assertThat(nodes.link().named).containsExactly(ids("room", "new", "old"));
    }

    @Test
    void aDeniedRoomIsRequestedAtOnceAndSubscribedOnlyOnceMoreAfterTheAnswer() {
        session.expect(ids("expected"));
        nodes.onLogin = link -> link.forbidden.add("room");
        openWithRoom();
        assertThat(nodes.link().named).containsExactly(ids("expected"), ids("room", "expected"));

        nodes.link().forbidden.clear();
        session.retryDenied();
        runtime.runReady();
        assertThat(room.events).containsExactly("denied", "granted");

        session.retryDenied();
        runtime.pass(Duration.ofMinutes(1));
        assertThat(room.events).containsExactly("denied", "granted");
        assertThat(nodes.links).hasSize(1);
    }

    @Test
    void aRoomThatStaysDeniedIsReportedOnceAndStillAskedFor() {
        nodes.onLogin = link -> link.forbidden.add("room");
        openWithRoom();
        runtime.pass(RoomGrants.TIMEOUT.minusSeconds(1));
        assertThat(listener.events).doesNotContain("denied room");

        runtime.pass(Duration.ofMinutes(1));
        assertThat(listener.events).containsOnlyOnce("denied room");
        assertThat(nodes.link().named).hasSize(1 + room.events.size());

        nodes.link().forbidden.clear();
        runtime.pass(Duration.ofSeconds(10));
        assertThat(room.events).endsWith("granted");
    }

    @Test
    void aDeniedPublicationTakesTheGrantBackForAMoment() {
        openWithRoom();

        nodes.link().events().denied("to.room");
        nodes.link().events().denied("to.room");
        runtime.pass(Duration.ofSeconds(1));

        assertThat(room.events).containsExactly("granted", "denied", "granted");
    }

    @Test
    void aSlowServerIsAskedAgainBeforeAnythingIsGranted() {
        nodes.onLogin = link -> link.unansweredFlushes.set(2);

        open();

        assertThat(nodes.link().flushes).hasValue(3);
        assertThat(hints.events).containsExactly("granted");
    }

    @Test
    void theEndOfASubscriptionLeavesItsSuccessorAlone() {
        openWithRoom();
        RecordingSubject successor = new RecordingSubject("room");
        session.subscribe(successor);
        session.unsubscribe(room);
        runtime.runReady();
        nodes.link().deliver("room", "a");
        assertThat(successor.events).containsExactly("granted", "arrived");

        session.unsubscribe(successor);
        runtime.runReady();
        assertThat(nodes.link().subscriptions).containsExactly("hints");
    }

    @Test
    void aLinkThatComesAfterTheEndIsClosed() {
        open();
        nodes.onLogin = link -> session.close();

        nodes.link().close();
        runtime.pass(Duration.ofMinutes(1));

        assertThat(nodes.links).hasSize(2).noneMatch(RecordingLink::isOpen);
    }

    @Test
    void linksThatAreLostAtOnceAreTriedWithBackoffAndNotReported() {
        open();
        nodes.onLogin = link -> link.isLostAtFlush.set(true);

        nodes.link().close();
        runtime.pass(Duration.ofMinutes(1));

        assertThat(nodes.logins).hasValueBetween(20, 60);
        assertThat(listener.events).hasSize(2);
        assertThat(session.link()).isEmpty();
    }

    @Test
    void aFewRefusalsAtTheEndOfTheStartAreNoRevocation() {
        nodes.loginFailures.add(noServer);
        nodes.onNodes = () -> nodes.loginFailures.add(runtime.elapsed().toSeconds() < 10 ? noServer : refused);

        assertThatExceptionOfType(UnreachableException.class).isThrownBy(this::open);
    }

    @Test
    void theListenerHearsOfTheFirstLinkBeforeTheStartIsOver() {
        List<Boolean> wasOver = new ArrayList<>();
        listener.onEvent = () -> wasOver.add(session.link().isPresent());

        open();

        assertThat(wasOver).containsExactly(false);
    }

    private void open() {
        session.begin();
        session.subscribeFirst(hints);
        session.awaitStart();
    }
}
