package io.unibus.client.internal.inspect;

import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobQueue;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Finds the job that does the work of a replaced one. */
public final class JobSuccessors {
    private JobSuccessors() {}

    /** Returns the last successor of a job that the queue has, or the job itself. */
    public static JobHandle latest(JobQueue jobs, JobHandle job) {
        Set<String> passed = new HashSet<>();
        JobHandle latest = job;
        for (Optional<JobHandle> next = nextOf(jobs, job); next.isPresent(); next = nextOf(jobs, latest)) {
            latest = next.get();
            if (!passed.add(latest.id())) { // only a false archive has a cycle
                return job;
            }
        }
        return latest;
    }

    private static Optional<JobHandle> nextOf(JobQueue jobs, JobHandle job) {
        return job.info().state() == JobInfo.State.FAILED
                ? job.details().replacedBy().flatMap(jobs::find)
                : Optional.empty();
    }
}
