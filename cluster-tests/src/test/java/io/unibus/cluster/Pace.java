package io.unibus.cluster;

import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.time.Duration;

/**
 * The pause between two pieces of a client's work. It grows while threads wait for a processor, because a machine that the test overloads
 * would be a fault of all nodes at once.
 *
 * @param usual the pause on a machine with time to spare
 * @param longest the pause at any load
 */
public record Pace(Duration usual, Duration longest) {
    public static Pace fixed(Duration pause) {
        return new Pace(pause, pause);
    }

    Duration pause() {
        OperatingSystemMXBean machine = ManagementFactory.getOperatingSystemMXBean();
        double overload = Math.max(1, machine.getSystemLoadAverage() / machine.getAvailableProcessors());
        return Duration.ofNanos(Math.min((long) (usual.toNanos() * overload), longest.toNanos()));
    }
}
