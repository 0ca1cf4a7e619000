package io.unibus.node.backup;

import io.unibus.node.config.BackupConfig;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.thread.PeriodicService;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Makes a backup whenever the last good one is too old, also across restarts, and then deletes the oldest. Only its own
 * thread touches the directory, so a disk that is full or hangs holds up nothing else. Thread-safe; closed by whoever
 * started it.
 */
public final class BackupKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BackupKeeper.class);

    /** The pause after a first failure. It doubles with each further one, up to the time between backups. */
    private static final Duration FIRST_PAUSE = Duration.ofMinutes(1);

    private static final int MAX_NAMED = 5;

    private final BackupConfig config;
    private final BackupDirectory directory;
    private final BackupSource source;
    private final InstantSource clock;
    private final PeriodicService worker = new PeriodicService("backup", log);

    private volatile Optional<Instant> lastGood = Optional.empty();
    private volatile Optional<String> problem = Optional.empty();

    // Only for the worker: no attempt is made for this long after that time.
    private Instant pausedAt = Instant.EPOCH;
    private Duration pause = Duration.ZERO;
    private Duration nextPause = FIRST_PAUSE;

    /** @param node the name of this node, with which the names of its backups begin */
    public BackupKeeper(BackupConfig config, String node, BackupSource source, InstantSource clock) {
        this.config = config;
        this.directory = new BackupDirectory(config.directory(), node);
        this.source = source;
        this.clock = clock;
    }

    public void start() {
        worker.repeat("the backups", Duration.ofSeconds(1), this::backUpIfDue);
    }

    /** Returns the present state, without waiting for a backup or for the disk. */
    public BackupState state() {
        Instant now = clock.instant();
        Optional<Duration> age = lastGood.filter(time -> !time.isAfter(now)).map(time -> Duration.between(time, now));
        return new BackupState(config, age, problem);
    }

    void backUpIfDue() {
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        if (isWithin(now, pausedAt, pause)) {
            return;
        }
        try {
            if (lastGood.isEmpty()) {
                lastGood = directory.times().stream()
                        .filter(time -> !time.isAfter(now))
                        .findFirst();
            }
            if (lastGood.filter(time -> isWithin(now, time, config.every())).isEmpty()) {
                backUp(now);
            }
        } catch (IOException | RuntimeException e) {
            if (!worker.isClosed()) {
                failed(e);
            }
        }
    }

    /** Returns false too if the clock was set back to before the beginning. */
    private static boolean isWithin(Instant now, Instant beginning, Duration length) {
        return !now.isBefore(beginning) && now.isBefore(beginning.plus(length));
    }

    private void backUp(Instant now) throws IOException {
        ProgressListener untilClosed = (step, done, total) -> {
            if (worker.isClosed()) {
                throw new CancellationException();
            }
        };
        BackupDirectory.Added added = directory.add(now, source, untilClosed);
        directory.deletePartialsExcept(added.file());
        if (!added.failures().isEmpty()) {
            retryLater(Level.WARN, describePartial(added));
            return;
        }
        lastGood = Optional.of(now);
        nextPause = FIRST_PAUSE;
        log.info("backup written and verified: {}", added.file());
        directory.trim(config.keep(), now);
        problem = Optional.empty();
    }

    private static String describePartial(BackupDirectory.Added backup) {
        return backup.file() + " is partial. It has everything but "
                + backup.failures().size() + " parts, among them "
                + backup.failures().stream()
                        .limit(MAX_NAMED)
                        .map(failure -> (failure.isOfRecords() ? "damaged records" : "room " + failure.room()) + " ("
                                + failure.reason() + ")")
                        .collect(Collectors.joining(", "));
    }

    private void failed(Exception failure) {
        boolean isTransient = failure instanceof StoreException && !(failure instanceof StoreUnusableException);
        retryLater(isTransient ? Level.WARN : Level.ERROR, reasonOf(failure));
        log.debug("the cause of the failed backup", failure);
    }

    private void retryLater(Level level, String reason) {
        pausedAt = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        pause = nextPause.compareTo(config.every()) < 0 ? nextPause : config.every();
        nextPause = pause.multipliedBy(2);
        problem = Optional.of(reason);
        log.atLevel(level).log("the backup failed, and is tried again in {} s: {}", pause.toSeconds(), reason);
    }

    private static String reasonOf(Exception failure) {
        if (failure instanceof AccessDeniedException denied) {
            return "the user of the node has no permission for " + denied.getFile();
        }
        if (failure instanceof FileAlreadyExistsException exists) {
            return "the file " + exists.getFile() + " is in the way";
        }
        return failure.getMessage() == null ? failure.toString() : failure.getMessage();
    }

    /** Abandons a backup that is being written. */
    @Override
    public void close() {
        worker.close();
    }
}
