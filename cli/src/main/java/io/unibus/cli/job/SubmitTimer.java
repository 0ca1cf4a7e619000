package io.unibus.cli.job;

import io.unibus.client.UnreachableException;
import io.unibus.client.job.JobQueue;
import io.unibus.gateway.thread.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Bounds a submission together with the connection that it needs first. */
final class SubmitTimer {
    private SubmitTimer() {}

    /**
     * Connects on a thread of its own, and submits with the time that is left.
     *
     * @param connection runs an action with the queue
     * @param submission gets the queue and its time-out
     * @throws UnreachableException when the connection takes the whole time. Nothing is submitted then.
     */
    static void run(
            Duration limit, Consumer<Consumer<JobQueue>> connection, BiConsumer<JobQueue, Duration> submission) {
        long start = System.nanoTime();
        CompletableFuture<Boolean> isInTime =
                new CompletableFuture<Boolean>().completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS);
        Consumer<JobQueue> whenConnected = jobs -> {
            if (isInTime.complete(true)) {
                long left = limit.minusNanos(System.nanoTime() - start).toMillis();
                submission.accept(jobs, Duration.ofMillis(Math.max(1, left)));
            }
        };
        CompletableFuture<?> ended = CompletableFuture.runAsync(
                        () -> connection.accept(whenConnected), task -> DaemonThreads.start("submit", task))
                .whenComplete((done, failure) -> isInTime.complete(true));
        if (!isInTime.join()) {
            throw new UnreachableException("the job was not sent within its time-out, since no node has answered:"
                    + " check the node with `unibus status`, and submit again");
        }
        try {
            ended.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
