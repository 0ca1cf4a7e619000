package io.unibus.client.internal.http;

import io.unibus.client.ProblemException;
import java.util.Optional;
import java.util.function.Supplier;

/** Converts the refusals that mean "not found" into an empty result. */
public final class NotFoundAsEmpty {
    private static final int NOT_FOUND = 404;

    private NotFoundAsEmpty() {}

    /** Returns what {@code read} returns; empty when the node answers that it does not exist or may not be seen. */
    public static <T> Optional<T> of(Supplier<T> read) {
        try {
            return Optional.of(read.get());
        } catch (ProblemException e) {
            if (e.status() == NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
