package io.unibus.node.bus.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReloadPacerTest {
    private final ReloadPacer pacer = new ReloadPacer();
    private long now = -1_000_000_000_000L;

    /** Reloads as early as allowed, and returns the delays in milliseconds. */
    private List<Long> delaysOf(int reloads, long millisEach) {
        return Stream.generate(() -> {
                    Duration delay = pacer.delay(now);
                    long begun = now + delay.toNanos();
                    now = begun + Duration.ofMillis(millisEach).toNanos();
                    pacer.reloaded(begun, now);
                    return delay.toMillis();
                })
                .limit(reloads)
                .toList();
    }

    @Test
    void aFewReloadsBeginAtOnceAndFurtherOnesLeaveTimeForLogins() {
        assertThat(delaysOf(7, 5)).containsExactly(0L, 0L, 0L, 0L, 0L, 100L, 100L);

        now += Duration.ofSeconds(1).toNanos();
        assertThat(delaysOf(2, 5)).containsOnly(0L);
    }

    @Test
    void slowReloadsTakeHalfOfTheTime() {
        assertThat(delaysOf(4, 2_000)).containsExactly(0L, 1_600L, 2_000L, 2_000L);
    }
}
