package io.unibus.node.snapshot;

import io.nats.client.Connection;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.node.damage.CheckProgress;
import io.unibus.node.damage.DamagedReplica;
import io.unibus.node.damage.DiskReport;
import io.unibus.node.damage.DiskRequest;
import io.unibus.node.damage.DiskRequest.Action;
import io.unibus.node.damage.StoppedNodeCheck;
import io.unibus.node.disk.StoreGuard;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.kv.DamagedReplicas;
import io.unibus.store.records.Bucket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

/** Checks the disk from which one export reads. A node that takes no request to check it counts as whole. Not thread-safe. */
public final class ExportChecks {
    private final Consumer<String> warnings;
    private boolean hasWarned;

    /** @param warnings is told once if the node cannot count its records after a failed write */
    public ExportChecks(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    private interface Check {
        Optional<DiskReport> run() throws IOException, InterruptedException;
    }

    /** Has a running node check its disk, and returns the damage of all nodes. */
    public List<DamagedReplica> ofRunning(Connection control) {
        return replicasOf(() -> DiskRequest.of(Action.CHECK).ask(control, CheckProgress.NONE));
    }

    public List<DamagedReplica> ofStopped(Path dataDir) {
        return replicasOf(() -> Optional.of(StoppedNodeCheck.run(dataDir, CheckProgress.NONE)));
    }

    /** Has a running node check its buckets, and returns the replicas that must not be read. */
    public DamagedReplicas ofBuckets(Connection control) {
        DiskRequest request = new DiskRequest(
                Action.CHECK, Arrays.stream(Bucket.values()).map(Bucket::stream).toList());
        return run(() -> request.ask(control, CheckProgress.NONE))
                .<DamagedReplicas>map(report -> report::damagedNodes)
                .orElse(DamagedReplicas.NONE);
    }

    /** Refuses the buckets of a stopped node if they may lack a revocation or a removal. */
    public static void requireWholeBuckets(List<DamagedReplica> damage) {
        damage.stream()
                .filter(replica -> replica.isOpen()
                        && (replica.fault().hasRecords() || replica.state() == DamagedReplica.State.COPYING)
                        && Arrays.stream(Bucket.values())
                                .anyMatch(bucket -> bucket.stream().equals(replica.stream())))
                .findFirst()
                .ifPresent(replica -> {
                    throw new FatalException(
                            ExitCode.CONFIGURATION,
                            replica.subject() + " is damaged in this data directory ("
                                    + replica.fault().text()
                                    + "); nothing was changed: use that of another node, or the last backup");
                });
    }

    private List<DamagedReplica> replicasOf(Check check) {
        return run(check).map(DiskReport::replicas).orElse(List.of());
    }

    private Optional<DiskReport> run(Check check) {
        try {
            Optional<DiskReport> report = check.run();
            for (String clause : report.map(DiskReport::unchecked).orElse(List.of())) {
                if (!clause.equals(StoreGuard.UNCOUNTED)) {
                    throw new IOException(clause);
                }
                if (!hasWarned) {
                    hasWarned = true;
                    warnings.accept("the copy is unchecked, and may lack what a bad disk has lost: " + clause);
                }
            }
            return report;
        } catch (IOException e) {
            throw new StoreUnavailableException("the disk cannot be checked: " + e.getMessage() + "; try again", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted");
        }
    }
}
