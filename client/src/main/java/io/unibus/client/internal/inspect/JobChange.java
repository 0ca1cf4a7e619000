package io.unibus.client.internal.inspect;

import io.unibus.client.job.JobPhase;
import java.util.EnumSet;
import java.util.Set;

/** A change of a job. Its submitter and the managers of its service may make the first four, and only managers the others. */
public enum JobChange {
    RETRY,
    FORGET,
    CANCEL,
    RUN_NOW,
    FORCE_CANCEL,
    ACCEPT_NEW_PATH;

    /** Returns the phases of the jobs to which it applies. */
    public Set<JobPhase> phases() {
        return switch (this) {
            case RETRY, FORGET -> EnumSet.of(JobPhase.FAILED);
            case CANCEL, FORCE_CANCEL, ACCEPT_NEW_PATH ->
                EnumSet.of(JobPhase.WAITING, JobPhase.DELAYED, JobPhase.RUNNING);
            case RUN_NOW -> EnumSet.of(JobPhase.DELAYED);
        };
    }
}
