package io.unibus.client.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Limits how many threads connect to a node at once: to one after a time-out, and to one more after each success. After a failover all
 * threads of a client need a new connection. A busy machine may finish none of so many TLS handshakes in time, and their repetitions
 * would keep it busy. Thread-safe.
 */
final class ConnectTurns {
    @GuardedBy("this")
    private Round current = new Round(Integer.MAX_VALUE);

    /** Gets a connection, in a limited time. */
    interface Attempt<T> {
        T connect() throws IOException;
    }

    /** The attempts that began since the last time-out. Older ones neither hold up nor fail them. */
    private static final class Round {
        long allowed;
        int running;

        Round(long allowed) {
            this.allowed = allowed;
        }
    }

    /**
     * Waits for a turn, and makes the attempt.
     *
     * @throws ConnectTimeoutException also if there is no turn within the limit, or if the attempt ahead times out, so that a silent
     *     node costs each thread only one time-out
     */
    <T> T take(Duration limit, Attempt<T> attempt) throws IOException, InterruptedException {
        Round round = begin(System.nanoTime() + limit.toNanos());
        try {
            T connection = attempt.connect();
            succeeded(round);
            return connection;
        } catch (ConnectTimeoutException e) {
            timedOut(round);
            throw e;
        } finally {
            end(round);
        }
    }

    private synchronized Round begin(long deadline) throws ConnectTimeoutException, InterruptedException {
        Round round = current;
        while (round.running >= round.allowed) {
            long left = deadline - System.nanoTime();
            TimeUnit.NANOSECONDS.timedWait(this, left);
            if (left <= 0 || !round.equals(current)) {
                throw new ConnectTimeoutException();
            }
        }
        round.running++;
        return round;
    }

    private synchronized void succeeded(Round round) {
        round.allowed++;
    }

    private synchronized void timedOut(Round round) {
        if (round.equals(current)) {
            current = new Round(1);
        }
    }

    private synchronized void end(Round round) {
        round.running--;
        notifyAll();
    }
}
