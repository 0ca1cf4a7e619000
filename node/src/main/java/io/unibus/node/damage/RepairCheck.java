package io.unibus.node.damage;

import io.unibus.bootstrap.StreamReport;
import io.unibus.bootstrap.StreamReport.Digest;
import io.unibus.embeddednats.internal.BlockScan;
import io.unibus.embeddednats.internal.FileFault;
import io.unibus.embeddednats.internal.ReadListener;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.node.disk.DamageEntry;
import io.unibus.node.disk.DamageEntry.Phase;
import io.unibus.node.disk.StoreGuard;
import io.unibus.node.disk.StreamKinds;
import io.unibus.store.kv.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads replicas for their repair, and ends each finding whose copy is whole or that has proved false. Used by one thread. */
final class RepairCheck {
    private static final Logger log = LoggerFactory.getLogger(RepairCheck.class);
    private static final long SPARE_BYTES = 64L << 20;

    /** An answer that took a read of a whole stream is kept for 5 s, and this many times as long as that took. */
    private static final int REST_FACTOR = 10;

    private final StoreGuard guard;
    private final ServerSurveys servers;
    private final KnownDamage known;
    private final DiskCheck check;
    private final ReplicaComparison.RemoteCheck remote;
    private final Map<List<?>, Answer> answers = new HashMap<>();

    private record Answer(boolean value, Deadline end) {}

    private interface Reading {
        boolean run() throws IOException, InterruptedException;
    }

    RepairCheck(
            StoreGuard guard,
            ServerSurveys servers,
            KnownDamage known,
            DiskCheck check,
            ReplicaComparison.RemoteCheck remote) {
        this.guard = guard;
        this.servers = servers;
        this.known = known;
        this.check = check;
        this.remote = remote;
    }

    private boolean recent(List<?> question, Reading reading) throws IOException, InterruptedException {
        answers.values().removeIf(answer -> answer.end().hasPassed());
        Answer answer = answers.get(question);
        if (answer == null) {
            long begun = System.nanoTime();
            boolean value = reading.run();
            Duration rest = Duration.ofSeconds(5).plusNanos(REST_FACTOR * (System.nanoTime() - begun));
            answer = new Answer(value, Deadline.in(rest, System::nanoTime));
            answers.put(question, answer);
        }
        return answer.value();
    }

    /** Has another node read its replica, and returns whether that is whole. */
    boolean isVerified(String node, String stream) throws IOException, InterruptedException {
        return recent(List.of(node, stream, guard.repairs()), () -> remote.isWhole(node, stream));
    }

    boolean hasSpace(long bytes) {
        return bytes <= guard.store().toFile().getUsableSpace() - SPARE_BYTES;
    }

    /** Returns the last sequence of the replica that was set aside; 0 without one. */
    long originalEnd(String stream) throws IOException, InterruptedException {
        if (stream.equals(ReplicaFolder.META)) { // it has only a Raft log
            return 0;
        }
        return guard.setAside().originalsOf(stream).keySet().stream().reduce(0L, Math::max);
    }

    /** Ends a finding if the replica is whole now. */
    void settle(DamageEntry entry, RepairPolicy policy) throws IOException, InterruptedException {
        String stream = entry.stream();
        Optional<String> source = policy.source(stream);
        if (policy.isDeleted(stream)) {
            end(entry);
        } else if (entry.phase() == Phase.COPYING && source.isPresent()) {
            if (policy.keepsUp(stream) && isVerified(source.get(), stream)) {
                checkCopy(entry);
            }
        } else if (entry.phase() != Phase.ACCEPTED
                && (entry.phase() != Phase.LOST || originalEnd(stream) == 0)
                && policy.keepsUp(stream)
                && policy.endOf(stream) >= originalEnd(stream)
                && countsAgree(stream)
                && recent(List.of(entry), () -> hasProvedFalse(entry))) {
            end(entry);
        } else if (entry.phase() == Phase.LOST
                && source.isPresent()
                && originalEnd(stream) == 0
                && differsFromOthers(stream)) {
            guard.damage().change(entry, Phase.DAMAGED);
        }
    }

