package io.unibus.streams.file;

import io.unibus.bootstrap.health.RecordGate;
import io.unibus.bootstrap.health.RecordKind;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The facts about the node's cluster that files depend on.
 *
 * @param replicas the present number of replicas of the buckets
 * @param leads whether this node is the one that looks after all files
 */
public record FileCluster(IntSupplier replicas, BooleanSupplier leads, Supplier<RecordGate> gate) {
    public static final FileCluster STANDALONE =
            new FileCluster(() -> 1, () -> true, () -> RecordGate.standalone(RecordKind.KNOWN));
}
