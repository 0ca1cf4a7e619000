package io.unibus.embeddednats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.unibus.embeddednats.NatsServerException.Reason;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Suspends and restarts real servers on request. */
class SuspensionIT {
    private static final Duration AT_ONCE = Duration.ofMillis(500);
    private static final RestartPolicy SLOW = new RestartPolicy(
            Duration.ofHours(1), Duration.ofHours(1), 0, 3, Duration.ofSeconds(30), HangLimit.DURATION);

    private final Scenario scenario = new Scenario();

    @AfterEach
    void end() throws Exception {
        scenario.close();
    }

    @Test
    void aSuspendedServerIsGoneAtOnceAndComesBack() throws InterruptedException {
        List<String> reasons = new CopyOnWriteArrayList<>();
        NatsServer server =
                scenario.build(scenario.builder(scenario.config().build()).listener((state, reason) -> {
                    scenario.states.add(state);
                    reasons.add(reason);
                }));
        server.start(HangLimit.DURATION);
        HostPort address = server.clientAddress();
        assertThat(server.readyFor()).isPresent();

        assertThat(server.suspend("no quorum", HangLimit.DURATION)).isTrue();
        assertThat(server.state()).isEqualTo(ServerState.SUSPENDED);
        assertThat(server.pid()).isEmpty();
        assertThat(server.readyFor()).isEmpty();
        assertThat(server.isAnswering()).isFalse();
        assertThat(scenario.servers()).isEmpty();
        assertThat(server.suspend("again", Duration.ZERO)).isTrue();

        server.resume();
        server.awaitReady(HangLimit.DURATION);
        server.resume();
        assertThat(server.clientAddress()).isEqualTo(address);
        assertThat(server.restarts()).isOne();
        Scenario.await("the listener's last word", HangLimit.DURATION, () -> reasons.size() == 5);
        assertThat(scenario.states)
                .containsExactly(
                        ServerState.STARTING,
                        ServerState.READY,
                        ServerState.SUSPENDED,
                        ServerState.STARTING,
                        ServerState.READY);
        assertThat(reasons).containsExactly("", "", "no quorum", "no quorum", "");
    }

    @Test
    void theDirectoriesOfASuspendedServerStayLocked() {
        NatsServer server = suspended();
        NatsServer second = scenario.build(
                Scenario.builder(scenario.binary, scenario.config().build(), scenario.data));
        NatsServerException failure =
                catchThrowableOfType(NatsServerException.class, () -> second.start(HangLimit.DURATION));
        assertThat(failure.reason()).isEqualTo(Reason.DIRECTORY_IN_USE);
        assertThat(server.state()).isEqualTo(ServerState.SUSPENDED);
    }

    /** Suspends a child that SIGSTOP has paused, so that SIGTERM would have no effect. */
    @Test
    void aChildThatHangsIsGoneAtOnce() throws Exception {
        NatsServer server = scenario.started();
        Scenario.signal("STOP", server.pid().orElseThrow());
        suspendAtOnce(server);
        assertThat(scenario.servers()).isEmpty();
    }

    @Test
    void suspensionsAreNoFailures() {
        NatsServer server =
                scenario.build(scenario.builder(scenario.config().build()).restartPolicy(SLOW));
        server.start(HangLimit.DURATION);
        for (int time = 1; time <= SLOW.failuresInARow(); time++) {
            assertThat(server.suspend("time " + time, HangLimit.DURATION)).isTrue();
            server.resume();
            server.awaitReady(HangLimit.DURATION);
            assertThat(server.restarts()).isEqualTo(time);
        }
        assertThat(scenario.states).doesNotContain(ServerState.RESTARTING);
    }

    @Test
    void aSuspensionTakenBackAtOnceIsNoFailureEither() {
        NatsServer server =
                scenario.build(scenario.builder(scenario.config().build()).restartPolicy(SLOW));
        server.start(HangLimit.DURATION);
        for (int time = 0; time < SLOW.failuresInARow(); time++) {
            boolean ignored = server.suspend("for a moment", Duration.ZERO);
            server.resume();
            server.awaitReady(HangLimit.DURATION);
        }
        assertThat(scenario.states).doesNotContain(ServerState.RESTARTING);
    }

