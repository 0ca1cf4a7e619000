package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Jobs keep their promises under the random faults of {@link JobScenario}.
 *
 * <p>Long variant: {@code -Dunibus.job.seeds=10000} (jobs under simulated faults).
 */
final class JobSimulationTest {
    private static final long FIRST_SEED = Long.getLong("unibus.seed", 1);
    private static final int SEEDS =
            Integer.getInteger("unibus.job.seeds", System.getProperty("unibus.seed") == null ? 10 : 1);

    @Test
    @Tag("thorough")
    void jobsKeepTheirPromises() {
        List<String> failures = new ArrayList<>();
        Map<String, Integer> outcomes = new TreeMap<>();
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            JobScenario scenario = new JobScenario(seed);
            List<String> broken = play(scenario);
            scenario.jobs()
                    .forEach(job -> outcomes.merge(
                            job.error().orElse("done") + " in attempt " + job.attempts(), 1, Integer::sum));
            if (!broken.isEmpty()) {
                if (failures.isEmpty()) {
                    System.out.println("the events of seed " + seed + ":\n" + String.join("\n", scenario.trace()));
                }
                failures.add("-Dunibus.seed=" + seed + ": " + String.join("; ", broken));
            }
        }
        System.out.println("JobSimulationTest: " + SEEDS + " seeds, " + outcomes);
        assertThat(failures)
                .withFailMessage("%d of %d seeds fail:%n%s", failures.size(), SEEDS, String.join("\n", failures))
                .isEmpty();
    }

    private static List<String> play(JobScenario scenario) {
        try {
            return scenario.play();
        } catch (RuntimeException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return List.of("the program got " + cause + " at " + List.of(cause.getStackTrace()));
        }
    }

    @Test
    void aSeedRepeatsItsEvents() {
        JobScenario first = new JobScenario(1);
        JobScenario second = new JobScenario(1);

        assertThat(second.play()).isEqualTo(first.play());
        assertThat(second.trace()).hasSizeGreaterThan(20).isEqualTo(first.trace());
    }
}
