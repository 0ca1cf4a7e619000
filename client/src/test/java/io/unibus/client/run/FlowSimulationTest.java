package io.unibus.client.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.SimulationSeeds;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Children, signals and values keep their promises under the random faults of {@link FlowScenario}. */
final class FlowSimulationTest {
    @Test
    void flowsKeepTheirPromises() {
        SimulationSeeds seeds = SimulationSeeds.of(12, 269_718_292_391L);
        Set<String> covered = new TreeSet<>();
        seeds.playEach(seed -> {
            FlowScenario scenario = new FlowScenario(seed);
            scenario.assertPromises();
            covered.addAll(scenario.covered);
        });
        if (seeds.areComplete()) {
            assertThat(covered)
                    .contains("Spawn APPLIED", "Signal APPLIED", "Wait APPLIED", "Value APPLIED", "Value IGNORED")
                    .contains(
                            "Retry APPLIED",
                            "Cancel APPLIED",
                            "Submit FULL",
                            "space",
                            "not-allowed",
                            "timed out",
                            "kill",
                            "resize",
                            "trim");
        }
    }
}
