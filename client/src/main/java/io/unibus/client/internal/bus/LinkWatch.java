package io.unibus.client.internal.bus;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Tells a dead connection from a slow one. On a slow network a ping and its answer wait behind large messages, so a connection
 * counts as dead only if nothing at all arrives while a ping is unanswered.
 *
 * <p>During an upload on {@code /bus}, the server answers the pings of {@link WebSocketOutput}. Its own port has nothing
 * like them, and a socket does not tell what has left its buffer. So there, a second connection shows that the server lives.
 * Not thread-safe.
 */
final class LinkWatch {
    static final Duration INTERVAL = Duration.ofMillis(500);

    /** With the interval in which the ping was sent, this makes 4 s at most. */
    private static final Duration SILENCE_LIMIT = Duration.ofMillis(3_500);

    /** The lowest rate of an upload that explains a silence: 128 kbit/s. */
    private static final long MIN_BYTES_PER_SECOND = 16_000;

    /** Nothing explains a longer silence. */
    private static final long MAX_SILENT_SECONDS = 75;

    /** Counts that only grow. The last is the progress of HTTP downloads that compete with the connection. */
    record Traffic(long bytesWritten, long reads, long pings, long pongs, long slowDownloads) {}

    /** The connection that is watched. */
    interface Line {
        Traffic traffic();

        /** Returns whether the same server greets a new connection in time. */
        boolean isServerAlive(Duration limit);
    }

    private final Line line;
    private final LongSupplier nanoTime;
    private Traffic previous = new Traffic(0, 0, 0, 0, 0);

    /** Its bytes have reached the server once a later ping is answered. */
    private Traffic mark = previous;

    private long confirmedBytes;

    /** Counted in intervals, so that a pause of this process is not taken for silence. */
    private Duration silence = Duration.ZERO;

    /** The length of the silence at the last other sign of life. */
    private Duration explained = Duration.ZERO;

    LinkWatch(Line line, LongSupplier nanoTime) {
        this.line = line;
        this.nanoTime = nanoTime;
    }

    /** Returns whether the connection still counts as alive. Call it after each {@link #INTERVAL}. Blocks for at most 3 s. */
    boolean check() {
        Traffic now = line.traffic();
        boolean isSilent = previous.pings() > now.pongs() && now.reads() == previous.reads();
        boolean isCrowdedOut = now.slowDownloads() != previous.slowDownloads();
        previous = now;
        if (now.pongs() > mark.pings()) {
            confirmedBytes = mark.bytesWritten();
            mark = now;
        }
        if (!isSilent) {
            silence = Duration.ZERO;
            explained = Duration.ZERO;
            return true;
        }
        silence = silence.plus(INTERVAL);
        long uploadSeconds = Math.min(MAX_SILENT_SECONDS, (now.bytesWritten() - confirmedBytes) / MIN_BYTES_PER_SECOND);
        if (isCrowdedOut && silence.toSeconds() < MAX_SILENT_SECONDS) {
            explained = silence;
        } else if (silence.toSeconds() < uploadSeconds && timeLeft().toMillis() > 0) {
            askServer();
        }
        return timeLeft().toMillis() > 0 || line.traffic().reads() != now.reads();
    }

    private Duration timeLeft() {
        return SILENCE_LIMIT.plus(explained).minus(silence);
    }

    private void askServer() {
        long begin = nanoTime.getAsLong();
        boolean isAlive = line.isServerAlive(timeLeft());
        silence = silence.plusNanos(nanoTime.getAsLong() - begin);
        explained = isAlive ? silence : explained;
    }
}
