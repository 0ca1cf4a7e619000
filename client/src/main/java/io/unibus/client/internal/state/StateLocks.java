package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import java.io.IOException;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The named locks of one user of a state directory. A lock excludes all other holders, in this process and in others,
 * is not reentrant, and ends with its process. Thread-safe; closing releases all that are still held.
 */
public final class StateLocks implements AutoCloseable {
    public static final String FILE = "lock";

    /** The longest wait for another process to write one file. */
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(10);

    private static final long MAX_PAUSE_MILLIS = 20;

    private final Path directory;
    private final LockFile file;
    private final Duration timeout;
    private final Map<String, FileLock> held = new HashMap<>();
    private boolean closed;

    private StateLocks(Path directory, LockFile file, Duration timeout) {
        this.directory = directory;
        this.file = file;
        this.timeout = timeout;
    }

    /**
     * Begins to use a directory.
     *
     * @param directory its real path
     * @param timeout the longest wait in {@link #acquire}
     */
    public static StateLocks open(Path directory, Duration timeout) throws IOException {
        return new StateLocks(directory, LockFile.share(directory.resolve(FILE)), timeout);
    }

    /** Takes a lock until {@link #release}. Returns false when another holder keeps it. */
    public boolean acquire(String name) {
        return await(directory, timeout, () -> tryAcquire(name)).isPresent();
    }

    /** Reads or changes a file of the directory while no other process does, and returns the result. */
    public <T> T call(Path guarded, Supplier<T> action) {
        String name = guarded.getFileName().toString();
        if (await(directory, WRITE_TIMEOUT, () -> tryAcquire(name)).isEmpty()) {
            throw StateDirectoryException.inUse(
                    guarded + " has been locked by another process for " + WRITE_TIMEOUT.toSeconds()
                            + " s: continue or end that process if it is suspended, and check the disk");
        }
        try {
            return action.get();
        } finally {
            release(name);
        }
    }

    /** Changes a file of the directory while no other process does. */
    public void run(Path guarded, Runnable action) {
        call(guarded, () -> {
            action.run();
            return true;
        });
    }

    private synchronized Optional<FileLock> tryAcquire(String name) throws IOException {
        if (closed) {
            throw new StateDirectoryException("the state directory " + directory + " was closed: open it again");
        }
        Optional<FileLock> lock = file.tryLock(name);
        lock.ifPresent(taken -> held.put(name, taken));
        return lock;
    }

    public synchronized void release(String name) {
        FileLock lock = held.remove(name);
        try {
            if (lock != null) {
                lock.release();
            }
        } catch (IOException e) {
            throw unusable(directory, e);
        }
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        List.copyOf(held.keySet()).forEach(this::release);
        try {
            file.release();
        } catch (IOException e) {
            throw unusable(directory, e);
        }
    }

    private interface Attempt<T> {
        Optional<T> make() throws IOException;
    }

    /** Repeats an attempt until it succeeds or the time is over, since file locks have no timed wait. */
    private static <T> Optional<T> await(Path directory, Duration limit, Attempt<T> attempt) {
        long deadline = System.nanoTime() + limit.toNanos();
        try {
            for (long pause = 1; ; pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
                Optional<T> result = attempt.make();
                if (result.isPresent() || System.nanoTime() - deadline >= 0) {
                    return result;
                }
                Thread.sleep(pause);
            }
        } catch (IOException e) {
            throw unusable(directory, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StateDirectoryException("interrupted while waiting for the state directory " + directory, e);
        }
    }

    private static StateDirectoryException unusable(Path directory, IOException e) {
        return new StateDirectoryException("cannot use the locks in " + directory.resolve(FILE) + ": " + e, e);
    }
}
