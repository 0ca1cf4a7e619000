package io.unibus.testing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.call.CallPart;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.run.RunEvent;
import io.unibus.client.internal.run.RunHost;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.JobSleepException;
import io.unibus.client.job.SignalWait;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The state that a queue would store for a fake job. A run parks as soon as it is idle. Thread-safe; its job never calls it with a lock. */
final class FakeHost implements RunHost {
    /** The time after which a wait ends beside a step, which may be blocked by a lock that the waiting branch holds. */
    private static final long LONGEST_WAIT_MILLIS = 5_000;

    private static final long SHORTEST_WAIT_MILLIS = 1_000;

    final FakeUndos undos = new FakeUndos();

    private final IncomingJob job;
    private final FakeChildren children;
    private final Consumer<Optional<String>> fallAsleep;
    private final Consumer<String> getStuck;

    @GuardedBy("this")
    private final Map<String, CallPart> steps = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Map<String, Duration> sleeps = new LinkedHashMap<>();

    @GuardedBy("this")
    private final List<RunEvent> events = new ArrayList<>();

    /** The steps in which a queue would store the deadlines and the decisions of waits. */
    @GuardedBy("this")
    private final Set<String> waitSteps = new HashSet<>();

    @GuardedBy("this")
    private final Set<String> joins = new HashSet<>();

    @GuardedBy("this")
    private final FakeWaits waits = new FakeWaits();

    @GuardedBy("this")
    private final FakeSignals signals = new FakeSignals();

    @GuardedBy("this")
    private final FakeQuestions questions = new FakeQuestions(this::actionCount);

    @GuardedBy("this")
    private CompletableFuture<Boolean> alarm = new CompletableFuture<>();

    /** @param fallAsleep ends the attempt, and takes what the job would wait for for ever */
    FakeHost(IncomingJob job, FakeChildren children, Consumer<Optional<String>> fallAsleep, Consumer<String> getStuck) {
        this.getStuck = getStuck;
        this.job = job;
        this.children = children;
        this.fallAsleep = fallAsleep;
    }

    synchronized void add(JobSignal signal) {
        signals.add(signal);
    }

    synchronized void prepareAnswer(String name, String text, String comment) {
        questions.prepare(name, text, comment);
    }

    private synchronized int actionCount() {
        return steps.size() + children.requests().size();
    }

    synchronized List<JobQuestion> asked() {
        return questions.asked();
    }

    synchronized Map<String, CallPart> values() {
        Map<String, CallPart> values = new LinkedHashMap<>(steps);
        values.keySet().removeAll(sleeps.keySet());
        return values;
    }

    synchronized Map<String, Duration> sleeps() {
        return new LinkedHashMap<>(sleeps);
    }

    synchronized Optional<CallPart> find(String name) {
        FakeLimits.requireName("step", name);
        requireRunning();
        return Optional.ofNullable(steps.get(name));
    }

    synchronized CallPart store(String name, MessageType type, byte[] bytes) {
        if (find(name).isEmpty()) {
            requireFreeStep();
        }
        return steps.computeIfAbsent(name, first -> limited(type, bytes));
    }

    @Override
    public synchronized List<RunEvent> past() {
        return List.copyOf(events);
    }

    @Override
    public synchronized List<String> steps(int from) {
        return steps.keySet().stream().skip(from).toList();
    }

    @Override
    public synchronized void note(List<RunEvent> noted) {
        for (RunEvent event : noted) {
            events.add(event);
            if (event.kind() == RunEvent.Kind.CANCEL) {
                signals.cancel(RunEvent.nameIn(event.operation()));
            }
        }
    }

    /** {@inheritDoc} A fake has its events at once, and nobody who could see a question. */
    @Override
    public void save(List<String> withdrawn) {}

    /** {@inheritDoc} While a step works, time passes as it really does, so a short sleep can beat a slow step. */
    @Override
    public synchronized CompletableFuture<Wake> watch(List<String> names, State state) {
        alarm.cancel(false);
        return switch (state) {
            case BUSY -> {
                CompletableFuture<Boolean> next = new CompletableFuture<>();
                alarm = waits.timeUntilFirstOf(names)
                        .map(millis -> next.completeOnTimeout(
                                true,
                                Math.min(LONGEST_WAIT_MILLIS, Math.max(SHORTEST_WAIT_MILLIS, millis)),
                                TimeUnit.MILLISECONDS))
                        .orElse(next);
                yield alarm.thenApply(rung -> endFirstOf(names));
            }
            case IDLE -> CompletableFuture.completedFuture(Wake.PARK);
            case RESUMING -> CompletableFuture.completedFuture(new Wake(List.of(), false));
        };
    }

    private synchronized Wake endFirstOf(List<String> names) {
        Optional<String> unused = waits.passUntilFirstOf(names);
        return new Wake(names, false);
    }

    @Override
    public synchronized void park(List<String> names) {
        boolean awaitsChildren = children.hasNew() && !Collections.disjoint(joins, names);
        fallAsleep.accept(awaitsChildren ? Optional.empty() : waits.passUntilFirstOf(names));
    }

    @Override
    public void restart() {
        fallAsleep.accept(Optional.empty());
    }

    @Override
    public void stick(String reason) {
        getStuck.accept(reason);
    }