    @Test
    void aServerCanBeSuspendedWhileItStarts() throws Exception {
        NatsServer server = scenario.build(scenario.builder(scenario.config().build()));
        Thread starter = new Thread(() -> server.start(HangLimit.DURATION), "starter");
        starter.start();
        Scenario.await("a child", HangLimit.DURATION, () -> server.pid().isPresent());

        assertThat(server.suspend("no quorum", HangLimit.DURATION)).isTrue();
        assertThat(scenario.servers()).isEmpty();
        assertThat(starter.isAlive()).isTrue();
        server.resume();
        starter.join();
        assertThat(server.state()).isEqualTo(ServerState.READY);
    }

    @Test
    void aStartInSuspensionSaysWhyItIsOutOfTime() {
        NatsServer server = scenario.build(scenario.builder(scenario.config().build()));
        assertThat(server.suspend("not yet", HangLimit.DURATION)).isTrue();
        NatsServerException failure = catchThrowableOfType(NatsServerException.class, () -> server.start(AT_ONCE));
        assertThat(failure.reason()).isEqualTo(Reason.TIMED_OUT);
        assertThat(failure).hasMessageContaining("it is suspended: not yet");
        assertThat(server.restarts()).isZero();
        assertThat(scenario.states).containsExactly(ServerState.STARTING, ServerState.SUSPENDED, ServerState.STOPPED);
    }

    @Test
    void aRestartThatIsWaitedForBecomesASuspension() throws Exception {
        NatsServer server = crashed();
        assertThat(server.suspend("no quorum", HangLimit.DURATION)).isTrue();
        assertThat(server.state()).isEqualTo(ServerState.SUSPENDED);
        server.resume();
        server.awaitReady(HangLimit.DURATION);
        assertThat(server.restarts()).isOne();
    }

    /** Suspends a server whose child is crashing. The supervisor may notice either first. */
    @Test
    void aChildThatCrashesMeanwhileIsNotRestarted() throws Exception {
        NatsServer server = scenario.started();
        Scenario.signal("KILL", server.pid().orElseThrow());
        assertThat(server.suspend("no quorum", HangLimit.DURATION)).isTrue();
        assertThat(server.state()).isEqualTo(ServerState.SUSPENDED);
        assertThat(scenario.servers()).isEmpty();
    }

    @Test
    void aSuspendedServerCanBeStopped() {
        NatsServer server = suspended();
        server.stop();
        assertThat(server.state()).isEqualTo(ServerState.STOPPED);
        assertThat(server.suspend("late", Duration.ZERO)).isTrue();
        server.resume();
        assertThat(server.state()).isEqualTo(ServerState.STOPPED);
        NatsServer second = scenario.started();
        assertThat(second.state()).isEqualTo(ServerState.READY);
    }

    @Test
    void aSuspendedServerEndsWhenAStopIsExpected() throws Exception {
        NatsServer server = suspended();
        server.expectStop();
        Scenario.await("the end", HangLimit.DURATION, () -> server.state() == ServerState.STOPPED);
        assertThat(server.restarts()).isZero();
    }

    @Test
    void aSuspensionInAnExpectedStopEndsTheServer() throws Exception {
        NatsServer server = scenario.started();
        server.expectStop();
        assertThat(server.suspend("no quorum", HangLimit.DURATION)).isTrue();
        assertThat(scenario.servers()).isEmpty();
        server.resume();
        Scenario.await("the end", HangLimit.DURATION, () -> scenario.states.contains(ServerState.STOPPED));
        assertThat(scenario.states)
                .containsExactly(ServerState.STARTING, ServerState.READY, ServerState.STOPPING, ServerState.STOPPED);
    }

