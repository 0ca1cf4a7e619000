package io.unibus.client.job;

import io.unibus.client.call.CallPart;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.run.StepFutures;
import io.unibus.client.internal.run.StepValue;
import io.unibus.protocol.MalformedException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;

/** An option of a step, or several that {@link #and} has joined. Immutable. */
public final class StepOption {
    private static final int MAX_ATTEMPTS = 1_000;
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

    /**
     * Stores the error of the work as the step's outcome. Each run gets a {@link io.unibus.client.CallException} with
     * the same code and message, which all members can read. A {@link JobFailureException} with a delay is kept only if the
     * handler goes on to another step. It then keeps its class, and a further use of the name runs the work again.
     */
    public static final StepOption KEEP_FAILURE =
            new StepOption(/* keepsFailure= */ true, /* isIndependent= */ false, 1, FIRST_PAUSE);

    /**
     * Says that the step does not depend on what came before it. It makes no earlier error final, a replay may leave it out, and a
     * deployment may add it to open jobs.
     */
    public static final StepOption INDEPENDENT =
            new StepOption(/* keepsFailure= */ false, /* isIndependent= */ true, 1, FIRST_PAUSE);

    private final boolean keepsFailure;
    private final boolean isIndependent;
    private final int attempts;
    private final Duration backoff;
    private final Optional<StepUndo<CallPart>> undo;

    private StepOption(boolean keepsFailure, boolean isIndependent, int attempts, Duration backoff) {
        this(keepsFailure, isIndependent, attempts, backoff, Optional.empty());
    }

    private StepOption(
            boolean keepsFailure,
            boolean isIndependent,
            int attempts,
            Duration backoff,
            Optional<StepUndo<CallPart>> undo) {
        this.undo = undo;
        this.keepsFailure = keepsFailure;
        this.isIndependent = isIndependent;
        this.attempts = attempts;
        this.backoff = backoff;
    }

    /** Gives the step tries of its own, like {@link #attempts(int, Duration)} with a backoff of 1 s. */
    public static StepOption attempts(int attempts) {
        return attempts(attempts, FIRST_PAUSE);
    }

    /**
     * Gives the step 1 to 1,000 tries, which use up no attempts of its job. The handler sees only the last error, and a permanent one
     * at once. The pauses free the worker's slot.
     *
     * @param backoff the first pause, which doubles up to an hour. A {@link JobFailureException} with a delay gives its own pause
     */
    public static StepOption attempts(int attempts, Duration backoff) {
        if (attempts < 1 || attempts > MAX_ATTEMPTS) {
            throw new MalformedException("attempts", "a step has 1 to 1000 of them, not " + attempts);
        }
        return new StepOption(
                /* keepsFailure= */ false, /* isIndependent= */ false, attempts, QueueLimits.requireDelay(backoff));
    }

    /**
     * Gives the step an undo. After a cancel or the final failure of the job, the undos of its finished steps run in reverse. Each is
     * a step with the tries of its own step, and can use no steps, children or waits. A cancel lets the work of such a step finish.
     *
     * <p>The step fails as {@code invalid-undo} inside another step, and as {@code queue-not-upgraded} in a queue of 0.7.0 or earlier.
     */
    public static StepOption undo(StepAction undo) {
        return undoing(stored -> undo.run());
    }

    /** Gives the step an undo like {@link #undo(StepAction)}. If that returns a future, the undo waits for it. */
    public static StepOption undo(Callable<?> undo) {
        return undoing(stored -> StepFutures.await(undo.call()));
    }

    /** Gives the step an undo like {@link #undo(StepAction)}, which gets the step's text. */
    public static StepOption undo(StepUndo<String> undo) {
        return undoing(stored -> undo.undo(StepValue.TEXT.read(stored)));
    }

    /** Gives the step an undo like {@link #undo(StepAction)}, which gets what a codec reads from the step's JSON. */
    public static <T> StepOption undo(JsonCodec<T> codec, StepUndo<T> undo) {
        return undoing(stored -> undo.undo(StepValue.of(codec).read(stored)));
    }

    private static StepOption undoing(StepUndo<CallPart> undo) {
        return new StepOption(/* keepsFailure= */ false, /* isIndependent= */ false, 1, FIRST_PAUSE, Optional.of(undo));
    }

    /** Returns both options as one. If both give several tries or an undo, those of the other one count. */
    public StepOption and(StepOption other) {
        StepOption tries = other.attempts > 1 ? other : this;
        return new StepOption(
                keepsFailure || other.keepsFailure,
                isIndependent || other.isIndependent,
                tries.attempts,
                tries.backoff,
                other.undo.or(() -> undo));
    }

    /** Returns the undo, which takes the value of the step as it is stored. */
    public Optional<StepUndo<CallPart>> undoOfStored() {
        return undo;
    }

    public boolean keepsFailure() {
        return keepsFailure;
    }

    public boolean isIndependent() {
        return isIndependent;
    }

    public int maxAttempts() {
        return attempts;
    }

    public Duration firstPause() {
        return backoff;
    }

    @Override
    public String toString() {
        return "StepOption[keepsFailure=" + keepsFailure + ", isIndependent=" + isIndependent + ", attempts=" + attempts
                + ", backoff=" + backoff + (undo.isPresent() ? ", undo]" : "]");
    }
}
