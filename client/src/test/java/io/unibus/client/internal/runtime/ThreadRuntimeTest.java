package io.unibus.client.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.ClientClosedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ThreadRuntimeTest {
    /** Longer than the test may take, so that a lost signal fails it. */
    private static final Duration FOR_EVER = Duration.ofHours(1);

    private final ThreadRuntime runtime = new ThreadRuntime(Optional.empty());

    @AfterEach
    void end() {
        runtime.shutDown(Duration.ofSeconds(1));
    }

    @Test
    void noSignalIsLost() {
        AtomicInteger done = new AtomicInteger();
        for (int i = 1; i <= 1_000; i++) {
            int expected = i;
            runtime.executor(ClientRuntime.Work.SENDING).execute(() -> {
                done.incrementAndGet();
                runtime.signal();
            });
            assertThat(runtime.await(() -> done.get() == expected, FOR_EVER)).isTrue();
        }
    }

    @Test
    void aWaitEndsAtItsLimit() {
        assertThat(runtime.await(() -> false, Duration.ofMillis(1))).isFalse();
    }

    @Test
    void anInterruptEndsAWaitAndStaysSet() {
        Thread.currentThread().interrupt();

        assertThatExceptionOfType(ClientClosedException.class).isThrownBy(() -> runtime.await(() -> false, FOR_EVER));
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void onlyHandlersRunOnTheExecutorOfTheProgram() {
        Executor given = Runnable::run;
        ThreadRuntime shared = new ThreadRuntime(Optional.of(given));

        assertThat(ClientRuntime.Work.values())
                .filteredOn(work -> shared.executor(work).equals(given))
                .containsExactly(ClientRuntime.Work.HANDLERS);
        shared.shutDown(Duration.ZERO);
    }

    @Test
    void blockedWorkDelaysNoOtherKindAndEndsWithTheRuntime() throws InterruptedException {
        List<Thread> threads = new CopyOnWriteArrayList<>();
        CountDownLatch begun = new CountDownLatch(ClientRuntime.Work.values().length + 1);
        Runnable block = () -> {
            threads.add(Thread.currentThread());
            begun.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
        for (ClientRuntime.Work work : ClientRuntime.Work.values()) {
            runtime.executor(work).execute(block);
        }
        runtime.schedule(Duration.ZERO, block);
        begun.await();

        runtime.shutDown(Duration.ofMillis(20));

        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(threads)
                .doesNotHaveDuplicates()
                .allMatch(thread -> thread.getName().startsWith("unibus-"));
    }

    @Test
    void aHandlerThatIgnoresInterruptsDoesNotHoldUpTheShutdown() throws InterruptedException {
        Semaphore mayEnd = new Semaphore(0);
        CompletableFuture<Thread> handler = new CompletableFuture<>();
        runtime.executor(ClientRuntime.Work.HANDLERS).execute(() -> {
            handler.complete(Thread.currentThread());
            mayEnd.acquireUninterruptibly();
        });
        Thread thread = handler.join();

        runtime.shutDown(Duration.ofMillis(20));

        assertThat(thread.isAlive()).isTrue();
        mayEnd.release();
        thread.join();
    }
}
