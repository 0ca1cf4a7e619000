package io.unibus.cluster;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Prints what a test does and sees, with times in the form of the nodes' logs, so that both can be read side by side. */
public final class Timeline {
    private Timeline() {}

    public static void print(String event) {
        System.out.println(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + event);
    }
}
