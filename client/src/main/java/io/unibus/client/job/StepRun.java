package io.unibus.client.job;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.call.CallPart;
import io.unibus.protocol.frame.MessageType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The steps, sleeps, spawns and waits of one run of a handler. It tells the uses of a name apart, and lets the steps that have begun finish. You need
 * it only to implement {@link IncomingJob}, or to run handlers in another process. Thread-safe.
 */
public final class StepRun {
    private static final System.Logger log = System.getLogger("io.unibus.client.UnibusClient");
    private static final int FINISH_SECONDS = 60;

    private enum Kind {
        STEP,
        SLEEP,
        SPAWN,
        WAIT;

        /** Returns whether the two would race. A job can wait for only one of them, and would miss the other. */
        boolean racesWith(Kind other) {
            return (this == WAIT && (other == WAIT || other == SLEEP)) || (this == SLEEP && other == WAIT);
        }
    }

    /**
     * @param inner the names that were used inside it, each with its count before that
     * @param settled completes when nothing needs to wait for it any more; is renewed when a sleep inside it turns out to be over
     */
    private record Use(
            String name,
            String stored,
            Kind kind,
            @Nullable Use outer,
            Map<String, Integer> inner,
            AtomicReference<CompletableFuture<Boolean>> settled) {
        Use(String name, String stored, Kind kind, @Nullable Use outer) {
            this(name, stored, kind, outer, new HashMap<>(), new AtomicReference<>(new CompletableFuture<>()));
        }

        boolean isSleep() {
            return kind != Kind.STEP;
        }

        void settle() {
            Objects.requireNonNull(settled.get()).complete(true);
        }
    }

    private final IncomingJob job;
    private final Thread handler = Thread.currentThread();

    @GuardedBy("this")
    private final Map<String, Integer> counts = new HashMap<>();

    @GuardedBy("this")
    private final Map<String, Use> open = new HashMap<>();

    /** The steps that threw, for as long as another try can take over their inner steps. */
    @GuardedBy("this")
    private final Map<String, Use> failed = new HashMap<>();

    @GuardedBy("this")
    private final Map<Thread, Use> enclosing = new HashMap<>();

    @GuardedBy("this")
    private boolean isEnded;

    /** Creates a run that uses the job's {@code findStep} and its {@code store} methods. Call it on the handler's thread. */
    public StepRun(IncomingJob job) {
        this.job = job;
    }

    /** Implements {@link IncomingJob#step}. */
    public String step(String name, Callable<String> work) throws Exception {
        return step(name, MessageType.TEXT, () -> {
                    String text = work.call();
                    if (text == null) {
                        throw JobFailureException.permanent(
                                "invalid-value", "the step '" + name + "' has returned null: return a text");
                    }
                    return text.getBytes(StandardCharsets.UTF_8);
                })
                .text();
    }

    /** Runs a step whose value is bytes. */
    public CallPart step(String name, MessageType type, Callable<byte[]> work) throws Exception {
        Use use = begin(name, Kind.STEP);
        try {
            Optional<Use> beside = use.outer() == null ? stepOfHandler() : Optional.empty();
            beside.ifPresent(step -> StepNames.warnOfOtherThread(job.service(), name, step.name()));
            Optional<String> repeated = beside.flatMap(this::repeatedAround);
            Optional<CallPart> found = job.findStep(use.stored());
            if (found.isPresent() && repeated.isPresent()) {
                throw JobFailureException.permanent(
                        "step-overlap",
                        "the step '" + name + "' runs on another thread during the repeated step '" + repeated.get()
                                + "', so its stored value may be that of an earlier use: give each use of both its own name");
            }
            CallPart value = found.isPresent() ? found.get() : runAndStore(use, type, work);
            if (found.isPresent()) {
                job.findStep(StepNames.ofInnerCounts(use.stored()))
                        .ifPresent(note -> StepNames.parseCounts(note.text())
                                .forEach((inner, count) -> setCount(use, inner, count)));
            }
            count(use);
            return value;
        } finally {
            end(use);
        }
    }

