package io.unibus.benchmarks;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The path of a message from one peer to another, and its measurements. The receiver calls {@link #arrived}. */
final class MessagePath {
    static final Duration LIMIT = Duration.ofSeconds(30);
    /** The maximum number of bytes in flight between the two peers, far below the limit of any queue. */
    private static final long WINDOW = 8L << 20;

    private final Consumer<byte[]> publish;
    private final AtomicLong received = new AtomicLong();

    /** Gets the time of arrival of the message that is under way alone. */
    private volatile @Nullable CompletableFuture<Long> arrival;

    MessagePath(Consumer<byte[]> publish) {
        this.publish = publish;
    }

    static byte[] randomBytes(int size) {
        byte[] data = new byte[size];
        ThreadLocalRandom.current().nextBytes(data);
        return data;
    }

    void arrived() {
        CompletableFuture<Long> awaited = arrival;
        received.incrementAndGet();
        if (awaited != null) {
            awaited.complete(System.nanoTime());
        }
    }

    /** Returns the rate of a burst of messages. */
    double perSecond(int size, Duration duration) throws IOException {
        byte[] data = randomBytes(size);
        long most = Math.min(WINDOW / size, 32_768);
        long first = received.get();
        long sent = 0;
        long begin = System.nanoTime();
        while (System.nanoTime() - begin < duration.toNanos()) {
            for (int i = 0; i < 16; i++) {
                publish.accept(data);
            }
            sent += 16;
            awaitReceived(first + sent - most);
        }
        awaitReceived(first + sent);
        return sent * 1e9 / (System.nanoTime() - begin);
    }

    /** Returns the median latency of messages that are sent one at a time. */
    double aloneMicros(int size, int count) throws Exception {
        byte[] data = randomBytes(size);
        List<Double> micros = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            micros.add(sendAlone(data) / 1e3);
        }
        return Stats.of(micros).median();
    }

    /** Sends a message, and returns the nanoseconds until its handler ran. Does not poll, which would take a processor from it. */
    private long sendAlone(byte[] data) throws Exception {
        CompletableFuture<Long> awaited = new CompletableFuture<>();
        arrival = awaited;
        long begin = System.nanoTime();
        publish.accept(data);
        long end = awaited.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        arrival = null;
        return end - begin;
    }

    private void awaitReceived(long count) throws IOException {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (received.get() < count) {
            if (System.nanoTime() - deadline >= 0) {
                throw new IOException(received + " of " + count + " messages have come");
            }
            Thread.onSpinWait();
            LockSupport.parkNanos(1_000);
        }
    }
}
