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
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Makes a backup whenever the last good one is too old, also across restarts, and then deletes the oldest. It makes none of an
 * unused store, and one at once after a {@link BackupRequest}. While it runs, the host's clock only names the files. Only its own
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
    private final BackupRequest request;
    private final BooleanSupplier isInUse;
    private final BackupSource source;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final PeriodicService worker = new PeriodicService("backup", log);

    /** The beginning of the last good backup, by the monotonic clock. */
    private volatile Optional<Duration> lastGood = Optional.empty();

    private volatile Optional<String> problem = Optional.empty();

    // Only for the worker.
    private boolean wasInUse;
    private Duration pausedUntil;
    private Duration nextPause = FIRST_PAUSE;

    /**
     * @param node the name of this node, with which the names of its backups begin
     * @param isInUse tells whether the store has anything to back up
     */
    public BackupKeeper(
            BackupConfig config,
            String node,
            BackupRequest request,
            BooleanSupplier isInUse,
            BackupSource source,
            InstantSource clock,
            LongSupplier nanoTime) {
        this.config = config;
        this.directory = new BackupDirectory(config.directory(), node);
        this.request = request;
        this.isInUse = isInUse;
        this.source = source;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.pausedUntil = Duration.ofNanos(nanoTime.getAsLong());
    }

    public void start() {
        worker.repeat("the backups", Duration.ofSeconds(1), this::backUpIfDue);
    }

    /** Returns the present state, without waiting for a backup or for the disk. */
    public BackupState state() {
        return new BackupState(config, age(), problem);
    }

    private Optional<Duration> age() {
        return lastGood.map(begun -> now().minus(begun));
    }

    private Duration now() {
        return Duration.ofNanos(nanoTime.getAsLong());
    }

    void backUpIfDue() {
        if (now().compareTo(pausedUntil) < 0) {
            return;
        }
        try {
            if (!wasInUse && !begin()) {
                return;
            }
            boolean isRequested = request.exists();
            if (isRequested
                    || age().filter(age -> age.compareTo(config.every()) < 0).isEmpty()) {
                backUp(isRequested);
            }
        } catch (IOException | RuntimeException e) {
            if (!worker.isClosed()) {
                failed(e);
            }
        }
    }

    /** Continues the schedule of the directory, if the store is in use. Otherwise no backup there will have what it gets. */
    private boolean begin() throws IOException {
        try {
            if (!isInUse.getAsBoolean()) {
                request.place();
                return false;
            }
        } catch (StoreUnusableException e) {
            throw e;
        } catch (StoreException e) { // as without a quorum, which the node reports anyway
            log.debug("the store cannot be read for a backup yet: {}", e.getMessage());
            return false;
        }
        lastGood = directory
                .newest()
                .map(time -> Duration.between(time, clock.instant()))
                .filter(age -> !age.isNegative())
                .map(age -> now().minus(age));
        problem = Optional.empty();
        wasInUse = true;
        return true;
    }

    /** @param isRequested whether it follows an import. It then displaces none, since the import may need its file again */
    private void backUp(boolean isRequested) throws IOException {
        ProgressListener untilClosed = (step, done, total) -> {
            if (worker.isClosed()) {
                throw new CancellationException();
            }
        };
        Duration begun = now();
        if (!isRequested) {
            directory.trim(config.keep()); // makes the space that the one after an import has taken
        }
        BackupDirectory.Added added = directory.add(clock.instant(), source, untilClosed);
        directory.deletePartialsExcept(added.file());
        if (!added.failures().isEmpty()) {
            retryLater(Level.WARN, describePartial(added));
            return;
        }
        lastGood = Optional.of(begun);
        log.info("backup written and verified: {}", added.file());
        if (isRequested) {
            request.remove();
        } else {
            directory.trim(config.keep());
        }
        nextPause = FIRST_PAUSE;
        problem = Optional.empty();
    }

    private static String describePartial(BackupDirectory.Added backup) {
        return backup.file() + " is partial. It has everything but "
                + backup.failures().size() + " parts, among them "
                + backup.failures().stream()
                        .limit(MAX_NAMED)
                        .map(failure -> (failure.isOfRecords() ? "records" : "room " + failure.room()) + " ("
                                + failure.reason() + ")")
                        .collect(Collectors.joining(", "));
    }

    private void failed(Exception failure) {
        boolean isTransient = failure instanceof StoreException && !(failure instanceof StoreUnusableException);
        retryLater(isTransient ? Level.WARN : Level.ERROR, reasonOf(failure));
        log.debug("the cause of the failed backup", failure);
    }

    private void retryLater(Level level, String reason) {
        Duration pause = nextPause.compareTo(config.every()) < 0 ? nextPause : config.every();
        pausedUntil = now().plus(pause);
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
