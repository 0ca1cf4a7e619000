package io.unibus.client.internal.run;

import io.unibus.client.internal.run.RunEvent.Kind;
import io.unibus.client.internal.run.RunEvent.Role;
import java.util.Optional;

/** The noted events of one operation. A place is an index of the job's events. Guarded by its {@link RunOrder}. */
final class PastOperation {
    /** The place of a closing that is not noted. */
    static final int NONE = Integer.MAX_VALUE;

    final String id;
    final RunEvent beginning;
    final int from;
    int to = NONE;
    Optional<RunEvent> closing = Optional.empty();

    /** Present if it has failed, and another try of its step was to follow. */
    Optional<FailedTry> failedTry = Optional.empty();

    /** True if an old worker has noted its failure, and a later run has added the error. */
    boolean hasFailedAgain;

    /** True if its error has failed an attempt. No closing is noted for that. */
    boolean hasFailedAttempt;

    /** The role of its beginning, unless a later one has freed it. */
    Role role;

    /** True if it is loose, and a timer may have caused it. Its beginning is then awaited like one of the handler's thread. */
    boolean isLate;

    PastOperation(RunEvent beginning, int from) {
        this.id = beginning.operation();
        this.beginning = beginning;
        this.from = from;
        this.role = beginning.role();
        this.isLate = beginning.isLoose()
                && role != Role.UNKNOWN
                && !beginning.counts().isEmpty();
    }

    String name() {
        return RunEvent.nameIn(id);
    }

    boolean isClosedBy(Kind kind) {
        return closing.filter(event -> event.kind() == kind).isPresent();
    }

    /** Returns the failure that a replay repeats. It holds an error, or says that another try follows. */
    Optional<RunEvent> failure() {
        return closing.filter(
                event -> event.kind() == Kind.FAIL && !event.error().isEmpty());
    }

    boolean hasError() {
        return failure().isPresent() && failedTry.isEmpty();
    }

    /** Returns whether a replay leaves out its work, since that has failed or was cancelled. */
    boolean isUnfinished() {
        return failure().isPresent() || isClosedBy(Kind.CANCEL);
    }

    /** Returns whether the handler has gone on without its value. */
    boolean isGivenUp() {
        return hasError() || isClosedBy(Kind.CANCEL);
    }

    /** Replaces the error of its failure. An empty one lets the step work again. */
    void setError(String counts, String error) {
        closing = closing.map(event -> RunEvent.closing(Kind.FAIL, id, event.age(), counts, error));
        failedTry = FailedTry.read(error);
    }

    RunEvent eventAt(int place) {
        return place == from ? beginning : closing.orElseThrow();
    }
}
