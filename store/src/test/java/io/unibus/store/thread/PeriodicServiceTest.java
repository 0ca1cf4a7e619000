package io.unibus.store.thread;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

final class PeriodicServiceTest {
    @Test
    void loopOutlivesExceptionsAndEndsWithItsService() throws InterruptedException {
        AtomicInteger passes = new AtomicInteger();
        CompletableFuture<Thread> waiting = new CompletableFuture<>();
        try (PeriodicService service = new PeriodicService("test", NOPLogger.NOP_LOGGER)) {
            service.repeat("the test", Duration.ZERO, () -> {
                if (passes.incrementAndGet() < 3) {
                    throw new IllegalStateException("bug");
                }
                waiting.complete(Thread.currentThread());
                Thread.sleep(Long.MAX_VALUE);
            });
            assertThat(waiting).succeedsWithin(HangLimit.DURATION);
        }

        waiting.join().join(HangLimit.DURATION.toMillis());
        assertThat(waiting.join().isAlive()).isFalse();
        assertThat(passes).hasValue(3);
    }
}
