package io.unibus.bootstrap.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SlowLeaderGuardTest {

    private Duration unconfirmed = Duration.ofSeconds(2);
    private boolean isOutlier;
    private int stepDowns;
    private final SlowLeaderGuard guard = new SlowLeaderGuard(() -> unconfirmed, () -> isOutlier, () -> ++stepDowns);

    @Test
    void slowLeaderStepsDownAtTheSecondFindingAndThenRests() throws InterruptedException {
        assertThat(stepDownsAfter(1, true)).isZero();
        assertThat(stepDownsAfter(1, true)).isEqualTo(1);
        assertThat(stepDownsAfter(11, true)).isEqualTo(1);
        assertThat(stepDownsAfter(1, true)).isEqualTo(2);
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

    private int stepDownsAfter(int checks, boolean finding) throws InterruptedException {
        isOutlier = finding;
        for (int i = 0; i < checks; i++) {
            guard.check();
        }
        return stepDowns;
    }
}
