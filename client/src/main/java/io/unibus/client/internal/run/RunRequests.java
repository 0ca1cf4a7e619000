package io.unibus.client.internal.run;

import io.unibus.client.ClientException;
import io.unibus.client.internal.run.RunDivergence.Sequel;
import io.unibus.client.internal.run.RunOperation.State;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobSleepException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Has the host save a run's events, watch its waits and park its job. Guarded by its {@link RunOrder}, apart from the methods that wait. */
final class RunRequests {
    private record Watch(List<String> waits, RunHost.State state, CompletableFuture<RunHost.Wake> wake) {}

    private final IncomingJob job;
    private final RunHost host;
    private final RunThreads threads;
    private final OpenOperations open;
    private final RunEvents events;
    private final Executor order;
    private final Consumer<RuntimeException> failRun;
    private final CompletableFuture<Boolean> parked = new CompletableFuture<>();

    /** The cancelled questions that the host has not withdrawn yet. */
    private final List<String> withdrawn = new ArrayList<>();

    /** The threads that know that the job has parked. What they begin now is their reaction to that, such as an undo. */
    private final Set<Thread> sleepers = new HashSet<>();

    private Optional<Watch> watch = Optional.empty();
    private int saves;
    private boolean isParking;

    /** @param order runs a task with the lock, and then applies the rules */
    RunRequests(
            IncomingJob job,
            RunHost host,
            OpenOperations open,
            RunEvents events,
            Executor order,
            Consumer<RuntimeException> failRun) {
        this.job = job;
        this.host = host;
        this.threads = host.threads();
        this.open = open;
        this.events = events;
        this.order = order;
        this.failRun = failRun;
    }

    boolean isSaving() {
        return saves > 0;
    }

    boolean isParking() {
        return isParking;
    }

    /** Returns whether the run has its slot, and waits for no request. */
    boolean letsRunGoOn() {
        return !isSaving() && !isParking && (watch.isEmpty() || isWatched(RunHost.State.BUSY));
    }

    void withdraw(String question) {
        withdrawn.add(question);
    }

    boolean hasWithdrawals() {
        return !withdrawn.isEmpty();
    }

    /** Takes note that the caller withdraws a question itself. */
    void leaveWithdrawal(String question) {
        withdrawn.removeIf(question::equals);
    }

    void save() {
        List<String> questions = List.copyOf(withdrawn);
        withdrawn.clear();
        events.sendToSave();
        saves++;
        threads.start(() -> {
            perform(() -> host.save(questions));
            order.execute(() -> saves--);
        });
    }

    /** Asks for the slot back, if the run has lent it. */
    void resume() {
        if (isWatched(RunHost.State.IDLE) && !isParking) {
            watch(RunHost.State.RESUMING);
        }
    }

    /** Has the host watch the pending waits. */
    void rest(boolean isIdle) {
        if (isIdle) {
            events.send();
            watch(RunHost.State.IDLE);
        } else if (!pendingNames().equals(watch.map(Watch::waits).orElse(List.of()))) {
            watch(RunHost.State.BUSY);
        }
    }

    void stopWatching() {
        if (watch.isPresent()) {
            watch = Optional.empty();
            var unused = host.watch(List.of(), RunHost.State.BUSY);
        }
    }

    private List<String> pendingNames() {
        return open.in(State.PENDING).map(operation -> operation.stored).toList();
    }

    private boolean isWatched(RunHost.State state) {
        return watch.filter(last -> last.state() == state).isPresent();
    }

    private void watch(RunHost.State state) {
        List<String> waits = pendingNames();
        Watch next = new Watch(waits, state, host.watch(waits, state));
        watch = Optional.of(next);
        var unused = next.wake()
                .thenAccept(wake -> threads.start(() -> {
                    List<Runnable> requests = new ArrayList<>();
                    perform(() -> order.execute(() -> wake(next, wake, requests::add)));
                    requests.forEach(Runnable::run);
                }));
    }

    private void wake(Watch answered, RunHost.Wake wake, Executor withoutLock) {
        if (isParking || !watch.equals(Optional.of(answered))) {
            return;
        }
        watch = Optional.empty();
        if (wake.asksToPark()) {
            park(answered.waits(), withoutLock);
        } else {
            open.in(State.PENDING)
                    .filter(operation -> wake.ready().contains(operation.stored))
                    .forEach(operation -> operation.release(State.STARTED));
        }
    }

    private void park(List<String> waits, Executor withoutLock) {
        List<String> questions = List.copyOf(withdrawn);
        boolean mustSave = !questions.isEmpty() || events.mustSaveBeforeParking();
        events.send();
        end(withoutLock, () -> {
            if (mustSave) {
                host.save(questions);
            }
            host.park(waits);
        });
    }

    /** Ends a run that has diverged. */
    void leave(RunDivergence divergence) {
        boolean mustSave = divergence.sequel() != Sequel.STICK_UNPACED && events.markPace(divergence.gated());
        end(threads::start, () -> {
            if (mustSave) {
                host.save(List.of());
            }
            if (divergence.sequel() == Sequel.PACE) {
                StepLog.paced(job, divergence.reason());
                host.restart();
            } else {
                host.stick(divergence.reason());
            }
        });
    }

    private void end(Executor withoutLock, Runnable request) {
        fallAsleep();
        withoutLock.execute(() -> {
            try {
                perform(request);
            } finally {
                parked.complete(true);
            }
        });
    }

    /** Takes note that the job itself has ended the attempt. */
    void noteParked() {
        parked.complete(true);
        fallAsleep();
    }

    private void fallAsleep() {
        isParking = true;
        for (RunOperation operation : open.all().toList()) {
            sleepers.add(operation.thread);
            open.refuse(operation, asleep(operation.name));
        }
    }

    /** Takes an operation that begins after the job has parked. */
    void noteLate(String name) {
        if (sleepers.add(Thread.currentThread())) {
            StepLog.late(job, name);
        }
    }

    static JobSleepException asleep(String name) {
        return new JobSleepException("'" + name + "'");
    }

    private void perform(Runnable request) {
        try {
            request.run();
        } catch (RuntimeException e) {
            failRun.accept(e);
        }
    }

    /** Holds a thread until the attempt has ended, so that its end counts neither as a result nor as a failure. */
    void awaitParked() {
        awaitQuietly(parked, BoundedWaits.FOR_EVER);
    }

    /** Returns false if the limit passes before an event, an interrupt and the end of the attempt. */
    boolean awaitQuietly(CompletableFuture<?> event, Duration limit) {
        try {
            return event.isDone() || threads.await(event, limit);
        } catch (ClientException e) {
            return true;
        }
    }
}
