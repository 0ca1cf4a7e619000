package io.unibus.client.job;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A question for which a job waits, as its worker has signed it. Its texts may come from a model, so escape them before you show them.
 * Immutable. Only the library implements this interface.
 */
public interface OpenQuestion {
    /** Returns the digest of the whole question, which the signature of an answer covers. */
    String id();

    /** Returns the id of the job. */
    String job();

    String service();

    String name();

    String text();

    /** Returns the possible answers; none if the answer is free text. */
    List<String> choices();

    /** Returns the names or endpoints of those who are accepted; none if the owners are. */
    List<String> allowed();

    Instant asked();

    Optional<Instant> deadline();

    /** Returns whether this member is accepted, and has the right to call the job's service. */
    boolean mayAnswer();
}
