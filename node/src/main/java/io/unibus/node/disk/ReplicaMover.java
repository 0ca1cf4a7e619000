package io.unibus.node.disk;

import io.unibus.embeddednats.internal.BlockCleaner;
import io.unibus.embeddednats.internal.BlockScan;
import io.unibus.embeddednats.internal.FileFault;
import io.unibus.embeddednats.internal.ReadListener;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.node.disk.DamageEntry.Phase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets aside, puts back or cleans the files of a damaged replica while no server runs, by the {@link StartRule}. */
record ReplicaMover(Path store, DamageFile damage, SetAsideArea area) {
    private static final Logger log = LoggerFactory.getLogger(ReplicaMover.class);

    /**
     * Sets a replica of a cluster aside if it must or may go, and returns whether it did. The meta group needs an approval,
     * since no stream works without it.
     */
    boolean setAside(DamageEntry entry, boolean isApproved, int imperfectOthers)
            throws IOException, InterruptedException {
        String stream = entry.stream();

        List<ReplicaFolder> folders = new ArrayList<>(ReplicaFolder.of(stream, store));
        Optional<ReplicaFolder> raft =
                folders.stream().filter(ReplicaFolder::isRaft).findAny();
        Optional<ReplicaFolder> records =
                folders.stream().filter(it -> !it.isRaft()).findAny();
        boolean goes = (isApproved && entry.phase() == Phase.DAMAGED)
                || ((raft.isPresent() || !area.copiesOf(stream).isEmpty())
                        && records.isPresent()
                        && StartRule.setsAside(entry.phase(), records.get().replicas(), imperfectOthers))
                || (raft.isPresent() && raft.get().hasRunawaySequence()); // the server would hang in it
        if (goes) {
            if (raft.isPresent()
                    && records.isPresent()
                    && keepsRaft(
                            entry,
                            raft.get(),
                            records.get(),
                            StartRule.mayHaveLastLog(isApproved, records.get().replicas(), imperfectOthers))) {
                folders.remove(raft.get());
            }
            Path copy = area.add(stream, folders);
            damage.change(stream, Phase.COPYING);
            log.warn("the replica of {} is set aside in {}, and is copied again from a whole one", stream, copy);
        }
        return goes;
    }

    void putBack(DamageEntry entry) throws IOException, InterruptedException {
        if (!area.copiesOf(entry.stream()).isEmpty()) {
            area.putBack(entry.stream());
            damage.change(entry.stream(), entry.phase() == Phase.ACCEPTED ? Phase.ACCEPTED : Phase.LOST);
            log.warn(
                    "the damaged replica of {} is put back, since it cannot be copied from a whole one",
                    entry.stream());
        }
    }

    /**
     * Treats an original that an operator has copied back as one that was put back. Otherwise the next check would take its hole for new
     * damage, and set it aside before it has passed its newest records on.
     */
    void noticePutBack(DamageEntry entry, StoppedCheck check) throws IOException, InterruptedException {
        String stream = entry.stream();
        if (entry.phase() != Phase.COPYING || area.copiesOf(stream).isEmpty()) {
            return;
        }
        Map.Entry<Long, Path> longest = area.originalsOf(stream).lastEntry();
        ReplicaFolder original = new ReplicaFolder(longest.getValue().resolve(stream), stream, false);
        for (ReplicaFolder folder : ReplicaFolder.of(stream, store)) {
            if (!folder.isRaft() && folder.lastSequence() == longest.getKey()) {
                List<FileFault> faults = check.whole(folder, ReadListener.NONE);
                if (!faults.isEmpty() && faults.equals(check.whole(original, ReadListener.NONE))) {
                    damage.add(stream, faults);
                    damage.change(stream, Phase.LOST);
                    area.retire(stream);
                    log.warn("the damaged replica of {} was put back by hand", stream);
                }
            }
        }
    }

    /** Judges a Raft folder. A server that notices a hole cuts its traces off, so one that still shows is in no snapshot. */
    private boolean keepsRaft(DamageEntry entry, ReplicaFolder raft, ReplicaFolder records, boolean mayHaveLastLog)
            throws IOException, InterruptedException {
        StoppedCheck check = StoppedCheck.of(store);
        List<FileFault> shown = check.whole(records, ReadListener.NONE);
        boolean isUnnoticed = !shown.isEmpty()
                && shown.stream().noneMatch(BlockScan::isGap)
                && entry.faults().stream()
                        .filter(FileFault::hasRecords)
                        .allMatch(known -> shown.stream()
                                .anyMatch(it ->
                                        it.within(known.first(), known.last()).hasRecords()));
        boolean mayListHole = raft.hasSnapshot()
                && (!isUnnoticed || !area.copiesOf(entry.stream()).isEmpty());
        if (mayListHole) {
            damage.add(
                    entry.stream(),
                    List.of(FileFault.withoutRecords(DamageEntry.IN_RAFT + "a snapshot may list a hole")));
        }
        return StartRule.keepsRaft(
                entry.hasRaftDamage() || !check.whole(raft, ReadListener.NONE).isEmpty(), mayListHole, mayHaveLastLog);
    }

    /**
     * Takes the bad records out of a stream that stays for good, that the server would cut off at them, or that would make it hang.
     * A Raft log is never cleaned: the server would cut it at the gap, and vote without the later entries.
     */
    void clean(DamageEntry entry) throws IOException {
        Path originals = area.directoryOf(entry.stream());
        for (ReplicaFolder folder : ReplicaFolder.of(entry.stream(), store)) {
            boolean isLoss = entry.phase() == Phase.ACCEPTED
                    || folder.isWrittenThrough()
                    || (entry.phase() != Phase.COPYING && !folder.isIndexCurrent());
            if (!folder.isRaft()
                    && (isLoss || folder.hasRunawaySequence())
                    && BlockCleaner.clean(folder, isLoss ? entry.summary().last() : 0, originals)) {
                log.warn("the bad records of {} are taken out; {} keeps their blocks", entry.stream(), originals);
            }
        }
    }
}
