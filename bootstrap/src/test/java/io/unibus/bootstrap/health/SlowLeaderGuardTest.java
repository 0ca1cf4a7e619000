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
    private int restarts;
    private int stepDowns;
    private final SlowLeaderGuard guard =
            new SlowLeaderGuard(() -> unconfirmed, () -> link, () -> leads, () -> ++stepDowns, reason -> restarts++);

    @Test
    void slowLeaderStepsDownAtTheSecondFindingAndThenRests() throws InterruptedException {
        assertThat(stepDownsAfter(1, Link.SLOW)).isZero();
        assertThat(stepDownsAfter(1, Link.SLOW)).isEqualTo(1);
        assertThat(stepDownsAfter(11, Link.SLOW)).isEqualTo(1);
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
    void jammedLeaderRestartsOnce() throws InterruptedException {
        leads = true;
        assertThat(restartsAfterJams(2)).isZero();
        leads = false;
        assertThat(restartsAfterJams(1)).isEqualTo(1);
        assertThat(restartsAfterJams(200)).isEqualTo(1);
    }

    @Test
    void jammedFollowerRestartsOnlyIfItHasJustSteppedDown() throws InterruptedException {
        assertThat(restartsAfterJams(20)).isZero();
        assertThat(stepDownsAfter(2, Link.SLOW)).isEqualTo(1);
        assertThat(restartsAfterJams(3)).isEqualTo(1);
    }

    @Test
    void linkIsNotJammedIfTheOthersNeedThisServerForAQuorum() {
        RouteLatencies unanswered = new RouteLatencies(Map.of("a", Map.of("b", Duration.ZERO, "c", Duration.ZERO)));

        assertThat(SlowLeaderGuard.linkOf(unanswered, "a", 3)).isEqualTo(Link.JAMMED);
        assertThat(SlowLeaderGuard.linkOf(unanswered, "a", 5)).isEqualTo(Link.USUAL);
        assertThat(SlowLeaderGuard.linkOf(unanswered, "b", 3)).isEqualTo(Link.USUAL);
    }

    private int restartsAfterJams(int checks) throws InterruptedException {
        int unused = stepDownsAfter(checks, Link.JAMMED);
        return restarts;
    }

    private int stepDownsAfter(int checks, Link finding) throws InterruptedException {
        link = finding;
        for (int i = 0; i < checks; i++) {
            guard.check();
        }
        return stepDowns;
    }
}
