package io.unibus.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;

/** Tests which seeds the simulations play, and how they report a failure. */
final class SimulationSeedsTest {
    @Test
    void propertiesReplaceTheFixedSeeds() {
        assertThat(played(Map.of())).containsExactly(1L, 2L, 35L);
        assertThat(played(Map.of("unibus.seed", "7"))).containsExactly(7L);
        assertThat(played(Map.of("unibus.seed", "7", "unibus.seeds", "2"))).containsExactly(7L, 8L);
        assertThat(played(Map.of("unibus.seeds", "3"))).containsExactly(1L, 2L, 3L);
    }

    @Test
    void mistakenPropertyDoesNotPass() {
        assertThatThrownBy(() -> played(Map.of("unibus.seeds", "0"))).hasMessageContaining("at least 1");
        assertThatThrownBy(() -> played(Map.of("unibus.seed", "x"))).isInstanceOf(NumberFormatException.class);
    }

    @Test
    void failureNamesEachSeedThatFailed() {
        SimulationSeeds seeds = new SimulationSeeds(new Properties(), 3);

        assertThatThrownBy(() -> seeds.playEach(seed -> assertThat(seed).isEven()))
                .hasMessageContainingAll("2 of 3 seeds fail", "-Dunibus.seed=1:", "-Dunibus.seed=3:");
    }

    private static List<Long> played(Map<String, String> options) {
        Properties properties = new Properties();
        options.forEach(properties::setProperty);
        List<Long> played = new ArrayList<>();
        new SimulationSeeds(properties, 2, 35).playEach(played::add);
        return played;
    }
}
