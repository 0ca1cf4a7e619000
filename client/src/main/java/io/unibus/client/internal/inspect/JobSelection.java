package io.unibus.client.internal.inspect;

import java.util.function.IntConsumer;

/** The jobs that were counted for a change. A job that comes to match later is not among them. Thread-safe. */
public interface JobSelection {
    /** Returns the number of jobs. */
    int count();

    /** Returns how many of them other members have submitted. */
    int ofOthers();

    /** Returns the number of further jobs that the change reaches, since they descend from these. */
    int descendants();

    /** Returns the number of matching jobs that are left out, since this member may not change them. */
    int notPermitted();

    /** Returns the number of matching children that are left out of a retry, since their root job is not in it. */
    int strandedChildren();

    /** Returns the number of matching jobs on which the change has no effect, such as those that sleep or have undone their steps. */
    int unaffected();

    /** Returns how many of the jobs and their descendants have steps to undo if they are cancelled. */
    int withUndos();

    /**
     * Makes the change, and returns the number of jobs that it has reached. It skips a job that has left the selected phases, or has
     * failed anew. Call it once.
     *
     * @param progress takes that number after each write, so that it is known if a later one fails
     */
    int apply(IntConsumer progress);
}
