package io.unibus.client.room;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.SimulationSeeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Real clients keep their promises under the random faults of {@link RandomScenario}, as {@code PromiseJudge} states
 * them.
 *
 * <p>{@link SimulationSeeds} says how to choose other seeds.
 *
 * <p>It runs three real clients on one thread, with a simulated node, network and clock. Each seed
 * chooses a room, messages and faults: pauses, cuts, lost and repeated frames and hints, failed
 * requests, rekeys, removals, expiry, restores, restarts and wrong clocks. {@code PromiseJudge} then compares what the
 * clients sent, got and were told with what was stored. {@code -Dunibus.seed=N} repeats one seed exactly, and prints
 * its events if it fails. Keep each fault that it finds as a scenario in {@code ClientPromisesTest}.
 */
final class ClientSimulationTest {
    @Test
    void clientsKeepTheirPromises() {
        SimulationSeeds.of(1000).playEach(seed -> new RandomScenario(seed).assertPromises());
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
