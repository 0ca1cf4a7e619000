package io.unibus.embeddednats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.unibus.embeddednats.NatsServerException.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests requests to suspend or restart a server, without a process. */
class ServerLifecycleTest {
    private static final Duration NONE = Duration.ZERO;

    private long now = Long.MAX_VALUE - 5; // nano clocks may overflow
    private final List<Long> killed = new ArrayList<>();
    private final ServerLifecycle lifecycle = new ServerLifecycle((state, reason) -> {}, () -> now);

    @Test
    void aSuspensionKillsThePresentChildAtOnce() {
        launch(7);
        lifecycle.suspend("no quorum");
        assertThat(killed).containsExactly(7L);
        assertThat(lifecycle.endRequested()).isTrue();
        assertThat(lifecycle.stopExpected()).isFalse();
    }

    @Test
    void aSuspensionIsCompleteWhenTheChildHasEndedAndTheStateIsSuspended() throws Exception {
        launch(7);
        lifecycle.suspend("no quorum");
        assertThat(lifecycle.awaitNoChild(NONE)).isFalse();
        lifecycle.childEnded();
        assertThat(lifecycle.awaitNoChild(NONE)).isFalse();
        lifecycle.transitionTo(ServerState.SUSPENDED, "no quorum");
        assertThat(lifecycle.awaitNoChild(NONE)).isTrue();
    }

    @Test
    void withoutAChildASuspensionIsCompleteBeforeTheStartAndAfterTheStop() throws Exception {
        lifecycle.suspend("too early");
        assertThat(lifecycle.awaitNoChild(NONE)).isTrue();
        lifecycle.transitionTo(ServerState.STARTING, "");
        assertThat(lifecycle.awaitNoChild(NONE)).isFalse();
        lifecycle.stopped();
        assertThat(lifecycle.awaitNoChild(NONE)).isTrue();
    }

    @Test
    void awaitNoChildIsFalseAfterAResume() throws Exception {
        launch(7);
        lifecycle.suspend("no quorum");
        lifecycle.resume();
        assertThat(lifecycle.awaitNoChild(Duration.ofHours(1))).isFalse();
    }

    @Test
    void theFirstReasonOfASuspensionStays() {
        lifecycle.suspend("first");
        lifecycle.suspend("second");
        assertThat(lifecycle.suspension()).contains("first");
        lifecycle.resume();
        lifecycle.resume();
        assertThat(lifecycle.suspension()).isEmpty();
    }

    /** Keeps the request, so that the end of the killed child does not count as a failure. */
    @Test
    void aSuspensionThatIsWithdrawnAtOnceStaysPending() {
        launch(7);
        lifecycle.suspend("no quorum");
        lifecycle.resume();
        assertThat(lifecycle.endRequested()).isTrue();
        assertThat(lifecycle.takePendingRequest()).contains("no quorum");
        assertThat(lifecycle.takePendingRequest()).isEmpty();
    }

    @Test
    void aChildLaunchedDuringTheCallIsToEnd() {
        lifecycle.suspend("no quorum");
        launch(7);
        assertThat(killed).isEmpty();
        assertThat(lifecycle.endRequested()).isTrue();
    }

    @Test
    void aRestartIsIgnoredInASuspensionAndInAStop() {
        lifecycle.suspend("no quorum");
        Optional<String> ignored = lifecycle.takePendingRequest();
        lifecycle.requestRestart("full disk");
        assertThat(lifecycle.pendingRequest()).isEmpty();
        lifecycle.resume();
        lifecycle.expectStop();
        lifecycle.requestRestart("full disk");
        assertThat(lifecycle.pendingRequest()).isEmpty();
    }

    @Test
    void aSuspensionReplacesARestart() {
        launch(7);
        lifecycle.requestRestart("full disk");
        assertThat(killed).isEmpty();
        lifecycle.suspend("no quorum");
        assertThat(killed).containsExactly(7L);
        assertThat(lifecycle.takePendingRequest()).contains("no quorum");
    }

    @Test
    void awaitReadyWaitsWhileARequestIsPending() {
        launch(7);
        lifecycle.ready("NME", new HostPort("127.0.0.1", 4222), Optional.empty(), Optional.empty());
        lifecycle.requestRestart("full disk");
        assertThat(notReady().reason()).isEqualTo(Reason.TIMED_OUT);
        lifecycle.suspend("no quorum");
        assertThat(notReady()).hasMessageContaining("it is suspended: no quorum");
    }

    @Test
    void readyForBeginsWithReadyAndEndsWithTheChild() {
        launch(7);
        assertThat(lifecycle.readyFor()).isEmpty();
        lifecycle.ready("NME", new HostPort("127.0.0.1", 4222), Optional.empty(), Optional.empty());
        assertThat(lifecycle.readyFor()).contains(NONE);
        now += 10;
        assertThat(lifecycle.readyFor()).contains(Duration.ofNanos(10));
        lifecycle.childEnded();
        assertThat(lifecycle.readyFor()).isEmpty();
    }

    private NatsServerException notReady() {
        return catchThrowableOfType(NatsServerException.class, () -> lifecycle.awaitReady(NONE));
    }

    private void launch(long pid) {
        lifecycle.transitionTo(ServerState.STARTING, "");
        lifecycle.launched(pid, () -> killed.add(pid));
    }
}
