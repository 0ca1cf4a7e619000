package io.unibus.gateway.view;

import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;

/** Finds the job that a request names. */
public final class JobLookup {
    private JobLookup() {}

    /** Returns the job with an id, or throws {@code job-not-found}. */
    public static JobHandle require(JobQueue jobs, String id) {
        return jobs.find(id)
                .orElseThrow(() ->
                        new GatewayException("job-not-found", withLoss("the room has no job with this id", jobs)));
    }

    /** Adds to the sentence that a job was not found, which lacks its full stop, whether the queue may have lost it. */
    public static String withLoss(String absent, JobQueue jobs) {
        return absent
                + QueueAdmin.of(jobs).stories().loss().map(loss -> ". " + loss).orElse("");
    }
}
