package io.unibus.node.damage;

import io.unibus.embeddednats.internal.FileFault;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.node.disk.BadRecordLine;
import io.unibus.node.disk.StoreGuard;
import io.unibus.node.disk.StreamKinds;
import io.unibus.store.kv.Deadline;
import io.unibus.store.thread.PeriodicService;
import io.unibus.streams.history.stream.HistoryRange;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks a stream at once when a reader or the server finds it wrong. Thread-safe; closed by whoever started it. */
final class SuspicionCheck implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SuspicionCheck.class);

    /** A stream rests this many times as long as its check took, so that no member can keep the disk busy. */
    private static final int REST_FACTOR = 10;

    private static final Duration MIN_REST = Duration.ofSeconds(5);
    private static final Duration WHILE_WAITING = Duration.ofDays(1);
    private static final Duration LOG_PAUSE = Duration.ofMillis(500);

    private final StoreGuard guard;
    private final DiskCheck check;
    private final PeriodicService worker = new PeriodicService("disk-suspicions", log);
    private final Map<String, Deadline> resting = new ConcurrentHashMap<>();

    SuspicionCheck(StoreGuard guard, DiskCheck check) {
        this.guard = guard;
        this.check = check;
    }

    void start() {
        worker.repeat("the bad records", LOG_PAUSE, () -> guard.takeBadRecords().forEach(this::confirm));
    }

    /** Begins a check, and returns false if one waits already or has just ended. */
    boolean add(String stream) {
        if (!claim(stream)) {
            return false;
        }
        worker.execute(() -> check(stream));
        return true;
    }

    private boolean claim(String stream) {
        resting.values().removeIf(Deadline::hasPassed);
        return resting.putIfAbsent(stream, Deadline.in(WHILE_WAITING, System::nanoTime)) == null;
    }

    private void check(String stream) {
        long begun = System.nanoTime();
        try {
            check.run(stream::equals, CheckProgress.NONE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            Duration rest = MIN_REST.plusNanos(REST_FACTOR * (System.nanoTime() - begun));
            resting.put(stream, Deadline.in(rest, System::nanoTime));
        }
    }

    /** Looks for the place of the damage, and takes the server's word too, since it may have dropped a whole block. */
    private void confirm(BadRecordLine line) {
        try {
            for (ReplicaFolder folder : ReplicaFolder.in(guard.store())) {
                if (folder.owner().equals(line.owner())) {
                    long repairs = guard.repairs();
                    if (claim(folder.stream())) {
                        check(folder.stream());
                    }
                    if (repairs == guard.repairs()) {
                        guard.found(folder.stream(), StreamKinds.ofStream(folder, List.of(faultOf(folder))));
                    }
                    if (line.isStuck() && folder.isWrittenThrough()) {
                        guard.foundStuckStream();
                    }
                }
            }
        } catch (IOException e) {
            log.warn(
                    "nats-server cannot read records of {}, whose files cannot be listed: {}",
                    line.owner(),
                    e.toString());
        }
    }

    /** Returns a range that reaches beyond all earlier positions if the server has forgotten them with its only block. */
    private static FileFault faultOf(ReplicaFolder folder) throws IOException {
        return StreamKinds.isLog(folder.stream()) && folder.isWrittenThrough() && folder.bytes() == 0
                ? new FileFault("nats-server has dropped its only block", 1, HistoryRange.firstAfterLoss())
                : FileFault.withoutRecords("nats-server has met records that it could not read");
    }

    @Override
    public void close() {
        worker.close();
    }
}
