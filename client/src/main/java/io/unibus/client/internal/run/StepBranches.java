package io.unibus.client.internal.run;

import io.unibus.client.internal.runtime.BoundedWaits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/** Knows within which steps each thread of a run works, and runs the work of a step on other threads. Thread-safe. */
final class StepBranches {
    private final RunOrder order;
    private final RunThreads threads;
    private final Thread handler = Thread.currentThread();
    private final Map<Thread, List<RunOperation>> enclosing = new ConcurrentHashMap<>();

    StepBranches(RunOrder order, RunThreads threads) {
        this.order = order;
        this.threads = threads;
    }

    /** Returns the steps within which the caller runs, the innermost first. */
    List<RunOperation> enclosingSteps() {
        return enclosing.getOrDefault(Thread.currentThread(), List.of());
    }

    List<RunOperation> stepsOfHandler() {
        return enclosing.getOrDefault(handler, List.of());
    }

    <T> T inside(RunOperation step, Callable<T> code) throws Exception {
        List<RunOperation> before = enclosing.put(
                Thread.currentThread(),
                Stream.concat(Stream.of(step), step.outer.stream()).toList());
        try {
            return code.call();
        } finally {
            enclosing.compute(Thread.currentThread(), (thread, steps) -> before);
        }
    }

    /** Returns or throws as the first branch of the caller's step does, and interrupts the others. */
    <T> T first(List<? extends Callable<T>> branches) throws Exception {
        RunOperation step = enclosingSteps().get(0);
        step.hasThreads = true;
        List<FutureTask<T>> tasks = branches.stream()
                .map(branch -> new FutureTask<>(() -> inside(step, branch)))
                .toList();
        CompletableFuture<FutureTask<T>> winner = new CompletableFuture<>();
        order.changePace(pace -> pace.expectBranches(tasks.size()));
        tasks.forEach(task -> threads.start(() -> {
            order.changePace(RunPace::enterBranch);
            runAndReport(task, winner);
            seal(step, winner); // before another branch gets an outcome
            order.changePace(RunPace::leaveBranch);
        }));
        return outcomeOf(await(step, tasks, winner, BoundedWaits.FOR_EVER).orElseThrow());
    }

    /** Runs the work of the caller's step, and returns empty if it has interrupted that after a time. */
    <T> Optional<T> within(Duration limit, Callable<T> work) throws Exception {
        RunOperation step = enclosingSteps().get(0);
        step.hasThreads = true;
        step.hasTimeOut = true;
        FutureTask<T> task = new FutureTask<>(() -> inside(step, work));
        CompletableFuture<FutureTask<T>> ended = new CompletableFuture<>();
        threads.start(() -> runAndReport(task, ended));
        return await(step, List.of(task), ended, limit).isPresent() ? Optional.of(outcomeOf(task)) : Optional.empty();
    }

    private static <T> void runAndReport(FutureTask<T> task, CompletableFuture<FutureTask<T>> first) {
        task.run();
        Thread.interrupted(); // the thread goes back to its pool
        first.complete(task);
    }

    private <T> Optional<FutureTask<T>> await(
            RunOperation step, List<FutureTask<T>> tasks, CompletableFuture<FutureTask<T>> first, Duration limit) {
        try {
            return threads.await(first, limit) ? Optional.of(first.join()) : Optional.empty();
        } finally {
            seal(step, first);
            tasks.forEach(task -> task.cancel(true));
        }
    }

    private static <T> T outcomeOf(FutureTask<T> ended) throws Exception {
        try {
            return ended.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    private <T> void seal(RunOperation step, CompletableFuture<FutureTask<T>> first) {
        Optional<Throwable> error = first.isDone() ? errorOf(first.join()) : Optional.empty();
        order.seal(step, first.isDone() && error.isEmpty(), error);
    }

    private static Optional<Throwable> errorOf(FutureTask<?> ended) {
        try {
            ended.get();
            return Optional.empty();
        } catch (ExecutionException | InterruptedException | RuntimeException | StackOverflowError e) {
            // A task that has ended does not notice an interrupt. It prints its error, which can throw too.
            return Optional.of(e);
        }
    }
}
