package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/** The work and the faults that one seed chooses for simulated clients. Used once. */
public interface SeededScenario {
    /** Plays the scenario, and returns the promises that were broken. */
    List<String> play();

    /** Returns the events so far, which are the same in each run of a seed. */
    List<String> trace();

    /** Plays the scenario, and prints its events if it fails. */
    default void assertPromises() {
        try {
            assertThat(play()).as("broken promises").isEmpty();
        } catch (RuntimeException | AssertionError e) {
            System.out.println(String.join("\n", trace()) + "\n" + e);
            throw e;
        }
    }
}
