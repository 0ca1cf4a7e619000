package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Calls and presence keep their promises under the random faults of {@link CallScenario}.
 *
 * <p>Long variant: {@code -Dunibus.call.seeds=10000} (calls and presence under simulated faults).
 *
 * <p>Handlers block on {@code SimulatedThreads}, of which one runs at a time. Keep each fault that it finds as a
 * scenario in {@code CallPromisesTest}.
 */
final class CallSimulationTest {
    private static final long FIRST_SEED = Long.getLong("unibus.seed", 1);
    private static final int SEEDS =
            Integer.getInteger("unibus.call.seeds", System.getProperty("unibus.seed") == null ? 20 : 1);

    @Test
    @Tag("thorough")
    void callsKeepTheirPromises() {
        List<String> failures = new ArrayList<>();
        Map<String, Integer> outcomes = new TreeMap<>();
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            CallScenario scenario = new CallScenario(seed);
            List<String> broken = play(scenario);
            scenario.outcomes().forEach(outcome -> outcomes.merge(outcome, 1, Integer::sum));
            if (!broken.isEmpty()) {
                if (failures.isEmpty()) {
                    System.out.println("the events of seed " + seed + ":\n" + String.join("\n", scenario.trace()));
                }
                failures.add("-Dunibus.seed=" + seed + ": " + String.join("; ", broken));
            }
        }
        System.out.println("CallSimulationTest: " + SEEDS + " seeds, " + outcomes);
        assertThat(failures)
                .withFailMessage("%d of %d seeds fail:%n%s", failures.size(), SEEDS, String.join("\n", failures))
                .isEmpty();
    }

    private static List<String> play(CallScenario scenario) {
        try {
            return scenario.play();
        } catch (RuntimeException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return List.of("the program got " + cause + " at " + List.of(cause.getStackTrace()));
        }
    }

    @Test
    void aSeedRepeatsItsEvents() {
        CallScenario first = new CallScenario(1);
        CallScenario second = new CallScenario(1);

        assertThat(second.play()).isEqualTo(first.play());
        assertThat(second.trace()).hasSizeGreaterThan(20).isEqualTo(first.trace());
    }
}