    private synchronized Optional<Use> stepOfHandler() {
        return Optional.ofNullable(enclosing.get(handler));
    }

    /**
     * Returns a step of the handler's thread, or one around it, that is not the first of its name. A step of another thread may be inside
     * it, and may have been inside the earlier ones, which a replay has skipped without counting it.
     */
    private synchronized Optional<String> repeatedAround(Use innermost) {
        for (Use step = innermost; step != null; step = step.outer()) {
            if (counts.getOrDefault(step.name(), 0) > 0) {
                return Optional.of(step.name());
            }
        }
        return Optional.empty();
    }

    /** Stores the counts of inner steps first. A replay skips those steps, and needs the counts to name later ones. */
    private CallPart runAndStore(Use use, MessageType type, Callable<byte[]> work) throws Exception {
        byte[] value = inside(use.name(), work);
        String note = innerCounts(use);
        if (!note.isEmpty()) {
            job.storeStep(
                    StepNames.ofInnerCounts(use.stored()), MessageType.TEXT, note.getBytes(StandardCharsets.UTF_8));
        }
        return job.storeStep(use.stored(), type, value);
    }

    private synchronized String innerCounts(Use use) {
        StringJoiner note = new StringJoiner("\n");
        for (String name : use.inner().keySet()) {
            note.add(StepNames.formatCount(name, counts.getOrDefault(name, 0)));
        }
        return note.toString();
    }

    /** Runs code as a part of a running step, so that it never waits for that step. If no such step runs, it just runs the code. */
    public <T> T inside(String name, Callable<T> code) throws Exception {
        Use outer;
        synchronized (this) {
            outer = enclosingStep();
            enclose(open.get(name));
        }
        try {
            return code.call();
        } finally {
            enclose(outer);
        }
    }

    private synchronized void enclose(@Nullable Use step) {
        if (step == null) {
            enclosing.remove(Thread.currentThread());
        } else {
            enclosing.put(Thread.currentThread(), step);
        }
    }

    private synchronized @Nullable Use enclosingStep() {
        return enclosing.get(Thread.currentThread());
    }

    /** Implements {@link IncomingJob#sleep}. */
    public void sleep(String name, Duration duration) {
        boolean unused = pause(name, Kind.SLEEP, stored -> {
            job.storeSleep(stored, duration);
            return true;
        });
    }

    /** Implements {@link IncomingJob#spawn}. */
    public ChildJob spawn(String name, JobRequest request) {
        return pause(name, Kind.SPAWN, stored -> job.storeChildren(Map.of(stored, request)))
                .get(0);
    }

    /** Implements {@link IncomingJob#spawnAll}. */
    public List<ChildJob> spawnAll(String name, List<JobRequest> requests) {
        return pause(name, Kind.SPAWN, stored -> job.storeChildren(StepNames.numbered(stored, requests)));
    }

    /** Implements {@link IncomingJob#joinOutcomes}, for the children with these names. */
    public List<ChildOutcome> join(List<String> children, Optional<Duration> timeout) {
        return children.isEmpty()
                ? List.of()
                : pause("join " + children.get(0), Kind.WAIT, stored -> job.storeJoin(stored, children, timeout));
    }

    /** Implements {@link IncomingJob#waitForSignal(SignalWait)}. */
    public Optional<JobSignal> waitForSignal(SignalWait wait) {
        return pause("signal " + wait.name(), Kind.WAIT, stored -> job.storeSignalWait(stored, wait));
    }

    /** Runs something that may end the handler, after the steps that have begun. It gets the name to store. */
    private <T> T pause(String name, Kind kind, Function<String, T> action) {
        Use use = begin(name, kind);
        try {
            awaitSteps();
            if (kind != Kind.SPAWN) { // a child that is not stored yet may be what the job waits for
                boolean unused = await(settled(other -> other.kind() == Kind.SPAWN));
            }
            requireRunning();
            T value = action.apply(use.stored());
            resume(use.outer());
            count(use);
            return value;
        } finally {
            end(use);
        }
    }

