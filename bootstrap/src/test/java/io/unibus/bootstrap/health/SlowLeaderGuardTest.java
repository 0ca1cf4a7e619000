package io.unibus.bootstrap.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.RouteLatencies;
import io.unibus.bootstrap.health.SlowLeaderGuard.Link;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SlowLeaderGuardTest {

    private Duration unconfirmed = Duration.ofSeconds(2);
    private Link link = Link.USUAL;
    private boolean leads;
    private int withdrawals;
    private long nanos;
    private Duration surveyTime = Duration.ZERO;
    private int stepDowns;
    private final SlowLeaderGuard guard = new SlowLeaderGuard(
            () -> unconfirmed,
            () -> true,
            this::survey,
            () -> leads,
            () -> ++stepDowns,
            () -> withdrawals++,
            () -> nanos);

    @Test
    void slowLeaderStepsDownAtTheSecondFindingAndThenRests() throws InterruptedException {
        assertThat(stepDownsAfter(1, Link.SLOW)).isZero();
        assertThat(stepDownsAfter(1, Link.SLOW)).isEqualTo(1);
        assertThat(stepDownsAfter(10, Link.SLOW)).isEqualTo(1);
        assertThat(stepDownsAfter(1, Link.SLOW)).isEqualTo(2);
    }

    @Test
    void singleFindingsChangeNothing() throws InterruptedException {
        assertThat(stepDownsAfter(1, Link.SLOW)).isZero();
        assertThat(stepDownsAfter(5, Link.USUAL)).isZero();
        assertThat(stepDownsAfter(1, Link.SLOW)).isZero();
    }

    @Test
    void distantLeaderStaysWhileItsWritesAreConfirmed() throws InterruptedException {
        unconfirmed = Duration.ofMillis(700);
        assertThat(stepDownsAfter(20, Link.SLOW)).isZero();
    }

    @Test
    void formerLeaderWithdrawsOnlyForThreeMinutes() throws InterruptedException {
        leads = true;
        assertThat(withdrawalsAfter(2, Link.JAMMED)).isZero();
        leads = false;
        assertThat(withdrawalsAfter(2, Link.USUAL)).isZero();
        assertThat(withdrawalsAfter(2, Link.SLOW)).isZero();
        assertThat(withdrawalsAfter(1, Link.JAMMED)).isEqualTo(1);
        assertThat(withdrawalsAfter(600, Link.JAMMED)).isEqualTo(4);
    }

    @Test
    void followerThatMayBeCatchingUpStays() throws InterruptedException {
        assertThat(withdrawalsAfter(60, Link.JAMMED)).isZero();
    }

    @Test
    void linkIsNotJammedIfTheOthersNeedThisServerForAQuorum() {
        RouteLatencies unanswered = new RouteLatencies(Map.of("a", Map.of("b", Duration.ZERO, "c", Duration.ZERO)));

        assertThat(SlowLeaderGuard.linkOf(unanswered, "a", 3)).isEqualTo(Link.JAMMED);
        assertThat(SlowLeaderGuard.linkOf(unanswered, "a", 5)).isEqualTo(Link.USUAL);
        assertThat(SlowLeaderGuard.linkOf(unanswered, "b", 3)).isEqualTo(Link.USUAL);
    }

    @Test
    void leaderWhoseOwnWritesSucceedWithdrawsIfAnotherAnswersLate() throws InterruptedException {
        unconfirmed = Duration.ofMillis(700);
        surveyTime = Duration.ofSeconds(1);
        leads = true;

        assertThat(withdrawalsAfter(4, Link.SLOW)).isEqualTo(1);
    }

    private Link survey() {
        nanos += surveyTime.toNanos();
        return link;
    }

    private int withdrawalsAfter(int checks, Link finding) throws InterruptedException {
        int unused = stepDownsAfter(checks, finding);
        return withdrawals;
    }

    private int stepDownsAfter(int checks, Link finding) throws InterruptedException {
        link = finding;
        for (int i = 0; i < checks; i++) {
            nanos += Duration.ofSeconds(1).toNanos();
            guard.check();
        }
        return stepDowns;
    }
}
