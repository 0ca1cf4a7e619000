package io.unibus.cli.job;

import io.unibus.client.internal.relay.WriteGate;
import io.unibus.gateway.thread.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Bounds a submission together with the connection that it needs first. */
final class SubmitTimer {
    private SubmitTimer() {}

    /**
     * Runs a command on a thread of its own, and throws if it has not stored its job in time. The error says whether it may yet be stored.
     *
     * @param command gets the action with which it reports that the job is stored
     */
    static void run(Duration limit, Consumer<Runnable> command) {
        WriteGate gate = new WriteGate();
        CompletableFuture<Boolean> isInTime =
                new CompletableFuture<Boolean>().completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS);
        CompletableFuture<Boolean> ended = CompletableFuture.supplyAsync(
                        () -> gate.guard(() -> {
                            command.accept(() -> isInTime.complete(true));
                            return true;
                        }),
                        task -> DaemonThreads.start("submit", task))
                .whenComplete((done, failure) -> isInTime.complete(true));
        if (!isInTime.join()) {
            throw gate.expire();
        }
        try {
            ended.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
