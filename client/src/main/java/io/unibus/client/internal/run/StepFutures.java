package io.unibus.client.internal.run;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Finishes the work that a step has only begun, and returned as a future. */
public final class StepFutures {
    private StepFutures() {}

    static boolean isFuture(@Nullable Object value) {
        return value instanceof Future<?> || value instanceof CompletionStage<?>;
    }

    /** Waits for a value that is a future, and throws the error of its work. The end of the attempt interrupts the wait. */
    public static void await(@Nullable Object value) throws Exception {
        Object next = value;
        try {
            while (isFuture(next)) {
                next = futureOf(next).get();
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    /** Prefers the methods of a stage, since a minimal one refuses those of a future. */
    private static Future<?> futureOf(@Nullable Object value) {
        return value instanceof CompletionStage<?> stage
                ? CompletableFuture.completedFuture(true).thenCompose(begun -> stage)
                : (Future<?>) Objects.requireNonNull(value);
    }
}
