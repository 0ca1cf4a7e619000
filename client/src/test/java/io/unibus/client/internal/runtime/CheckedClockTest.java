package io.unibus.client.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CheckedClockTest {
    private static final Instant NOW = Instant.parse("2026-11-21T00:00:00Z");

    private Instant host = NOW;

    @Test
    void errorPageOfAProxyWithoutADateConfirmsNoJump() {
        CheckedClock clock = new CheckedClock(() -> host, () -> 0);
        clock.answered(clock.hostError(), Optional.of(NOW));

        host = NOW.plus(Duration.ofDays(365));
        clock.answered(clock.hostError(), Optional.empty());

        assertThat(clock.instant()).isEqualTo(NOW);
        assertThat(clock.isSettled()).isFalse();
    }
}
