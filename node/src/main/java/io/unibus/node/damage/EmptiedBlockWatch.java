package io.unibus.node.damage;

import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import io.unibus.bootstrap.StreamReport.Digest;
import io.unibus.embeddednats.internal.FileFault;
import io.unibus.embeddednats.internal.ProcessCounters;
import io.unibus.embeddednats.internal.ReadListener;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.node.bus.BusChild;
import io.unibus.node.disk.StoreGuard;
import io.unibus.node.restart.StopCause;
import io.unibus.node.restart.StopKeeper;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a server that has cut a block off at its first record, and now lists all sequences from 1 on as lost. In a history with high
 * positions, these are more than any memory holds. Used by one thread.
 *
 * <p>The {@link RunawayWatch} misses this, since the bad record is gone. The signs are growing memory, and a block without messages in a
 * stream that lacks records which the server counts.
 */
final class EmptiedBlockWatch {
    private static final Logger log = LoggerFactory.getLogger(EmptiedBlockWatch.class);

    /** Such a server grows by this much within a second. */
    private static final long GROWTH_BETWEEN_CHECKS_KIB = 128 << 10;

    private static final long GROWTH_IN_SILENCE_KIB = 64 << 10;

    private final BusChild child;
    private final StopKeeper stops;
    private final StoreGuard guard;
    private final ServerSurveys servers;
    private final Supplier<Optional<ServerReport>> latestReport;
    private long leastKib = Long.MAX_VALUE;

    /** @param latestReport returns the last report of this node's server, without waiting */
    EmptiedBlockWatch(
            BusChild child, ServerSurveys servers, Supplier<Optional<ServerReport>> latestReport, StopKeeper stops) {
        this.stops = stops;
        this.child = child;
        this.guard = child.storeGuard();
        this.servers = servers;
        this.latestReport = latestReport;
    }

    void look() throws InterruptedException {
        StopKeeper.Observation observation = stops.observe();
        Optional<String> server = child.serverId();
        Optional<ServerReport> report = latestReport.get().filter(it -> server.equals(Optional.of(it.id())));
        try {
            observation.report(StopCause.RUNAWAY, report.isPresent() && hasGrown() && findEmptiedBlock(report.get()));
        } catch (IOException e) {
            log.debug("the growth of the server cannot be checked: {}", e.getMessage());
        }
    }

    private long residentKib() {
        return ProcessCounters.residentKib(child.pid().orElse(0));
    }

    private boolean hasGrown() {
        long residentKib = residentKib();
        boolean hasGrown = residentKib - leastKib > GROWTH_BETWEEN_CHECKS_KIB;
        leastKib = hasGrown ? residentKib : Math.min(leastKib, residentKib);
        return hasGrown;
    }

    /** Records the damage of the first folder with an emptied block, and returns whether there is one. */
    private boolean findEmptiedBlock(ServerReport report) throws IOException, InterruptedException {
        for (ReplicaFolder folder : ReplicaFolder.in(guard.store())) {
            Optional<Digest> counts =
                    Optional.ofNullable(report.streams().get(folder.stream())).map(StreamReport::digest);
            if (counts.filter(it -> it.messages() > 0).isPresent()
                    && folder.mayHaveRunawayCut(
                            counts.get().firstSequence(), counts.get().lastSequence())) {
                List<FileFault> faults = faultsOf(folder, report);
                if (faults.stream().anyMatch(fault -> isNewLoss(folder.stream(), fault))) {
                    guard.found(folder.stream(), faults);
                    return true;
                }
            }
        }
        return false;
    }

    /** Checks a folder. By an old report a trim looks like a loss, so that counts only if the silent server goes on growing. */
    private List<FileFault> faultsOf(ReplicaFolder folder, ServerReport report)
            throws IOException, InterruptedException {
        long before = residentKib();
        LastAnswer answer = new LastAnswer(report);
        List<FileFault> faults =
                new FolderCheck(answer::ask, guard::hasWriteFailed).faultsOf(folder, ReadListener.NONE);
        return answer.isSilent && residentKib() - before < GROWTH_IN_SILENCE_KIB ? List.of() : faults;
    }

    /** Returns false for a known loss if nothing was found since this server's start, so that no loss causes restarts in a row. */
    private boolean isNewLoss(String stream, FileFault fault) {
        return fault.hasRecords()
                && (guard.hasFoundDamageSinceStart()
                        || guard.damage()
                                .find(stream)
                                .filter(known -> known.covers(fault))
                                .isEmpty());
    }

    /** Asks the server until it falls silent, and then repeats its last answer. */
    private final class LastAnswer {
        private ServerReport report;
        private boolean isSilent;

        LastAnswer(ServerReport report) {
            this.report = report;
        }

        Optional<ServerReport> ask() {
            Optional<ServerReport> answer = isSilent ? Optional.empty() : servers.own();
            isSilent = answer.isEmpty();
            report = answer.orElse(report);
            return Optional.of(report);
        }
    }
}
