package io.unibus.store.jetstream;

import io.unibus.store.kv.DamagedReplicas;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Options of the replicated store.
 *
 * @param node the name of this node in the keys of its read barriers: characters of {@code A-Z a-z 0-9 _ -}
 * @param operationTimeout the longest time for a write or for the confirmation of a quorum
 * @param maxStaleness the maximum staleness of reads; zero makes every read linearizable
 * @param repairInterval the time between two runs of the reconciler, varied by a quarter at random
 * @param repairGrace how long something must look abandoned before the reconciler removes it; far longer than any
 *     operation takes
 * @param nanoTime a monotonic clock
 * @param random generates the ids of changes, which must be unique across all nodes
 * @param damage the replicas that must not be read
 */
public record JetStreamStoreOptions(
        String node,
        Duration operationTimeout,
        Duration maxStaleness,
        Duration repairInterval,
        Duration repairGrace,
        LongSupplier nanoTime,
        RandomGenerator random,
        DamagedReplicas damage) {
    public JetStreamStoreOptions {
        if (!node.matches("[A-Za-z0-9_-]+")) {
            throw new IllegalArgumentException("a node's name has characters of A-Z a-z 0-9 _ -, not: " + node);
        }
    }

    /**
     * Returns options with a repair every minute, a grace period of ten minutes, the system's clock and a secure random
     * generator.
     */
    public static JetStreamStoreOptions of(String node, Duration operationTimeout, Duration maxStaleness) {
        return new JetStreamStoreOptions(
                node,
                operationTimeout,
                maxStaleness,
                Duration.ofMinutes(1),
                Duration.ofMinutes(10),
                System::nanoTime,
                new SecureRandom(),
                DamagedReplicas.NONE);
    }

    /** Returns these options for a store that avoids the given replicas. */
    public JetStreamStoreOptions withDamage(DamagedReplicas known) {
        return new JetStreamStoreOptions(
                node, operationTimeout, maxStaleness, repairInterval, repairGrace, nanoTime, random, known);
    }
}
