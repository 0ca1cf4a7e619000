package io.unibus.client.internal.run;

import io.unibus.client.CallException;
import io.unibus.client.call.CallPart;
import io.unibus.client.internal.call.HandlerErrors;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.protocol.frame.MessageType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;

/**
 * The kept failures of one run. The refusal of a value is stored only when the handler goes on without that value. Otherwise it ends
 * the job, and a retry with a corrected handler must run the step. Thread-safe.
 */
final class StepFailures {
    private static final Set<String> REFUSALS =
            Set.of(CallException.TOO_LARGE, "too-many-steps", QueueLimits.QUEUE_FULL);
    private static final int MAX_LENGTH = 2_000;
    private static final int MAX_THROWERS = 64;

    private record Thrower(Throwable error, String step) {}

    private record Unstored(String name, CallPart failure, String innerCounts, boolean isOfValue) {}

    private final IncomingJob job;
    private final Queue<Unstored> unstored = new ConcurrentLinkedQueue<>();
    private final Set<CallException> given = ConcurrentHashMap.newKeySet();

    /** The latest errors, each with the innermost step that has thrown it. */
    private final Deque<Thrower> throwers = new ConcurrentLinkedDeque<>();

    StepFailures(IncomingJob job) {
        this.job = job;
    }

    static boolean isRefusal(CallException error) {
        return REFUSALS.contains(error.code());
    }

    /** Returns whether an error is an outcome of the work, and no end of the attempt. */
    boolean mayKeep(Exception thrown) {
        return !job.isCancelled() && !(thrown instanceof InterruptedException) && !asksForRetry(unwrapped(thrown));
    }

    private static boolean asksForRetry(Throwable thrown) {
        return thrown instanceof JobFailureException chosen && chosen.delay().isPresent();
    }

    /** Returns the error with a delay that an error is or wraps. */
    static Optional<JobFailureException> retryIn(Throwable thrown) {
        return Optional.of(unwrapped(thrown)).filter(StepFailures::asksForRetry).map(JobFailureException.class::cast);
    }

    static String textOfRetry(JobFailureException error) {
        return error.delay().orElseThrow().toMillis() + "\n" + new String(bytesOf(error), StandardCharsets.UTF_8);
    }

    static JobFailureException retryOf(String text) {
        String[] lines = text.split("\n", 3);
        return JobFailureException.retryAfter(Duration.ofMillis(Long.parseLong(lines[0])), lines[1], lines[2]);
    }

    /** Returns an error and its causes. */
    static List<Throwable> causesOf(Throwable thrown) {
        List<Throwable> causes = new ArrayList<>();
        for (Throwable next = thrown; next != null && !causes.contains(next); next = next.getCause()) {
            causes.add(next);
        }
        return causes;
    }

    void noteThrower(Throwable thrown, String step) {
        if (stepOf(thrown).isEmpty()) {
            throwers.add(new Thrower(thrown, step));
            if (throwers.size() > MAX_THROWERS) {
                throwers.poll();
            }
        }
    }

    /** Returns the step whose work has thrown an error or one of its causes. */
    @SuppressWarnings("ReferenceEquality") // an error of a program may have any equals
    Optional<String> stepOf(Throwable thrown) {
        return causesOf(thrown).stream()
                .flatMap(cause -> throwers.stream().filter(thrower -> thrower.error() == cause))
                .map(Thrower::step)
                .findFirst();
    }

    /** Returns whether an interrupt of this thread has caused an error. */
    static boolean isInterrupt(Throwable thrown) {
        return Thread.currentThread().isInterrupted()
                || causesOf(thrown).stream().anyMatch(InterruptedException.class::isInstance);
    }

    private static Throwable unwrapped(Throwable thrown) {
        boolean isWrapper = thrown instanceof ExecutionException || thrown instanceof CompletionException;
        return isWrapper ? Objects.requireNonNullElse(thrown.getCause(), thrown) : thrown;
    }

    /**
     * Notes a failure for {@link #store}, and returns the error that each run gets for it.
     *
     * @param isOfValue whether the work is finished, and only its value was refused
     */
    CallException add(RunOperation step, Exception thrown, String innerCounts, boolean isOfValue) {
        CallPart failure = new CallPart(MessageType.TEXT, bytesOf(unwrapped(thrown)));
        unstored.add(new Unstored(StepNames.ofFailure(step.stored), failure, innerCounts, isOfValue));
        return errorOf(failure);
    }

    private static byte[] bytesOf(Throwable thrown) {
        String text = textOf(thrown);
        return text.substring(0, Math.min(text.length(), MAX_LENGTH)).getBytes(StandardCharsets.UTF_8);
    }

    private static String textOf(Throwable thrown) {
        if (thrown instanceof JobFailureException chosen) {
            return chosen.code() + "\n" + chosen.getMessage();
        }
        return thrown instanceof CallException chosen && HandlerErrors.isChosen(chosen)
                ? chosen.code() + "\n" + chosen.getMessage()
                : CallException.FAILED + "\n" + HandlerErrors.textOf(thrown);
    }

    CallException errorOf(CallPart failure) {
        String[] lines = failure.text().split("\n", 2);
        CallException error = new CallException(lines[0], lines[lines.length - 1]);
        given.add(error);
        return error;
    }

    /** Stores the noted failures. One that does not fit is left out, with a warning. */
    void store() {
        for (Unstored next = unstored.peek(); next != null; next = unstored.peek()) {
            try {
                store(next.name(), next.failure(), next.innerCounts());
            } catch (CallException e) {
                if (!isRefusal(e)) {
                    throw e;
                }
                StepLog.notStored(job, next.name(), e);
            }
            unstored.remove(next); // not sooner, or another thread would go on before it is stored
        }
    }

    /** Stores the outcome of a step after the counts of its inner steps, so that no replay finds it without them. */
    CallPart store(String name, CallPart outcome, String innerCounts) {
        if (!innerCounts.isEmpty()) {
            job.storeStep(
                    StepNames.ofInnerCounts(name), MessageType.TEXT, innerCounts.getBytes(StandardCharsets.UTF_8));
        }
        return job.storeStep(name, outcome.type(), outcome.bytes());
    }

    /** Returns the error that ends a run. It is permanent if another attempt would get the same failure, or repeat finished work. */
    Exception verdictOn(Exception thrown) {
        Throwable cause = unwrapped(thrown);
        if (asksForRetry(cause)) {
            store();
        }
        if (cause instanceof CallException kept && given.contains(kept)) {
            return isRefusal(kept) ? thrown : permanent(kept); // a queue knows its own refusals
        }
        Unstored lost =
                unstored.stream().filter(Unstored::isOfValue).findFirst().orElse(null);
        return lost == null || cause instanceof JobFailureException ? thrown : permanent(errorOf(lost.failure()));
    }

    private static JobFailureException permanent(CallException error) {
        return JobFailureException.permanent(error.code(), String.valueOf(error.getMessage()));
    }
}
