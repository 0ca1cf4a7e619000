package io.unibus.client.internal.run;

import io.unibus.client.CallException;
import io.unibus.client.call.CallPart;
import io.unibus.client.internal.call.HandlerErrors;
import io.unibus.client.internal.run.error.StoredErrors;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobSleepException;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;

/** The failures of the steps of one run. Thread-safe. */
final class StepFailures {
    private static final int MAX_LENGTH = 2_000;
    private static final int MAX_THROWERS = 64;

    private record Thrower(Throwable error, String step) {}

    private final IncomingJob job;
    private final Set<CallException> given = ConcurrentHashMap.newKeySet();

    /** The latest errors, each with the innermost step that has thrown it. */
    private final Deque<Thrower> throwers = new ConcurrentLinkedDeque<>();

    StepFailures(IncomingJob job) {
        this.job = job;
    }

    /** Returns whether an error is an outcome of the work, and no end of the attempt. */
    boolean mayKeep(Exception thrown) {
        return !job.isCancelled()
                && !(thrown instanceof InterruptedException)
                && delayIn(thrown).isEmpty();
    }

    /** Returns whether another try of a step could get past the error of its work. */
    boolean mayRetry(Exception thrown) {
        Throwable cause = unwrapped(thrown);
        boolean wouldRecur = isPermanent(cause)
                || cause instanceof MalformedException
                || (cause instanceof CallException kept && given.contains(kept));
        return !wouldRecur && !job.isCancelled() && !isInterrupt(thrown) && !(cause instanceof JobSleepException);
    }

    /** Returns the delay for which an error asks, or the one that it wraps. */
    static Optional<Duration> delayIn(Throwable thrown) {
        return unwrapped(thrown) instanceof JobFailureException chosen ? chosen.delay() : Optional.empty();
    }

    /** Returns the three lines by which a worker of 0.7.0 repeats an error with a delay. */
    static Optional<String> keptText(Throwable thrown) {
        return delayIn(thrown)
                .map(delay ->
                        JsonObject.parse(StoredErrors.freeze(unwrapped(thrown)).getBytes(StandardCharsets.UTF_8)))
                .filter(error -> error.number("delay_ms").isPresent())
                .map(error -> error.requiredLong("delay_ms") + "\n" + error.requiredString("code") + "\n"
                        + error.requiredString("message"));
    }

    static boolean isPermanent(Throwable thrown) {
        return unwrapped(thrown) instanceof JobFailureException chosen
                && chosen.delay().isEmpty();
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
        return HandlerErrors.causesOf(thrown).stream()
                .flatMap(cause -> throwers.stream().filter(thrower -> thrower.error() == cause))
                .map(Thrower::step)
                .findFirst();
    }

    /** Returns whether an interrupt of this thread has caused an error. */
    static boolean isInterrupt(Throwable thrown) {
        return Thread.currentThread().isInterrupted()
                || HandlerErrors.causesOf(thrown).stream().anyMatch(InterruptedException.class::isInstance);
    }

    private static Throwable unwrapped(Throwable thrown) {
        boolean isWrapper = thrown instanceof ExecutionException || thrown instanceof CompletionException;
        return isWrapper ? Objects.requireNonNullElse(thrown.getCause(), thrown) : thrown;
    }

    /** Returns what is stored for a kept failure. */
    static CallPart kept(Exception thrown) {
        return new CallPart(MessageType.TEXT, bytesOf(unwrapped(thrown)));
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

    /** Returns the error that ends a run. A kept failure is permanent, since another attempt would get it again. */
    Exception verdictOn(Exception thrown) {
        return unwrapped(thrown) instanceof CallException kept && given.contains(kept)
                ? JobFailureException.permanent(kept.code(), String.valueOf(kept.getMessage()))
                : thrown;
    }
}
