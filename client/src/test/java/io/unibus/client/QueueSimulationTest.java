package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.queue.record.QueueRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A queue keeps its promises under the random faults of {@link QueueScenario}.
 *
 * <p>Long variant: {@code -Dunibus.queue.seeds=2000} (queues under simulated faults).
 */
@Tag("thorough")
final class QueueSimulationTest {
    private static final int USUAL_SEEDS = 8;
    private static final long FIRST_SEED = Long.getLong("unibus.seed", 1);
    private static final int SEEDS =
            Integer.getInteger("unibus.queue.seeds", System.getProperty("unibus.seed") == null ? USUAL_SEEDS : 1);

    @Test
    void queueKeepsItsPromises() {
        List<String> failures = new ArrayList<>();
        Set<String> covered = new TreeSet<>();
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            QueueScenario scenario = new QueueScenario(seed);
            List<String> broken = play(scenario);
            covered.addAll(scenario.covered());
            if (!broken.isEmpty()) {
                if (failures.isEmpty()) {
                    System.out.println("the events of seed " + seed + ":\n" + String.join("\n", scenario.trace()));
                }
                failures.add("-Dunibus.seed=" + seed + ": " + String.join("; ", broken));
            }
        }
        System.out.println("QueueSimulationTest: " + SEEDS + " seeds, " + covered);
        assertThat(failures)
                .withFailMessage("%d of %d seeds fail:%n%s", failures.size(), SEEDS, String.join("\n", failures))
                .isEmpty();
        if (SEEDS >= USUAL_SEEDS) {
            assertThat(covered)
                    .containsAll(recordsOf(QueueRecord.class).toList())
                    .contains("trim", "wrong clock");
        }
    }

    private static Stream<String> recordsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(QueueSimulationTest::recordsOf)
                : Stream.of(type.getSimpleName());
    }

    private static List<String> play(QueueScenario scenario) {
        try {
            return scenario.play();
        } catch (RuntimeException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return List.of("the program got " + cause + " at " + List.of(cause.getStackTrace()));
        }
    }

    @Test
    void aSeedRepeatsItsEvents() {
        QueueScenario first = new QueueScenario(1);
        QueueScenario second = new QueueScenario(1);

        assertThat(second.play()).isEqualTo(first.play());
        assertThat(second.trace()).hasSizeGreaterThan(20).isEqualTo(first.trace());
    }
}
