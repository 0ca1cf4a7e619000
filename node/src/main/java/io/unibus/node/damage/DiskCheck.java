package io.unibus.node.damage;

import io.unibus.bootstrap.ServerReport;
import io.unibus.embeddednats.internal.FileFault;
import io.unibus.embeddednats.internal.ReadListener;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.node.disk.DamageEntry;
import io.unibus.node.disk.DamageEntry.Phase;
import io.unibus.node.disk.StoreGuard;
import io.unibus.node.disk.StreamKinds;
import io.unibus.node.storage.NodeStore;
import io.unibus.store.errors.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Checks the disk of this node while its server runs, and records what it finds. Thread-safe. */
final class DiskCheck {
    private static final long STEP_BYTES = 256 << 10;

    private final StoreGuard guard;
    private final ServerSurveys servers;
    private final Optional<ReplicaComparison> comparison;
    private final TruncationWatch truncations;
    private final Optional<Path> database;

    /** @param unchecked what could not be checked, as clauses */
    record Result(List<String> unchecked, long bytes) {}

    /** @param comparison empty without a cluster */
    DiskCheck(
            StoreGuard guard,
            ServerSurveys servers,
            Optional<ReplicaComparison> comparison,
            TruncationWatch truncations,
            Optional<Path> database) {
        this.guard = guard;
        this.servers = servers;
        this.comparison = comparison;
        this.truncations = truncations;
        this.database = database;
    }

    /** Checks streams with their Raft files, those of the control plane first. */
    Result run(Predicate<String> streams, CheckProgress progress) throws InterruptedException {
        List<String> unchecked = new ArrayList<>();
        if (streams.test(DamageEntry.DATABASE)) {
            database.ifPresent(file -> checkDatabase(file, unchecked));
        }
        Counter counter = new Counter(progress);
        try {
            checkFolders(streams, counter, unchecked);
            truncations.look(streams);
            if (comparison.isPresent()) {
                if (guard.hasWriteFailed()) {
                    unchecked.add(StoreGuard.UNCOUNTED);
                }
                List<ServerReport> reports = servers.all();
                compare(streams, reports, unchecked::add);
                truncations.doubted(reports).stream()
                        .filter(streams)
                        .forEach(stream ->
                                unchecked.add("the end of " + stream + " has gone back here, and may yet recover"));
            }
        } catch (IOException e) {
            unchecked.add("the streams cannot be checked: " + e.getMessage());
        }
        return new Result(unchecked, counter.done);
    }

    private void checkDatabase(Path file, List<String> unchecked) {
        try {
            List<String> faults = NodeStore.faultsOf(file);
            guard.found(
                    DamageEntry.DATABASE,
                    faults.stream().map(FileFault::withoutRecords).toList());
            if (faults.isEmpty()) {
                guard.damage().find(DamageEntry.DATABASE).ifPresent(guard.damage()::remove);
            }
        } catch (StoreException e) {
            unchecked.add(DamageEntry.DATABASE + " cannot be checked: " + e.getMessage());
        }
    }

    private void checkFolders(Predicate<String> streams, Counter counter, List<String> unchecked)
            throws IOException, InterruptedException {
        // A stream that the server has dropped too is being replaced, as by an import.
        guard.findLostStreams(stream ->
                servers.own().filter(own -> own.streams().containsKey(stream)).isPresent());
        List<ReplicaFolder> all = ReplicaFolder.in(guard.store());
        guard.forgetAllBut(all);
        List<ReplicaFolder> folders = all.stream()
                .filter(folder -> streams.test(folder.stream()))
                .sorted(Comparator.comparing(folder -> !folder.isRaft() && !StreamKinds.isBucket(folder.stream())))
                .toList();
        for (ReplicaFolder folder : folders) {
            counter.total += folder.bytes();
        }
        FolderCheck check = new FolderCheck(servers::own, guard::hasWriteFailed);
        for (ReplicaFolder folder : folders) {
            try {
                long repairs = guard.repairs();
                List<FileFault> faults = check.faultsOf(folder, counter);
                if (repairs == guard.repairs()) { // or they are those of a replica that was set aside meanwhile
                    guard.found(folder.stream(), faults);
                }
                if (faults.isEmpty() && !folder.isRaft()) {
                    check.countsOf(folder.stream())
                            .ifPresent(counts -> forgetPastDamage(folder.stream(), counts.firstSequence()));
                }
            } catch (IOException e) {
                unchecked.add(folder.stream() + " cannot be checked: " + e.getMessage());
                if (!check.isServerAnswering()) {
                    return;
                }
            }
        }
    }

    /**
     * Forgets an accepted loss that is trimmed, and on a single node the read errors of a stream that has just read whole. A cluster
     * also forgets the accepted loss of a whole stream, whose replicas could otherwise never repair each other.
     */
    private void forgetPastDamage(String stream, long first) {
        guard.damage()
                .find(stream)
                .filter(entry -> (entry.phase() == Phase.ACCEPTED
                                && (entry.isOfWholeStream()
                                        ? comparison.isPresent()
                                        : entry.summary().last() < first))
                        || (comparison.isEmpty()
                                && guard.hasFoundSinceStart(stream)
                                && entry.faults().stream().allMatch(FileFault::isReadError)))
                .ifPresent(guard.damage()::remove);
    }

    /** Compares the counts of this node's replicas with those of the others, and reads no file here. */
    void compare(Predicate<String> streams, List<ServerReport> reports, Consumer<String> unchecked)
            throws InterruptedException {
        if (comparison.isPresent()) {
            Predicate<String> isOpen = stream -> guard.damage()
                    .find(stream)
                    .filter(entry -> entry.phase() != Phase.COPYING)
                    .isEmpty();
            comparison
                    .get()
                    .faultsOf(streams.and(isOpen), reports, unchecked)
                    .forEach((stream, fault) -> guard.found(stream, List.of(fault)));
        }
    }

    /** Adds up what is read, and passes it on in steps. */
    static final class Counter implements ReadListener {
        private final CheckProgress progress;
        private long told;
        long done;
        long total;

        Counter(CheckProgress progress) {
            this.progress = progress;
        }

        @Override
        public void read(long bytes) throws InterruptedException {
            done += bytes;
            if (done - told >= STEP_BYTES) {
                told = done;
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                progress.at(done, Math.max(done, total));
            }
        }
    }
}
