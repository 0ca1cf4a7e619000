package io.unibus.bootstrap.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.RouteLatencies;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SlowLeaderGuardTest {

    private Duration unconfirmed = Duration.ofSeconds(2);
    private boolean isSlow;
    private SlowLeaderGuard.Link slowness = SlowLeaderGuard.Link.SLOW;
    private long nanos;
    private Duration surveyTime = Duration.ZERO;
    private int stepDowns;
    private int dismissals;
    private final SlowLeaderGuard guard = new SlowLeaderGuard(
            () -> unconfirmed, () -> true, this::survey, isJammed -> ++stepDowns, () -> dismissals++, () -> nanos);

    @Test
    void slowLeaderStepsDownAtTheSecondFindingAndThenRests() throws InterruptedException {
        assertThat(stepDownsAfter(1, true)).isZero();
        assertThat(stepDownsAfter(1, true)).isEqualTo(1);
        assertThat(stepDownsAfter(9, true)).isEqualTo(1);
        assertThat(stepDownsAfter(1, true)).isEqualTo(2);
    }

    @Test
    void jammedLeaderStepsDownAtEachFinding() throws InterruptedException {
        slowness = SlowLeaderGuard.Link.JAMMED;
        assertThat(stepDownsAfter(2, true)).isEqualTo(2);
    }

    @Test
    void peersAreSentAwayIfTheCongestionOutlastsTheRest() throws InterruptedException {
        stepDownsAfter(11, true);
        assertThat(dismissals).isZero();
        stepDownsAfter(40, true);
        assertThat(dismissals).isOne();
    }

    @Test
    void singleFindingsChangeNothing() throws InterruptedException {
        assertThat(stepDownsAfter(1, true)).isZero();
        assertThat(stepDownsAfter(5, false)).isZero();
        assertThat(stepDownsAfter(1, true)).isZero();
    }

    @Test
    void distantLeaderStaysWhileItsWritesAreConfirmed() throws InterruptedException {
        unconfirmed = Duration.ofMillis(700);
        assertThat(stepDownsAfter(20, true)).isZero();
    }

    @Test
    void leaderWhoseOwnWritesSucceedStepsDownIfAnotherAnswersLate() throws InterruptedException {
        unconfirmed = Duration.ofMillis(700);
        surveyTime = Duration.ofSeconds(1);

        assertThat(stepDownsAfter(4, true)).isEqualTo(1);
    }

    @Test
    void linkIsNotJammedIfTheOthersNeedThisServerForAQuorum() {
        RouteLatencies unanswered = new RouteLatencies(Map.of("a", Map.of("b", Duration.ZERO, "c", Duration.ZERO)));

        assertThat(SlowLeaderGuard.linkOf(unanswered, "a", 3)).isEqualTo(SlowLeaderGuard.Link.JAMMED);
        assertThat(SlowLeaderGuard.linkOf(unanswered, "a", 5)).isEqualTo(SlowLeaderGuard.Link.USUAL);
    }

    private SlowLeaderGuard.Link survey() {
        nanos += surveyTime.toNanos();
        return isSlow ? slowness : SlowLeaderGuard.Link.USUAL;
    }

    private int stepDownsAfter(int checks, boolean finding) throws InterruptedException {
        isSlow = finding;
        for (int i = 0; i < checks; i++) {
            nanos += Duration.ofSeconds(1).toNanos();
            guard.check();
        }
        return stepDowns;
    }
}
