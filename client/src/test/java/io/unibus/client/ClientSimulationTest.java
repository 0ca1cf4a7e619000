package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Real clients keep their promises under the random faults of {@link RandomScenario}, as {@link PromiseJudge} states
 * them.
 *
 * <p>Long variant: {@code -Dunibus.simulation.seeds=100000} (more seeds).
 *
 * <p>It runs three real clients on one thread, with a simulated node, network and clock. Each of its 200 seeds (1,000
 * with {@code -Plong}) chooses a room, messages and faults: pauses, cuts, lost and repeated frames and hints, failed
 * requests, rekeys, removals, expiry, restores, restarts and wrong clocks. {@code PromiseJudge} then compares what the
 * clients sent, got and were told with what was stored. {@code -Dunibus.seed=N} repeats one seed exactly, and prints
 * its events if it fails. Keep each fault that it finds as a scenario in {@code ClientPromisesTest}.
 */
final class ClientSimulationTest {
    private static final long FIRST_SEED = Long.getLong("unibus.seed", 1);
    private static final int SEEDS =
            Integer.getInteger("unibus.simulation.seeds", System.getProperty("unibus.seed") == null ? 200 : 1);

    @Test
    @Tag("thorough")
    void clientsKeepTheirPromises() {
        List<String> failures = new ArrayList<>();
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            RandomScenario scenario = new RandomScenario(seed);
            List<String> broken = play(scenario);
            if (!broken.isEmpty()) {
                if (failures.isEmpty()) {
                    System.out.println("the events of seed " + seed + ":\n" + String.join("\n", scenario.trace()));
                }
                failures.add("-Dunibus.seed=" + seed + ": " + String.join("; ", broken));
            }
        }
        assertThat(failures)
                .withFailMessage(
                        "%d of %d seeds fail. Repeat one with `mvn test -pl client -am -Dtest=ClientSimulationTest"
                                + " -Dsurefire.failIfNoSpecifiedTests=false` and its option:%n%s",
                        failures.size(), SEEDS, String.join("\n", failures))
                .isEmpty();
    }

    private static List<String> play(RandomScenario scenario) {
        try {
            return scenario.play();
        } catch (RuntimeException e) {
            return List.of("the program got " + e + " at " + List.of(e.getStackTrace()));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void aSeedRepeatsItsEvents(long seed) {
        RandomScenario first = new RandomScenario(seed);
        RandomScenario second = new RandomScenario(seed);

        assertThat(second.play()).isEqualTo(first.play());
        assertThat(second.trace()).hasSizeGreaterThan(20).isEqualTo(first.trace());
    }
}
