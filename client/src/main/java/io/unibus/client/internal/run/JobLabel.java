package io.unibus.client.internal.run;

import io.unibus.client.job.IncomingJob;

/** Names one attempt at a job in the log, after the word "job". */
public record JobLabel(String id, String service, int attempt) {
    public static JobLabel of(IncomingJob job) {
        return new JobLabel(job.id(), job.service(), job.attempt());
    }

    @Override
    public String toString() {
        return id + " (service " + service + ", attempt " + attempt + ")";
    }
}
