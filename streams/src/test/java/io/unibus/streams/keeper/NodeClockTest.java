package io.unibus.streams.keeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NodeClockTest {
    private static final Duration MONTH = Duration.ofDays(30);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private long nanos;
    private Duration error = Duration.ZERO;
    private NodeClock clock = newClock(false);

    @Test
    void wrongHourNeitherDeletesEarlyNorDatesBack() {
        error = MONTH;
        assertErrors(MONTH, Duration.ZERO);
        pass(HOUR);
        assertErrors(MONTH, Duration.ZERO);
        error = MONTH.negated();
        pass(HOUR);
        assertErrors(Duration.ZERO, MONTH.negated());
        error = Duration.ZERO;
        assertErrors(Duration.ZERO, Duration.ZERO);
    }

    @Test
    void jumpCountsOnlyAsFarAsItHasLasted() {
        error = HOUR;
        pass(HOUR);
        error = MONTH;
        pass(HOUR);
        assertErrors(MONTH, HOUR);
        pass(HOUR);
        assertErrors(MONTH, MONTH);
    }

    @Test
    void probationOfAClockThatIsAheadAtTheStartGoesOnAcrossRestarts() {
        error = MONTH;
        restart();
        pass(HOUR);
        restart();
        assertErrors(MONTH, Duration.ZERO);
        pass(NodeClock.PROBATION.minus(HOUR));
        assertErrors(MONTH, MONTH);
    }

    @Test
    void majorityOutvotesThisNodeForGood() {
        clock = newClock(true);
        assertThat(clock.isChecked()).isFalse();
        pass(MINUTE, Duration.ZERO, Duration.ZERO, Duration.ZERO);
        error = MONTH;
        pass(Duration.ofSeconds(4), Duration.ZERO, Duration.ZERO, Duration.ZERO); // the offsets lag
        assertErrors(MONTH, Duration.ZERO); // a right jump looks the same, and nothing may be born expired
        pass(HOUR.multipliedBy(2), Duration.ZERO, MONTH.negated(), MONTH.negated());
        assertErrors(Duration.ZERO, Duration.ZERO);
        pass(MINUTE, Duration.ZERO, MONTH.negated());
        assertErrors(Duration.ZERO, Duration.ZERO);
    }

    @Test
    void clusterFollowsAJumpOfMostClocksButNotOfOne() {
        clock = newClock(true);
        pass(MINUTE, Duration.ZERO, Duration.ZERO, MONTH);
        assertErrors(Duration.ZERO, Duration.ZERO);
        pass(MINUTE, Duration.ZERO, MONTH, MONTH);
        assertErrors(MONTH, Duration.ZERO);
    }

    private NodeClock newClock(boolean isInCluster) {
        return new NodeClock(() -> now().plus(error), () -> nanos, isInCluster);
    }

    private Instant now() {
        return Instant.parse("2026-11-21T00:00:00Z").plusNanos(nanos);
    }

    private void restart() {
        NodeClock.Memory memory = clock.memory();
        clock = newClock(false);
        clock.resume(memory);
    }

    private void pass(Duration time, Duration... offsets) {
        for (long second = 0; second < time.toSeconds(); second++) {
            nanos += Duration.ofSeconds(1).toNanos();
            clock.check(List.of(offsets));
        }
    }

    private void assertErrors(Duration ofDates, Duration ofDeletions) {
        assertThat(clock.instant()).isEqualTo(now().plus(ofDates));
        assertThat(clock.earliest()).isEqualTo(now().plus(ofDeletions));
    }
}
