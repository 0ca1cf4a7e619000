package io.unibus.streams.history.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.SimulationSeeds;
import io.unibus.streams.history.SimulatedTime;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Plays a {@link TrimScenario} for each seed. */
final class QueueTrimSimulationTest {
    @Test
    void nothingNeededIsRemovedAndAllElseIsFreed() {
        SimulationSeeds.of(12).playEach(QueueTrimSimulationTest::play);
    }

    @Test
    void seedRepeatsItsRun() {
        List<String> trace = play(1);

        assertThat(play(1)).isEqualTo(trace);
    }

    private static List<String> play(long seed) {
        try (SimulatedTime time = new SimulatedTime(seed)) {
            new TrimScenario(time).play();
            return time.trace();
        }
    }
}
