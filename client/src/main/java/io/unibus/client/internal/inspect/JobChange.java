package io.unibus.client.internal.inspect;

import io.unibus.client.job.JobPhase;
import java.util.EnumSet;
import java.util.Set;

/** A change that a job's submitter or an owner of the queue may make. */
public enum JobChange {
    RETRY,
    FORGET,
    CANCEL;

    /** Returns the phases of the jobs to which it applies. */
    public Set<JobPhase> phases() {
        return this == CANCEL
                ? EnumSet.of(JobPhase.WAITING, JobPhase.DELAYED, JobPhase.RUNNING)
                : EnumSet.of(JobPhase.FAILED);
    }
}
