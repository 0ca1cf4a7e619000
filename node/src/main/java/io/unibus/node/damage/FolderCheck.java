package io.unibus.node.damage;

import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import io.unibus.bootstrap.StreamReport.Digest;
import io.unibus.embeddednats.internal.BlockScan;
import io.unibus.embeddednats.internal.FileFault;
import io.unibus.embeddednats.internal.ReadListener;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.node.disk.DamageEntry;
import io.unibus.node.disk.StreamKinds;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Checks folders beside a running server, against their checksums and the server's counts. Used by one thread.
 *
 * <p>The server appends, trims and compacts meanwhile. But a message that it counts after a scan, and that it had stored before the
 * scan, was in a block all the time. Damage counts only if two scans in a row show it.
 */
final class FolderCheck {
    /** The time in which a server writes out what it has counted. */
    private static final long FLUSH_MILLIS = 1_000;

    private final Supplier<Optional<ServerReport>> server;
    private final BooleanSupplier hasWriteFailed;
    private Optional<ServerReport> latest = Optional.empty();

    FolderCheck(Supplier<Optional<ServerReport>> server, BooleanSupplier hasWriteFailed) {
        this.server = server;
        this.hasWriteFailed = hasWriteFailed;
    }

    /** @throws IOException when the folder could not be checked */
    List<FileFault> faultsOf(ReplicaFolder folder, ReadListener listener) throws IOException, InterruptedException {
        try {
            return read(folder, listener);
        } catch (IOException e) {
            return List.of(FileFault.ofReadError(e));
        }
    }

    /** Returns whether the server has answered the last question. */
    boolean isServerAnswering() {
        return latest.isPresent();
    }

    private List<FileFault> read(ReplicaFolder folder, ReadListener listener) throws IOException, InterruptedException {
        ServerReport before = latest.isPresent() ? latest.get() : ask();
        BlockScan scan = folder.scan(Map.of(), listener);
        if (judge(folder, before, scan, before).isEmpty()) { // spares a request for each idle stream
            return List.of();
        }
        List<FileFault> suspected = judge(folder, before, scan, ask());
        if (suspected.isEmpty()) {
            return List.of();
        }
        before = ask();
        Thread.sleep(FLUSH_MILLIS);
        scan = folder.scan(Map.of(), ReadListener.NONE);
        List<FileFault> confirmed = judge(folder, before, scan, ask());
        List<String> texts = suspected.stream().map(FileFault::text).toList();
        return confirmed.stream().anyMatch(fault -> texts.contains(fault.text()))
                ? StreamKinds.ofStream(folder, confirmed)
                : List.of();
    }

    /** Returns the counts of a stream as the server last reported them. */
    Optional<Digest> countsOf(String stream) {
        return latest.flatMap(report -> countsIn(report, stream));
    }

    private static Optional<Digest> countsIn(ServerReport report, String stream) {
        return Optional.ofNullable(report.streams().get(stream)).map(StreamReport::digest);
    }

    private ServerReport ask() throws IOException {
        latest = server.get().or(server); // a busy server gets a second chance
        return latest.orElseThrow(() -> new IOException("nats-server does not answer"));
    }

    private List<FileFault> judge(ReplicaFolder folder, ServerReport before, BlockScan scan, ServerReport after)
            throws IOException {
        if (!before.id().equals(after.id())) {
            throw new IOException("nats-server was restarted meanwhile");
        }
        if (!Files.isDirectory(folder.path())) {
            return List.of();
        }
        if (folder.isRaft()) {
            return folder.hasBlocks() || hasWriteFailed.getAsBoolean()
                    ? StreamKinds.faultsOf(folder, scan, 1, Long.MAX_VALUE)
                    : List.of(FileFault.withoutRecords("the log is gone"));
        }
        Optional<Digest> earlier = countsIn(before, folder.stream());
        Optional<Digest> later = countsIn(after, folder.stream());
        if (earlier.isEmpty() || later.isEmpty()) { // it is being created or restored, or could not be opened
            return StreamKinds.faultsOf(folder, scan, 1, scan.highest() + 1);
        }
        long first = later.get().firstSequence();
        long last = earlier.get().lastSequence();
        List<FileFault> faults =
                StreamKinds.faultsOf(folder, scan, first, later.get().lastSequence());
        long grown = later.get().lastSequence() - last;
        if (grown < 0 || later.get().messages() <= grown || hasWriteFailed.getAsBoolean()) {
            return faults;
        }
        List<FileFault> all = new ArrayList<>(faults);
        if (StreamKinds.isLog(folder.stream()) && later.get().deleted() > 0 && scan.lastErased() > first) {
            all.add(new FileFault("a leader with a hole has had records deleted", first, scan.lastErased()));
        }
        if (scan.highest() < last && first <= last && faults.stream().noneMatch(fault -> fault.last() >= last)) {
            all.add(new FileFault("its last records are gone", Math.max(first, scan.highest() + 1), last));
        }
        long explained = all.stream()
                .filter(FileFault::hasRecords)
                .mapToLong(fault -> fault.last() - fault.first() + 1)
                .sum();
        if (scan.mostMessagesIn(first, last) + explained < later.get().messages() - grown) {
            all.add(new FileFault(DamageEntry.SHORTFALL, first, last));
        }
        return all;
    }
}
