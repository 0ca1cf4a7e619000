package io.unibus.embeddednats;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.embeddednats.ReadinessProbe.Outcome;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the state that answered and unanswered queries lead to. */
class LivenessMonitorTest {
    private final ServerLifecycle lifecycle = new ServerLifecycle((state, reason) -> {}, () -> 0);
    private Outcome outcome = Outcome.READY;
    private final LivenessMonitor liveness =
            new LivenessMonitor(lifecycle, "NME", () -> new ReadinessProbe.Result(outcome, "as the test says"));

    @Test
    void aChildThatIsReadyAnswers() {
        assertThat(lifecycle.isAnswering()).isFalse();
        ready("NME");
        assertThat(lifecycle.isAnswering()).isTrue();
        lifecycle.childEnded();
        assertThat(lifecycle.isAnswering()).isFalse();
    }

    @Test
    void twoFailuresInARowAreNeeded() {
        ready("NME");
        check(Outcome.NOT_YET);
        check(Outcome.READY);
        check(Outcome.NOT_YET);
        assertThat(lifecycle.isAnswering()).isTrue();
        check(Outcome.NOT_YET);
        assertThat(lifecycle.isAnswering()).isFalse();
    }

    @Test
    void aLoginThatAReloadRefusesIsAnAnswer() {
        ready("NME");

        check(Outcome.LOGIN_REFUSED);
        check(Outcome.LOGIN_REFUSED);

        assertThat(lifecycle.isAnswering()).isTrue();
    }

    @Test
    void oneAnswerIsEnough() {
        ready("NME");
        check(Outcome.NOT_YET);
        check(Outcome.FOREIGN);
        check(Outcome.NOT_YET);
        check(Outcome.READY);
        assertThat(lifecycle.isAnswering()).isTrue();
        check(Outcome.NOT_YET);
        assertThat(lifecycle.isAnswering()).isTrue();
    }

    @Test
    void queriesOfAnEarlierChildSayNothing() {
        ready("NNEXT");
        check(Outcome.NOT_YET);
        check(Outcome.NOT_YET);
        assertThat(lifecycle.isAnswering()).isTrue();
    }

    @Test
    void nothingIsSaidAfterTheClose() {
        ready("NME");
        check(Outcome.NOT_YET);
        liveness.close();
        check(Outcome.NOT_YET);
        assertThat(lifecycle.isAnswering()).isTrue();
    }

    private void ready(String serverId) {
        lifecycle.ready(serverId, new HostPort("127.0.0.1", 4222), Optional.empty(), Optional.empty());
    }

    private void check(Outcome next) {
        outcome = next;
        liveness.check();
    }
}
