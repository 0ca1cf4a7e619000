package io.unibus.cluster;

import java.util.Set;

/**
 * A fault that a test has caused in a cluster. Times are those of {@link System#nanoTime} of this process.
 *
 * @param nodes the numbers of the nodes that had it
 * @param withoutQuorum the numbers of the nodes that ran without a majority from {@code struck} to {@code healing}
 * @param begin the time before it was caused
 * @param struck the time when all these nodes had it
 * @param healing the time before it began to be undone
 * @param recovered the time when all nodes were ready again
 */
public record Fault(
        String kind,
        Set<Integer> nodes,
        Set<Integer> withoutQuorum,
        long begin,
        long struck,
        long healing,
        long recovered) {
    public Fault {
        nodes = Set.copyOf(nodes);
        withoutQuorum = Set.copyOf(withoutQuorum);
    }
}