    private void checkCopy(DamageEntry entry) throws IOException, InterruptedException {
        if (check.run(entry.stream()::equals, CheckProgress.NONE).unchecked().isEmpty()) {
            long end = originalEnd(entry.stream());
            if ((end > 0 && countsOf(entry.stream()).lastSequence() < end)
                    || (StreamKinds.isLog(entry.stream()) && lacksRange(entry))) {
                guard.damage().change(entry, Phase.LOST); // the source lacks these records too
            } else {
                end(entry);
            }
        }
    }

    private void end(DamageEntry entry) throws IOException {
        if (guard.damage().remove(entry)) { // a new fault would have replaced the entry
            guard.setAside().release(entry.stream());
            log.info("the replica of {} is whole again", entry.stream());
        }
    }

    private List<StreamReport> reportsOf(String stream) {
        return servers.all().stream()
                .flatMap(report -> Stream.ofNullable(report.streams().get(stream)))
                .toList();
    }

    private boolean countsAgree(String stream) {
        List<StreamReport> held = reportsOf(stream);
        return held.size() > 1
                && held.size() >= held.get(0).configured()
                && held.stream()
                                .map(it -> List.of(
                                        it.digest().messages(), it.digest().lastSequence()))
                                .distinct()
                                .count()
                        == 1;
    }

    /** Returns false if the replica that looks whole may only have copied this one's hole. */
    private boolean differsFromOthers(String stream) throws IOException, InterruptedException {
        Digest own = countsOf(stream);
        return reportsOf(stream).stream()
                        .map(StreamReport::digest)
                        .anyMatch(it -> it.lastSequence() == own.lastSequence() && it.messages() > own.messages())
                || !recent(List.of(stream), () -> readsWhole(stream));
    }

    private boolean readsWhole(String stream) throws IOException, InterruptedException {
        FolderCheck files = new FolderCheck(servers::own, guard::hasWriteFailed);
        for (ReplicaFolder folder : ReplicaFolder.of(stream, guard.store())) {
            if (!files.faultsOf(folder, ReadListener.NONE).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the files read whole, and have each record that any node misses, as after a replay of Raft's log. */
    private boolean hasProvedFalse(DamageEntry entry) throws IOException, InterruptedException {
        if (entry.isOfWholeStream()
                || guard.hasWriteFailed()
                || guard.hasStuckStream()
                || !readsWhole(entry.stream())) {
            return false;
        }
        List<FileFault> missed = known.replicasOf(entry.stream()).stream()
                .map(DamagedReplica::fault)
                .toList();
        return missed.stream().noneMatch(FileFault::hasRecords) || holdsAll(entry.stream(), missed);
    }

    private boolean holdsAll(String stream, List<FileFault> ranges) throws IOException, InterruptedException {
        BlockScan scan = scan(stream);
        return ranges.stream()
                .allMatch(range -> scan.messagesIn(range.first(), range.last()) > range.last() - range.first());
    }

    /** Returns whether a history has no record of a range that is not trimmed. A restored one may rightly lack some. */
    private boolean lacksRange(DamageEntry entry) throws IOException, InterruptedException {
        Digest before = countsOf(entry.stream());
        if (before.deleted() == 0) {
            return false;
        }
        BlockScan scan = scan(entry.stream());
        long first = countsOf(entry.stream()).firstSequence();
        return entry.faults().stream()
                .map(fault -> fault.within(first, before.lastSequence()))
                .anyMatch(range -> range.hasRecords() && scan.messagesIn(range.first(), range.last()) == 0);
    }

    private Digest countsOf(String stream) throws IOException {
        return servers.own()
                .map(report -> report.streams().get(stream))
                .orElseThrow(() -> new IOException("nats-server does not answer"))
                .digest();
    }

    private BlockScan scan(String stream) throws IOException, InterruptedException {
        return ReplicaFolder.of(stream, guard.store()).stream()
                .filter(folder -> !folder.isRaft())
                .findAny()
                .orElseThrow(() -> new IOException("the stream has no folder"))
                .scan(Map.of(), ReadListener.NONE);
    }
}
