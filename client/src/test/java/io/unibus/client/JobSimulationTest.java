package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.SimulationSeeds;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Jobs keep their promises under the random faults of {@link JobScenario}.
 *
 * <p>{@link SimulationSeeds} says how to choose other seeds.
 */
final class JobSimulationTest {
    @Test
    void jobsKeepTheirPromises() {
        Map<String, Integer> outcomes = new TreeMap<>();
        SimulationSeeds.of(10).playEach(seed -> {
            JobScenario scenario = new JobScenario(seed);
            scenario.assertPromises();
            scenario.jobs()
                    .forEach(job -> outcomes.merge(
                            job.error().orElse("done") + " in attempt " + job.attempts(), 1, Integer::sum));
        });
        System.out.println("the outcomes of the jobs: " + outcomes);
    }

    @Test
    void aSeedRepeatsItsEvents() {
        JobScenario first = new JobScenario(1);
        JobScenario second = new JobScenario(1);

        assertThat(second.play()).isEqualTo(first.play());
        assertThat(second.trace()).hasSizeGreaterThan(20).isEqualTo(first.trace());
    }
}
