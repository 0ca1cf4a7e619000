package io.unibus.client.internal.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.internal.runtime.ManualRuntime;
import io.unibus.client.internal.runtime.RecordingListener;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.GrantRequest;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a session with many histories, against a server that grants a connection only the rooms that it has named. */
final class LinkGroupTest {
    private static final int PERMISSION_CHARACTERS = 500_000;

    private final ManualRuntime runtime = new ManualRuntime();
    private final ScriptedNodes nodes = new ScriptedNodes();
    private final BusSession session = new BusSession(
            nodes,
            new NodeFinder(Identity.generate(new SecureRandom()).endpoint(), nodes),
            runtime,
            new RecordingListener(),
            failure -> {
                throw new AssertionError(failure);
            });
    private final Map<RecordingLink, Set<RoomId>> granted = new HashMap<>();
    private final List<Listening> histories = new ArrayList<>();
    private int reloads;
    private int opened;
    private int idLength = 27;

    private static final class Listening implements GrantedSubject {
        private final String subject;
        private final Optional<RoomId> room;
        private boolean isGranted;
        private int interruptions;

        Listening(String subject) {
            this.subject = subject;
            this.room = roomOf(subject);
        }

        @Override
        public String subject() {
            return subject;
        }

        @Override
        public Optional<RoomId> room() {
            return room;
        }

        @Override
        public void arrived(BusMessage message) {}

        @Override
        public void granted(BusLink link) {
            isGranted = true;
        }

        @Override
        public void denied() {
            interruptions += isGranted ? 1 : 0;
            isGranted = false;
        }

        @Override
        public void disconnected() {
            denied();
        }
    }

    private static Optional<RoomId> roomOf(String subject) {
        return Stream.of(subject.split("\\.")).skip(1).findFirst().map(RoomId::new);
    }

    @BeforeEach
    void open() {
        nodes.onLogin = link -> {
            Set<RoomId> rooms = new HashSet<>(GrantRequest.roomsOfToken(GrantRequest.loginToken(link.named.remove(0)))
                    .orElseThrow());
            granted.put(link, rooms);
            link.permits = subject -> roomOf(subject).map(rooms::contains).orElse(true);
        };
        session.begin();
        session.subscribeFirst(new Listening("hints"));
        session.awaitStart();
    }

    /** Runs the session, and grants what it requests until it requests no more. */
    private void settle() {
        runtime.runReady();
        while (openLinks().stream().anyMatch(link -> !link.named.isEmpty())) {
            for (RecordingLink link : openLinks()) {
                Set<RoomId> rooms = Objects.requireNonNull(granted.get(link));
                link.named.stream()
                        .flatMap(List::stream)
                        .filter(room -> (rooms.size() + 1) * (4 * idLength + 28) <= PERMISSION_CHARACTERS)
                        .forEach(rooms::add);
                link.named.clear();
            }
            assertThat(++reloads).isLessThan(1_000);
            session.retryDenied();
            runtime.runReady();
        }
    }

    private List<RecordingLink> openLinks() {
        return nodes.links.stream().filter(RecordingLink::isOpen).toList();
    }

    private void openHistories(int count, Runnable afterEach) {
        for (int i = 0; i < count; i++) {
            Listening history = new Listening("_L." + idOf(opened++));
            histories.add(history);
            session.subscribe(history);
            afterEach.run();
        }
    }

    private String idOf(int room) {
        String number = Integer.toString(room);
        return "r".repeat(idLength - number.length()) + number;
    }

    /** Asserts that each history is granted, heard on one connection, and written on that one. */
    private void assertAllCarried() {
        List<RecordingLink> open = openLinks();
        for (Listening history : histories) {
            assertThat(history.isGranted).as(history.subject).isTrue();
            assertThat(session.link()
                            .orElseThrow()
                            .publish(BusSubjects.written(history.room.orElseThrow()), "", new byte[0]))
                    .isTrue();
            assertThat(open.stream()
                            .filter(link -> link.subscriptions.contains(history.subject))
                            .map(link -> link.published.size()))
                    .containsExactly(1);
            open.forEach(link -> link.published.clear());
        }
    }

    @Test
    void roomsThatComeSlowlyStayOnTheFirstConnection() {
        openHistories(30, () -> {
            settle();
            runtime.pass(Duration.ofSeconds(2));
        });

        assertAllCarried();
        assertThat(nodes.links).hasSize(1);
    }

    @Test
    void roomsThatComeQuicklyNeedFewReloadsAndInterruptNoOther() {
        openHistories(300, this::settle);

        assertAllCarried();
        assertThat(histories).allMatch(history -> history.interruptions == 0);
        assertThat(reloads).isLessThanOrEqualTo(LinkGroup.FEW_REQUESTS + 300 / HistoryLinks.MAX_NEWEST_ROOMS);
        assertThat(openLinks()).hasSize(3).startsWith(nodes.links.get(0));
    }

    @Test
    void roomsMoveOnlyOnceTheyAreGrantedThere() {
        openHistories(100, runtime::runReady);
        settle();
        openHistories(1, this::settle);

        assertAllCarried();
        assertThat(histories).allMatch(history -> history.interruptions == 0);
    }

    @Test
    void tenThousandRoomsReturnAfterTheLossOfOneConnection() {
        openHistories(10_000, () -> {});
        settle();
        List<RecordingLink> before = openLinks();

        nodes.link().close();
        settle();

        assertThat(openLinks()).hasSize(5).doesNotContainAnyElementsOf(before);
        assertThat(histories).allMatch(history -> history.interruptions == 1);
        assertAllCarried();
    }

    @Test
    void connectionGetsFewerRoomsWithLongIds() {
        idLength = 64;
        openHistories(2_000, () -> {});
        settle();

        assertAllCarried();
    }

    @Test
    void closedRoomsStillFillTheirConnection() {
        openHistories(2_000, () -> {});
        settle();
        List<Listening> closed = histories.subList(1, histories.size());
        closed.forEach(session::unsubscribe);
        closed.clear();
        settle();
        openHistories(2_000, () -> {});
        settle();

        assertAllCarried();
    }

    @Test
    void callsOfARoomStayOnTheFirstConnection() {
        openHistories(20, this::settle);
        Listening calls = new Listening("_R." + idOf(20) + ".all");

        session.subscribe(calls);
        openHistories(1, this::settle);

        assertThat(calls.isGranted).isTrue();
        assertThat(nodes.links.get(0).subscriptions).contains(calls.subject).doesNotContain("_L." + idOf(20));
    }

    @Test
    void loginThatMeetsAReloadIsRepeated() {
        nodes.loginFailures.add(new IOException("Authorization Violation"));

        openHistories(30, this::settle);

        assertThat(reloads).isEqualTo(LinkGroup.FEW_REQUESTS);
    }

    @Test
    void firstConnectionTakesTheRoomsWhileLoginsFail() {
        nodes.loginFailures.addAll(Collections.nCopies(100, new IOException("too many connections")));

        openHistories(30, this::settle);

        assertAllCarried();
        assertThat(nodes.logins).hasValueLessThan(5);
    }

    @Test
    void furtherConnectionsEndWithTheirRoomsAndWithTheSession() {
        openHistories(70, this::settle);
        histories.forEach(session::unsubscribe);
        settle();
        assertThat(openLinks()).containsExactly(nodes.links.get(0));

        openHistories(70, this::settle);
        session.close();
        assertThat(openLinks()).isEmpty();
    }
}
