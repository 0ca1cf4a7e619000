package io.unibus.client.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.SimulationSeeds;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Calls and presence keep their promises under the random faults of {@link CallScenario}.
 *
 * <p>{@link SimulationSeeds} says how to choose other seeds.
 *
 * <p>Handlers block on {@code SimulatedThreads}, of which one runs at a time. Keep each fault that it finds as a
 * scenario in {@code CallPromisesTest}.
 */
final class CallSimulationTest {
    @Test
    void callsKeepTheirPromises() {
        Map<String, Integer> outcomes = new TreeMap<>();
        SimulationSeeds.of(20).playEach(seed -> {
            CallScenario scenario = new CallScenario(seed);
            scenario.assertPromises();
            scenario.outcomes().forEach(outcome -> outcomes.merge(outcome, 1, Integer::sum));
        });
        System.out.println("the outcomes of the calls: " + outcomes);
    }

    @Test
    void aSeedRepeatsItsEvents() {
        CallScenario first = new CallScenario(1);
        CallScenario second = new CallScenario(1);

        assertThat(second.play()).isEqualTo(first.play());
        assertThat(second.trace()).hasSizeGreaterThan(20).isEqualTo(first.trace());
    }
}
