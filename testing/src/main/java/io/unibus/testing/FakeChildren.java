package io.unibus.testing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The children of a fake job, and what its joins have found. Thread-safe. */
final class FakeChildren {
    /** Runs one attempt of a child, and returns empty if the child stays open. */
    interface ChildRunner {
        Optional<JobResult> run(int attempt) throws Exception;
    }

    private record Child(ChildJob job, JobRequest request, ChildRunner runner) {}

    private record Join(String name, List<String> children) {}

    @GuardedBy("this")
    private final Map<String, Child> children = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Map<String, ChildOutcome> ended = new HashMap<>();

    @GuardedBy("this")
    private final Map<Join, List<ChildOutcome>> joins = new HashMap<>();

    /** The names of the children that the handler has begun to join. */
    @GuardedBy("this")
    private final Set<String> joined = new HashSet<>();

    @GuardedBy("this")
    private int countAtLastRun;

    /** Refuses a list with which the job would have too many children. */
    synchronized void requireSpaceFor(Set<String> names) {
        Set<String> known = children.keySet();
        if (known.size() + names.stream().filter(name -> !known.contains(name)).count() > QueueLimits.MAX_CHILDREN) {
            throw JobFailureException.permanent(
                    "too-many-children", "a job has at most 100000 children: let its children spawn the rest");
        }
    }

    /** Returns the child of that name, which is the given one if it is the first. */
    synchronized ChildJob spawn(ChildJob job, JobRequest request, Supplier<ChildRunner> runner) {
        FakeLimits.requireName("child", job.name());
        if (request.key().isPresent()) {
            throw JobFailureException.permanent("invalid-child", "a child has a name, and no key: leave the key out");
        }
        return children.computeIfAbsent(job.name(), name -> new Child(job, request, runner.get()))
                .job();
    }

    synchronized Map<String, JobRequest> requests() {
        Map<String, JobRequest> requests = new LinkedHashMap<>();
        children.forEach((name, child) -> requests.put(name, child.request()));
        return requests;
    }

    /** Runs the open children in turn, each with all its attempts. */
    void runOpen() throws InterruptedException {
        for (String name : beginRun()) {
            run(named(name)).ifPresent(this::end);
        }
    }

    synchronized void noteJoin(List<String> names) {
        joined.addAll(names);
    }

    /** Runs the children for which a job waits after its handler has succeeded, and throws the first failure. An open one holds nothing up. */
    void awaitUnjoined() throws InterruptedException {
        List<String> awaited = unjoined();
        for (String name : open(awaited)) {
            run(named(name)).ifPresent(this::end);
        }
        Set<String> stillOpen = Set.copyOf(open(awaited));
        for (String name : awaited) {
            Optional<CallException> error = outcomeOf(name).error().filter(any -> !stillOpen.contains(name));
            if (error.isPresent()) {
                throw JobFailureException.permanent(
                        error.get().code(),
                        "the handler has returned, but " + error.get().getMessage());
            }
        }
    }

    private synchronized List<String> unjoined() {
        Set<String> given = joined;
        return children.values().stream()
                .filter(child -> !given.contains(child.job().name()) && !isDelayed(child.request()))
                .map(child -> child.job().name())
                .toList();
    }

    private static boolean isDelayed(JobRequest request) {
        return request.delay().filter(delay -> !delay.isZero()).isPresent()
                || request.at().filter(Instant.now()::isBefore).isPresent();
    }

    private synchronized List<String> beginRun() {
        countAtLastRun = children.size();
        return open(List.copyOf(children.keySet()));
    }

    /** Returns whether a child has had no chance to run yet. */
    synchronized boolean hasNew() {
        return children.size() > countAtLastRun;
    }

    private static Optional<ChildOutcome> run(Child child) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            try {
                return child.runner()
                        .run(attempt)
                        .map(result -> new ChildOutcome(child.job(), Optional.of(result), Optional.empty()));
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                if (isPermanent(e) || attempt == child.request().attempts()) {
                    return Optional.of(failure(child, codeOf(e), "has failed: " + e.getMessage()));
                }
            }
        }
    }

    static boolean isPermanent(Exception thrown) {
        return thrown instanceof JobFailureException failure && failure.delay().isEmpty();
    }

    static String codeOf(Exception thrown) {
        if (thrown instanceof JobFailureException failure) {
            return failure.code();
        }
        return thrown instanceof CallException call && call.ran() == CallException.Ran.YES
                ? call.code()
                : CallException.FAILED;
    }

    private static ChildOutcome failure(Child child, String code, String what) {
        CallException error =
                new CallException(code, "the child '" + child.job().name() + "' " + what);
        return new ChildOutcome(child.job(), Optional.empty(), Optional.of(error));
    }

    private synchronized void end(ChildOutcome outcome) {
        ended.put(outcome.child().name(), outcome);
    }

    private synchronized Child named(String name) {
        return Optional.ofNullable(children.get(name))
                .orElseThrow(() -> JobFailureException.permanent(
                        "child-unknown", "this job has no child named '" + name + "': spawn it first"));
    }

    /** Returns those of the names whose children have not ended. */
    synchronized List<String> open(List<String> names) {
        Set<String> over = ended.keySet();
        return names.stream()
                .filter(name -> !over.contains(named(name).job().name()))
                .toList();
    }

    /** Returns the same outcomes each time. A child that is open at the first time has missed the time-out. */
    synchronized List<ChildOutcome> join(String name, List<String> names) {
        return joins.computeIfAbsent(
                new Join(name, List.copyOf(names)),
                first -> names.stream().map(this::outcomeOf).toList());
    }

    private synchronized ChildOutcome outcomeOf(String name) {
        return Objects.requireNonNullElseGet(
                ended.get(name), () -> failure(named(name), CallException.DEADLINE, "has not ended in time"));
    }

    /** Forgets the children that are not done, as the retry of their parent does. */
    synchronized void keepOnlyDone() {
        ended.values().removeIf(outcome -> outcome.error().isPresent());
        children.keySet().retainAll(ended.keySet());
        joins.clear();
    }
}
