package io.unibus.gateway.forward;

import java.io.IOException;
import java.net.SocketException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Tells the reader of a socket of a reset that its writer has met. The kernel reports a reset only once, so the reader would see an
 * ordinary end, and truncated input would look complete. Thread-safe.
 */
public final class ResetDetector {
    /** A write that stays blocked for this long after the end of the input has met no reset. */
    private static final long WRITE_MILLIS = 1_000;

    private final ReentrantLock writeLock = new ReentrantLock(true);
    private volatile boolean wasReset;

    /** A blocking write to the socket. */
    public interface Write {
        void run() throws IOException;
    }

    /** Makes a write. All writes to the socket must go through here. */
    public void write(Write write) throws IOException {
        writeLock.lock();
        try {
            write.run();
        } catch (IOException e) {
            if (!failsAlike(write, e)) {
                wasReset = true;
            }
            throw e;
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Repeats a failed write, which then meets a broken pipe. The first failure was the same only if the input had ended in order. Java
     * has no number for these errors, and their words depend on the system's language.
     */
    private static boolean failsAlike(Write write, IOException first) {
        try {
            write.run();
            return false;
        } catch (IOException second) {
            return Objects.equals(first.getMessage(), second.getMessage());
        }
    }

    /** Checks that the end of the input was an orderly one. */
    public void requireNoReset() throws SocketException, InterruptedException {
        if (writeLock.tryLock(WRITE_MILLIS, TimeUnit.MILLISECONDS)) {
            writeLock.unlock();
        }
        if (wasReset) {
            throw new SocketException("the other side has reset the connection");
        }
    }
}
