package io.unibus.gateway.forward;

import io.unibus.client.internal.run.RunUndos;
import io.unibus.client.job.JobHandler;

/** Guards the jobs that are passed on to a command or an HTTP server, neither of which knows undos. */
public final class ForwardedJobs {
    private ForwardedJobs() {}

    /** Returns a handler that fails the attempt at a job that is undoing, and passes on all others. */
    public static JobHandler guard(JobHandler handler) {
        return job -> {
            RunUndos.requireForward(job);
            handler.handle(job);
        };
    }
}
