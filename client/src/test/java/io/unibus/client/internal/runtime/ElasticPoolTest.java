package io.unibus.client.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.Polling;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Uses real threads, and a timer that ticks when the test says so. */
final class ElasticPoolTest {
    private final Queue<Runnable> due = new ConcurrentLinkedQueue<>();
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1) {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            due.add(task);
            return super.schedule(() -> {}, 0, unit);
        }
    };
    private final ElasticPool pool = new ElasticPool("test", 2, 8, timer);
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final Semaphore begun = new Semaphore(0);
    private final Semaphore mayEnd = new Semaphore(0);
    private final Semaphore ended = new Semaphore(0);

    @AfterEach
    void end() throws InterruptedException {
        pool.shutDown(true);
        timer.shutdownNow();
        for (Thread thread : threads) {
            thread.join();
        }
    }

    private void addBlockingTasks(int count) {
        for (int i = 0; i < count; i++) {
            pool.execute(() -> {
                threads.add(Thread.currentThread());
                begun.release();
                try {
                    mayEnd.acquire();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
                ended.release();
            });
        }
    }

    private void tick() {
        Optional.ofNullable(due.poll()).ifPresent(Runnable::run);
    }

    @Test
    void aBurstRunsOnTheUsualThreads() throws InterruptedException {
        addBlockingTasks(100);
        mayEnd.release(100);
        ended.acquire(100);

        assertThat(threads).hasSize(2).allMatch(Thread::isDaemon);
    }

    @Test
    void aTrickleAfterABurstUsesOneThreadSoThatTheOthersCanEnd() throws InterruptedException {
        addBlockingTasks(2);
        begun.acquire(2);
        mayEnd.release(2);
        ended.acquire(2);
        Set<Thread> used = ConcurrentHashMap.newKeySet();

        for (int task = 0; task < 6; task++) {
            Polling.everyMillis(1)
                    .await(
                            "idle threads",
                            () -> threads.stream().allMatch(one -> one.getState() == Thread.State.TIMED_WAITING));
            pool.execute(() -> {
                used.add(Thread.currentThread());
                ended.release();
            });
            ended.acquire();
        }

        assertThat(used).hasSize(1);
    }

    @Test
    void blockedThreadsAreDoubledUpToTheSecondLimit() throws InterruptedException {
        addBlockingTasks(20);
        begun.acquire(2);
        tick();
        begun.acquire(2);
        tick();
        begun.acquire(4);
        tick();
        mayEnd.release(20);
        ended.acquire(20);

        assertThat(threads).hasSize(8);
    }

    @Test
    void aShutdownFinishesTheTasksThatWaitAndDiscardsLaterOnes() throws InterruptedException {
        addBlockingTasks(5);
        pool.shutDown(false);
        addBlockingTasks(5);
        mayEnd.release(10);
        pool.awaitEnd(Long.MAX_VALUE);

        assertThat(ended.availablePermits()).isEqualTo(5);
    }

    @Test
    void thePoolShrinksWhenTheBlockedTasksHaveEnded() throws InterruptedException {
        addBlockingTasks(4);
        tick();
        begun.acquire(4);
        tick();
        mayEnd.release(4);
        ended.acquire(4);

        long begin = System.nanoTime();
        Polling.everyMillis(1).await("the usual size, at which the pool sets no timer", () -> {
            tick();
            return due.isEmpty() && threads.stream().filter(Thread::isAlive).count() <= 2;
        });
        // Idle threads would end by themselves after 30 s.
        FullTier.requireWithin("shrinking", Duration.ofNanos(System.nanoTime() - begin), Duration.ofSeconds(10));
    }
}
