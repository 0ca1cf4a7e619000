package io.unibus.node.damage;

import io.unibus.embeddednats.LogLine;
import io.unibus.embeddednats.LogListener;
import io.unibus.embeddednats.internal.FileFault;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.node.disk.StoreGuard;
import io.unibus.node.disk.StreamKinds;
import io.unibus.store.kv.Deadline;
import io.unibus.store.thread.DaemonWorker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks a stream at once when a reader or the server finds it wrong. Thread-safe; closed by its creator. */
final class Suspicions implements LogListener, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Suspicions.class);

    /** The server cuts the block off at that record, so that no later scan could see it. */
    private static final Pattern DROPPED =
            Pattern.compile("Filestore \\[([-\\w]+)] indexCacheBuf corrupt record state .*");

    private static final Pattern UNREADABLE = Pattern.compile("Error loading message for catchup '\\w+ > ([-\\w]+)'.*");

    /** A stream rests this many times as long as its check took, so that no member can keep the disk busy. */
    private static final int REST_FACTOR = 10;

    private static final Duration MIN_REST = Duration.ofSeconds(5);
    private static final Duration WHILE_WAITING = Duration.ofDays(1);

    private final StoreGuard guard;
    private final DiskCheck check;
    private final DaemonWorker worker = new DaemonWorker("disk-suspicions");
    private final Map<String, Deadline> resting = new ConcurrentHashMap<>();

    Suspicions(StoreGuard guard, DiskCheck check) {
        this.guard = guard;
        this.check = check;
    }

    /** Begins a check, and returns false if one waits already or has just ended. */
    boolean add(String stream) {
        resting.values().removeIf(Deadline::hasPassed);
        if (resting.putIfAbsent(stream, Deadline.in(WHILE_WAITING, System::nanoTime)) != null) {
            return false;
        }
        worker.execute(() -> check(stream));
        return true;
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

    @Override
    public void said(LogLine line) {
        Matcher unreadable = UNREADABLE.matcher(line.message());
        Matcher dropped = DROPPED.matcher(line.message());
        if (unreadable.matches()) {
            add(unreadable.group(1));
        } else if (dropped.matches() && !guard.hasWriteFailed()) {
            worker.execute(() -> noteDropped(dropped.group(1)));
        }
    }

    private void noteDropped(String owner) {
        try {
            for (ReplicaFolder folder : ReplicaFolder.in(guard.store())) {
                if (folder.path().endsWith(owner) && guard.untestedVersion().isEmpty()) {
                    FileFault fault = FileFault.withoutRecords("the server has dropped records that it could not read");
                    guard.found(folder.stream(), StreamKinds.ofStream(folder, List.of(fault)));
                    check(folder.stream());
                }
            }
        } catch (IOException e) {
            log.warn("nats-server has dropped records of {}, whose files cannot be listed: {}", owner, e.toString());
        }
    }

    @Override
    public void close() {
        worker.end();
    }
}
