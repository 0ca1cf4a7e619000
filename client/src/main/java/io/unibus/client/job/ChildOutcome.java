package io.unibus.client.job;

import io.unibus.client.CallException;
import java.util.Optional;

/**
 * The state of one child at the end of a join. It has either a result or an error.
 *
 * @param error has the child's own code, {@code cancelled}, or {@code deadline} if the child was still open at the join's time-out
 */
public record ChildOutcome(ChildJob child, Optional<JobResult> result, Optional<CallException> error) {
    public ChildOutcome {
        if (result.isPresent() == error.isPresent()) {
            throw new IllegalArgumentException("an outcome has either a result or an error");
        }
    }

    /**
     * Returns the result.
     *
     * @throws JobFailureException a permanent one, with the code of the error
     */
    public JobResult orThrow() {
        if (error.isPresent()) {
            throw JobFailureException.permanent(
                    error.get().code(), String.valueOf(error.get().getMessage()));
        }
        return result.orElseThrow();
    }
}
