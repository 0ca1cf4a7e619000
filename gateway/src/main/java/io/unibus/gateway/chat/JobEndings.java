package io.unibus.gateway.chat;

import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.JsonViews;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The data of a queue's chart: the times at which its latest jobs ended. */
final class JobEndings {
    /** The phases that a job never leaves. */
    static final Set<JobPhase> FINAL = Set.of(JobPhase.DONE, JobPhase.CANCELLED);

    static final Comparator<JobDetails> LATEST_FIRST =
            Comparator.comparingLong(JobEndings::millis).reversed();

    private static final int MOST = 1000;

    private JobEndings() {}

    static JsonMap of(JobQueue queue) {
        List<JobDetails> latest = Stream.concat(
                        queue.list(FINAL, MOST).stream(),
                        queue.list(Set.of(JobPhase.FAILED), Integer.MAX_VALUE).stream())
                .sorted(LATEST_FIRST)
                .limit(MOST)
                .toList();
        return Json.object()
                .with(
                        "endings",
                        JsonViews.list(
                                latest,
                                job -> Json.object()
                                        .with("at", millis(job))
                                        .with("phase", JsonViews.word(job.phase()))));
    }

    private static long millis(JobDetails job) {
        return job.ended().map(Instant::toEpochMilli).orElse(0L);
    }
}