    @Override
    public void oweUndo(String step) {
        requireRunning();
        undos.owe(step);
    }

    @Override
    public void settleUndo(String step) {
        undos.settle(step);
        requireRunning();
    }

    @Override
    public boolean isUndoing() {
        return undos.cause().isPresent();
    }

    @Override
    public List<String> dueUndos() {
        return undos.dueAmong(steps(0));
    }

    /** Returns the outcome of a poll, or else ends the attempt for that wait alone. */
    <T> T orLeave(String name, Optional<Ended<T>> outcome) {
        if (outcome.isEmpty()) {
            park(List.of(name));
            throw new JobSleepException("'" + name + "'");
        }
        return outcome.get().value();
    }

    @Override
    public synchronized Optional<Ended<Boolean>> sleep(String name, Duration duration) {
        FakeLimits.requireDelay(duration);
        boolean isNew = find(name).isEmpty();
        if (isNew) {
            store(name, MessageType.BYTES, new byte[0]);
            sleeps.put(name, duration);
        } else if (!sleeps.containsKey(name)) {
            throw new MalformedException(
                    "step", "a step of this job has the name of this sleep: give each a name of its own");
        }
        return poll(name, isNew, Optional.ofNullable(sleeps.get(name)), () -> false, "its sleep", () -> true);
    }

    /** {@inheritDoc} That of a fake begins at 0, and passes only in waits. */
    @Override
    public synchronized long millis() {
        return waits.now();
    }

    @Override
    public synchronized Optional<Ended<Boolean>> pause(String name, long untilMillis) {
        requireRunning();
        return waits.pause(name, untilMillis) ? Optional.of(new Ended<>(true, untilMillis)) : Optional.empty();
    }

    @Override
    public Optional<Ended<List<ChildJob>>> spawn(String name, Map<String, JobRequest> requests) {
        return Optional.of(new Ended<>(job.storeChildren(requests), 0));
    }

    @Override
    public synchronized Optional<Ended<List<ChildOutcome>>> join(
            String name, List<String> names, Optional<Duration> timeout) {
        requireRunning();
        timeout.ifPresent(FakeLimits::requireDelay);
        timeout.ifPresent(limit -> countAsStep(name));
        joins.add(name);
        children.noteJoin(names);
        List<String> open = children.open(names);
        String awaited =
                "its child '" + open.stream().findFirst().orElse("") + "': give its service a childHandler that ends";
        return poll(
                name,
                !open.isEmpty() && children.hasNew(),
                timeout,
                () -> children.open(names).isEmpty(),
                awaited,
                () -> children.join(name, names));
    }

    @Override
    public synchronized Optional<Ended<Optional<JobSignal>>> signal(String name, SignalWait wait) {
        boolean isNew = !waitSteps.contains(name);
        wait.timeout().ifPresent(limit -> countAsStep("deadline of " + name));
        countAsStep(name);
        FakeSignals stored = signals;
        String awaited = "the signal '" + wait.name() + "': call signal() with a sender that it accepts";
        return poll(
                name,
                isNew,
                wait.timeout(),
                () -> stored.hasAnswer(name, wait, job.submitter()),
                awaited,
                () -> stored.answer(name, wait, job.submitter()));
    }

    @Override
    public synchronized Optional<Ended<Optional<JobAnswer>>> ask(String name, JobQuestion question, boolean inTurn) {
        countAsStep(name);
        FakeQuestions stored = questions;
        boolean isNew = stored.store(name, question);
        if (isNew) {
            countAsStep(name + " ↻question " + stored.asked().size());
        }
        String awaited = "the answer to '" + question.name() + "': call answer()";
        return poll(
                name,
                isNew,
                question.timeout(),
                () -> stored.hasAnswer(name, question),
                awaited,
                () -> stored.outcome(
                        name, question, job.submitter(), job.submitterName().orElseThrow()));
    }

    private synchronized <T> Optional<Ended<T>> poll(
            String name,
            boolean isNew,
            Optional<Duration> timeout,
            BooleanSupplier isProvided,
            String awaited,
            Supplier<T> outcome) {
        return waits.poll(name, isNew, timeout, isProvided, awaited).map(time -> new Ended<>(outcome.get(), time));
    }

    /** Applies the limit of steps to a wait, which also ends a handler that repeats a wait after each time-out. */
    private synchronized void countAsStep(String wait) {
        requireRunning();
        if (!waitSteps.contains(wait)) {
            requireFreeStep();
            waitSteps.add(wait);
        }
    }

    private synchronized void requireFreeStep() {
        if (steps.size() + waitSteps.size() >= (isUndoing() ? 2 : 1) * QueueLimits.MAX_STEPS) {
            throw new CallException("too-many-steps", "a job has at most 1000 steps: go on in a new job");
        }
    }

    private void requireRunning() {
        job.cancellation().ifPresent(reason -> {
            throw reason;
        });
    }

    private static CallPart limited(MessageType type, byte[] bytes) {
        if (bytes.length > QueueLimits.MAX_STEP_BYTES) {
            throw new CallException(
                    CallException.TOO_LARGE,
                    "the value has " + bytes.length + " bytes, more than " + QueueLimits.MAX_STEP_BYTES);
        }
        return new CallPart(type, bytes.clone());
    }
}
