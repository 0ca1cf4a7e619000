package io.unibus.client;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import java.util.List;
import java.util.Optional;

/**
 * Thrown when the node refused a request (RFC 9457). Programs decide by {@link #code}; the message is for people.
 *
 * <p>{@link Rooms} also throws it for refusals that it can predict without asking the node, with the same code and
 * status.
 */
public final class ProblemException extends ClientException {
    private static final long serialVersionUID = 1L;

    private final Problem problem;

    ProblemException(Problem problem) {
        super(problem.sentence());
        this.problem = problem;
    }

    /** Creates a refusal as a node would make it. */
    public ProblemException(int status, String code, String detail) {
        this(Problem.of(status, code, detail));
    }

    /** Returns the exception for an HTTP response with an error status, whether or not it comes from a node. */
    public static ProblemException ofResponse(int status, String contentType, byte[] body) {
        return new ProblemException(Problem.read(status, contentType, body));
    }

    /** Returns the HTTP status. */
    public int status() {
        return problem.status();
    }

    /** Returns the stable code, like {@code epoch-conflict}; {@code http-502} when the answer was not from a node. */
    public String code() {
        return problem.code();
    }

    public boolean hasCode(String code) {
        return problem.code().equals(code);
    }

    /** Returns a short description of the kind of problem. */
    public String title() {
        return problem.title();
    }

    /** Returns a sentence about this occurrence and what to do; may be empty. */
    public String detail() {
        return problem.detail();
    }

    /** Returns the room's epoch, with {@code epoch-conflict}. */
    public Optional<Epoch> currentEpoch() {
        return problem.currentEpoch();
    }

    /** Returns the members without a key, with {@code keys-do-not-cover-members}. */
    public List<Endpoint> missing() {
        return problem.missing();
    }

    /** Returns the endpoints with a key who are not members, with {@code keys-do-not-cover-members}. */
    public List<Endpoint> extra() {
        return problem.extra();
    }

    /** Returns the same problem with an additional explanation. */
    ProblemException explained(String more) {
        ProblemException explained = new ProblemException(problem.withDetail((detail() + " " + more).strip()));
        explained.initCause(this);
        return explained;
    }
}