    @Test
    void aRestartEndsTheChildWithTimeToFinishAndStartsAnother() throws Exception {
        NatsServer server =
                scenario.build(scenario.builder(scenario.config().build()).restartPolicy(SLOW));
        server.start(HangLimit.DURATION);
        for (int time = 1; time <= SLOW.failuresInARow(); time++) {
            long before = server.pid().orElseThrow();
            server.restart("full disk");
            server.awaitReady(HangLimit.DURATION);
            assertThat(server.pid().orElseThrow()).isNotEqualTo(before);
            assertThat(server.restarts()).isEqualTo(time);
        }
        assertThat(scenario.states).containsOnly(ServerState.STARTING, ServerState.READY);
        assertThat(scenario.servers()).hasSize(1);
    }

    @Test
    void aRestartCutsTheWaitAfterAFailureShort() throws Exception {
        NatsServer server = crashed();
        server.restart("someone asks");
        server.awaitReady(HangLimit.DURATION);
        assertThat(server.restarts()).isOne();
    }

    @Test
    void aRestartChangesNothingInASuspension() {
        NatsServer server = suspended();
        server.restart("full disk");
        server.resume();
        server.awaitReady(HangLimit.DURATION);
        assertThat(server.restarts()).isOne();
    }

    @Test
    void aStopDuringARestartKeepsItsLimit() throws Exception {
        NatsServer server = scenario.started();
        Scenario.signal("STOP", server.pid().orElseThrow());
        server.restart("it hangs");
        Scenario.await("the restart", HangLimit.DURATION, () -> server.state() == ServerState.STARTING);
        long start = System.nanoTime();
        server.stop(Duration.ofMillis(1200));
        FullTier.requireWithin(
                "the stop during a restart", Duration.ofNanos(System.nanoTime() - start), Duration.ofSeconds(2));
        assertThat(server.state()).isEqualTo(ServerState.STOPPED);
        assertThat(server.restarts()).isZero();
    }

    @Test
    void aSuspensionDuringARestartDoesNotWaitForIt() throws Exception {
        NatsServer server = scenario.started();
        Scenario.signal("STOP", server.pid().orElseThrow());
        server.restart("it hangs");
        Scenario.await("the restart", HangLimit.DURATION, () -> server.state() == ServerState.STARTING);
        suspendAtOnce(server);
        assertThat(server.state()).isEqualTo(ServerState.SUSPENDED);
        assertThat(scenario.servers()).isEmpty();
    }

    @Test
    void aServerInAClusterHandsOverBeforeARestartAndNotBeforeASuspension() throws Exception {
        HostPort address = Scenario.freeAddress();
        ClusterConfig cluster = new ClusterConfig("test", address, List.of(address), Optional.empty());
        NatsServer server = scenario.build(
                scenario.builder(scenario.config().cluster(cluster).build()));
        server.start(HangLimit.DURATION);
        var log = scenario.capture();

        server.restart("full disk");
        server.awaitReady(HangLimit.DURATION);
        assertThat(List.copyOf(log.list)).anyMatch(event -> event.getMessage().contains("lame duck"));
        log.list.clear();
        assertThat(server.suspend("no quorum", HangLimit.DURATION)).isTrue();
        assertThat(List.copyOf(log.list)).noneMatch(event -> event.getMessage().contains("lame duck"));
    }

    private static void suspendAtOnce(NatsServer server) {
        long start = System.nanoTime();
        assertThat(server.suspend("no quorum", HangLimit.DURATION)).isTrue();
        FullTier.requireWithin("the suspension", Duration.ofNanos(System.nanoTime() - start), AT_ONCE);
    }

    private NatsServer suspended() {
        NatsServer server = scenario.started();
        assertThat(server.suspend("no quorum", HangLimit.DURATION)).isTrue();
        return server;
    }

    /** Returns a server whose child was killed, and that waits an hour before it starts another. */
    private NatsServer crashed() throws Exception {
        NatsServer server =
                scenario.build(scenario.builder(scenario.config().build()).restartPolicy(SLOW));
        server.start(HangLimit.DURATION);
        Scenario.signal("KILL", server.pid().orElseThrow());
        Scenario.await("the failure", HangLimit.DURATION, () -> server.state() == ServerState.RESTARTING);
        return server;
    }
}
