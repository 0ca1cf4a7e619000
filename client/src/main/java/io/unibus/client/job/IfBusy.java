package io.unibus.client.job;

/** The choices of a submission if its {@linkplain JobRequest#group(String) group} has a job that waits or runs. */
public enum IfBusy {
    /** The new job runs after the others. This is the default. */
    WAIT,
    /** No job is added, and the submission returns the group's youngest one. A schedule leaves out that tick. */
    SKIP,
    /**
     * The new job takes the place of the group's youngest one, if that has this option too and has never started. Otherwise it runs
     * after the others. The result of a replaced job is that of its successor.
     */
    REPLACE
}