    /** Has the steps around a sleep that is over waited for again. */
    private synchronized void resume(@Nullable Use innermost) {
        for (Use step = innermost; step != null; step = step.outer()) {
            step.settle(); // for those who wait since another sleep inside it
            step.settled().set(new CompletableFuture<>());
        }
    }

    /** Refuses further steps, and waits up to 60 s for those that have begun. An interrupt ends the wait. A cancelled job does not wait. */
    public void finish() {
        synchronized (this) {
            isEnded = true;
        }
        awaitSteps();
    }

    private Use begin(String name, Kind kind) {
        Use outer = enclosingStep();
        boolean mayWait = kind == Kind.STEP && outer == null;
        while (true) {
            CompletableFuture<?> sleeps;
            synchronized (this) {
                requireRunning();
                if (overlaps(name, outer)) {
                    throw JobFailureException.permanent(
                            "step-overlap",
                            "two steps named '" + name
                                    + "' overlap, so a replay could swap them: give each its own name");
                }
                if (open.values().stream().anyMatch(other -> kind.racesWith(other.kind()))) {
                    throw JobFailureException.permanent(
                            "step-overlap",
                            "'" + name
                                    + "' overlaps another wait, but a job waits for one thing at a time: use a time-out, or wait in turn");
                }
                sleeps = settled(Use::isSleep);
                if (!mayWait || sleeps.isDone()) {
                    Optional.ofNullable(failed.remove(name)).map(Use::inner).ifPresent(counts::putAll);
                    String stored = StepNames.stored(job.service(), name, counts.getOrDefault(name, 0) + 1);
                    Use use = new Use(name, stored, kind, outer);
                    open.put(name, use);
                    return use;
                }
            }
            mayWait = await(sleeps);
        }
    }

    /** Returns whether a name is in use. One that was used inside a step belongs to that step until it ends. */
    private synchronized boolean overlaps(String name, @Nullable Use within) {
        Map<String, Use> others = new HashMap<>(open);
        for (Use outer = within; outer != null; outer = outer.outer()) {
            others.remove(outer.name());
        }
        return open.containsKey(name)
                || others.values().stream().anyMatch(use -> use.inner().containsKey(name));
    }

    private synchronized void requireRunning() {
        if (isEnded && enclosingStep() == null) {
            throw job.cancellation()
                    .orElseGet(() -> new CallException(CallException.ENDED, "the handler of the job has returned"));
        }
    }

    private synchronized void count(Use use) {
        use.inner().clear();
        setCount(use, use.name(), counts.getOrDefault(use.name(), 0) + 1);
    }

    private synchronized void setCount(Use use, String name, int count) {
        int before = counts.getOrDefault(name, 0);
        for (Use outer = use.outer(); outer != null; outer = outer.outer()) {
            outer.inner().putIfAbsent(name, before);
        }
        failed.values().removeIf(step -> step.inner().containsKey(name));
        counts.put(name, Math.max(before, count));
    }

    private synchronized void end(Use use) {
        open.remove(use.name());
        if (!use.inner().isEmpty()) {
            failed.put(use.name(), use);
        }
        use.settle();
    }

    private synchronized CompletableFuture<?> settled(Predicate<Use> which) {
        return CompletableFuture.allOf(open.values().stream()
                .filter(which)
                .map(use -> use.settled().get())
                .toArray(CompletableFuture<?>[]::new));
    }

    private void awaitSteps() {
        for (Use outer = enclosingStep(); outer != null; outer = outer.outer()) {
            outer.settle();
        }
        if (!job.isCancelled()) {
            boolean unused = await(settled(use -> !use.isSleep()));
        }
    }

    private boolean await(CompletableFuture<?> uses) {
        try {
            uses.get(FINISH_SECONDS, TimeUnit.SECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            log.log(
                    System.Logger.Level.WARNING,
                    "steps of job {0} have not finished within {1} s, so their values may be lost",
                    job.id(),
                    FINISH_SECONDS);
        }
        return false;
    }
}
