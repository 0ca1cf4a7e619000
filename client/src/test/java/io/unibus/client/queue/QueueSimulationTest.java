package io.unibus.client.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.protocol.SimulationSeeds;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A queue keeps its promises under the random faults of {@link QueueScenario}.
 *
 * <p>{@link SimulationSeeds} says how to choose other seeds.
 */
final class QueueSimulationTest {
    @Test
    void queueKeepsItsPromises() {
        SimulationSeeds seeds = SimulationSeeds.of(8, 35, 198, 238);
        Set<String> covered = new TreeSet<>();
        seeds.playEach(seed -> {
            QueueScenario scenario = new QueueScenario(seed);
            scenario.assertPromises();
            covered.addAll(scenario.covered());
        });
        if (seeds.areComplete()) {
            assertThat(covered)
                    .containsAll(recordsOf(QueueRecord.class).toList())
                    .contains("trim", "resize", "wrong clock");
        }
    }

    /**
     * Returns the records of a queue that is not upgraded. {@code FlowSimulationTest} covers those of flows, and the ledger's random tests
     * those of the second rules.
     */
    private static Stream<String> recordsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses())
                        .filter(kind -> !QueueRecord.OfFlows.class.isAssignableFrom(kind))
                        .filter(kind -> !QueueRecord.OfSecondRules.class.isAssignableFrom(kind))
                        .flatMap(QueueSimulationTest::recordsOf)
                : Stream.of(type.getSimpleName());
    }

    @Test
    void aSeedRepeatsItsEvents() {
        QueueScenario first = new QueueScenario(1);
        QueueScenario second = new QueueScenario(1);

        assertThat(second.play()).isEqualTo(first.play());
        assertThat(second.trace()).hasSizeGreaterThan(20).isEqualTo(first.trace());
    }
}
