package io.unibus.client.internal.queue.ledger;

/**
 * The progress of a job with the undos of its steps. The other fields are set when the undos begin.
 *
 * @param cause the code with which the job has failed; empty if it was cancelled
 * @param attempts the count of its attempts before the undos, which it gets back after them
 * @param maxAttempts their limit at that time
 */
public record JobUndo(Stage stage, String cause, int attempts, int maxAttempts) {
    /** The code of a job whose undos have failed for good. */
    public static final String FAILED = "undo-failed";

    static final JobUndo NONE = at(Stage.NONE);

    /** The stages, in the order of their codes. */
    public enum Stage {
        NONE,
        /** A step with an undo has begun, so the job needs a worker before it can fail or be cancelled. */
        OWED,
        /** A forced cancel has waived the undos. */
        SKIPPED,
        /** Its attempts only undo. If the job has failed in this stage, a retry goes on with that. */
        BEGUN,
        /** It has undone steps and ended, and never runs again. */
        FINISHED
    }

    static JobUndo at(Stage stage) {
        return new JobUndo(stage, "", 0, 0);
    }

    JobUndo finished() {
        return new JobUndo(Stage.FINISHED, cause, attempts, maxAttempts);
    }

    /** Returns whether the job can no longer go forward. */
    public boolean hasBegun() {
        return stage == Stage.BEGUN || stage == Stage.FINISHED;
    }
}
