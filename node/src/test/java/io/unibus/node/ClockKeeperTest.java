package io.unibus.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.streams.keeper.NodeClock;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClockKeeperTest {
    private static final Instant NOW = Instant.parse("2026-11-21T00:00:00Z");

    @Test
    void nodeThatStartsWithAWrongClockKnowsTheTimeOfItsLastRun(@TempDir Path directory) {
        assertThat(runAt(NOW, directory).earliest()).isEqualTo(NOW);
        assertThat(runAt(NOW.plus(Duration.ofDays(30)), directory).earliest()).isEqualTo(NOW);
        assertThat(runAt(Instant.EPOCH, directory).instant()).isEqualTo(NOW);
        assertThat(runAt(NOW.plusSeconds(60), directory).earliest()).isEqualTo(NOW.plusSeconds(60));
    }

    private static NodeClock runAt(Instant time, Path directory) {
        NodeClock clock = new NodeClock(InstantSource.fixed(time), () -> 0, false);
        try (ClockKeeper keeper = new ClockKeeper(clock, directory, List::of)) {
            keeper.start();
        }
        return clock;
    }
}
