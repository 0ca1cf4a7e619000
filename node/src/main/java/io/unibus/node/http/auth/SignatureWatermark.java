package io.unibus.node.http.auth;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;

/**
 * Keeps the latest creation time of all verified signatures in a file, which survives a crash of the process. After a
 * restart the nonces are lost, so signatures that are not newer than the watermark are refused. The file has eight
 * bytes, big endian: seconds since 1970. Thread-safe.
 */
final class SignatureWatermark {
    /** More than a node can be unsure of its own time after a restart. */
    private static final Duration MARGIN = Duration.ofMinutes(2);

    @GuardedBy("this")
    private final MappedByteBuffer file;

    private final Instant previous;
    private volatile long latest;

    private SignatureWatermark(MappedByteBuffer file) {
        this.file = file;
        this.latest = file.getLong(0);
        this.previous = Instant.ofEpochSecond(latest);
    }

    /**
     * Opens or creates the file.
     *
     * @throws FatalException when it cannot be written
     */
    static SignatureWatermark open(Path path) {
        try (FileChannel channel =
                FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return new SignatureWatermark(channel.map(FileChannel.MapMode.READ_WRITE, 0, Long.BYTES));
        } catch (IOException | IllegalArgumentException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "cannot store the time of the latest signature in " + path + " (" + e.getMessage()
                            + "): make it writable, or delete it while no node runs",
                    e);
        }
    }

    /**
     * Returns the watermark of the previous process; the beginning of 1970 if there was none.
     *
     * @param limit replaces a watermark that a wrong clock has left far beyond it
     */
    Instant previous(Instant limit) {
        return isFarAfter(limit, previous) ? limit : previous;
    }

    /** Waits after a restart within the second of the watermark, in the rest of which even a new signature would be refused. */
    void awaitEndOfItsSecond(Instant now) {
        if (now.getEpochSecond() == previous.getEpochSecond()) {
            try {
                Thread.sleep(Duration.between(now, previous.plusSeconds(1)).toMillis() + 1);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Raises the watermark to the creation time of a verified signature. Called before the request is answered. */
    void record(Instant signed) {
        long seconds = signed.getEpochSecond();
        if (seconds > latest) {
            raise(seconds);
        }
    }

    /** Lowers the watermark to the latest time that a signature can have now, if a wrong clock has left it far beyond that. */
    synchronized void lowerTo(Instant limit) {
        if (isFarAfter(limit, Instant.ofEpochSecond(latest))) {
            latest = limit.getEpochSecond();
            file.putLong(0, latest);
        }
    }

    private static boolean isFarAfter(Instant limit, Instant time) {
        return time.isAfter(limit.plus(MARGIN));
    }

    private synchronized void raise(long seconds) {
        if (seconds > latest) {
            file.putLong(0, seconds);
            latest = seconds;
        }
    }
}
