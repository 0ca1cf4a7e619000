package io.unibus.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.CallException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQuery;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSearch;
import io.unibus.cluster.Retries;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A job for a {@link TeamWorker} that has ended, as its submitter saw it.
 *
 * @param outcome its result, or the code of its error
 */
record TeamJob(String id, JobRequest request, String outcome) {
    private static final String TAG = "label";
    private static final Duration LEASE = Duration.ofSeconds(5);

    /** A job that the queue has accepted. */
    record Open(JobHandle handle, JobRequest request) {
        TeamJob awaitEnd() {
            return new TeamJob(handle.id(), request, outcomeOf(handle));
        }

        /** Requires that the job is done with the answer to its own content. */
        TeamJob awaitDone() {
            TeamJob job = awaitEnd();
            job.requireOutcome(TeamWorker.resultOf(request.body().text()));
            return job;
        }
    }

    /** Returns a request that a queue takes before its upgrade. */
    static JobRequest withFirstRules(String service, String content) {
        return JobRequest.to(service).text(content).lease(LEASE).attempts(20);
    }

    /** Returns a request without a key, whose label is its tag and the first line of its content. */
    static JobRequest unkeyed(String service, String label, String filler) {
        return withFirstRules(service, label + "\n" + filler).tag(TAG, label);
    }

    static JobRequest keyed(String service, String label, String filler) {
        return unkeyed(service, label, filler).key(label);
    }

    /** Submits a job again and again, until the queue has confirmed it. */
    static Open submit(JobQueue queue, JobRequest request) {
        return new Open(Retries.value("a job to be accepted", () -> queue.submit(request)), request);
    }

    static String outcomeOf(JobHandle job) {
        try {
            return Retries.value(
                    "the end of a job", () -> job.await(HangLimit.DURATION).text());
        } catch (CallException e) {
            assertThat(e.code()).as(e.getMessage()).isNotEqualTo(CallException.DEADLINE);
            return e.code();
        }
    }

    String label() {
        return request.tags().getOrDefault(TAG, "");
    }

    JobQuery byTag() {
        return JobQuery.all().tag(TAG, label());
    }

    /** Compares without printing a long content. */
    void requireOutcome(String other) {
        assertThat(other.equals(outcome))
                .as("job %s (%s) ends with '%.60s', and with '%.60s'", id, label(), outcome, other)
                .isTrue();
    }

    /** Requires that a member finds it by its id, tag and key, with the same outcome, and is told of no loss. */
    void requireFoundBy(JobQueue reader) {
        JobHandle found = reader.find(id).orElseThrow(() -> new AssertionError(label() + " is not found as " + id));
        requireOutcome(outcomeOf(found));
        assertThat(found.details().tenant()).isEqualTo(request.tenant());
        assertThat(idsIn(reader.search(byTag()))).as(label()).contains(id).doesNotHaveDuplicates();
        request.key()
                .ifPresent(key -> assertThat(idsIn(reader.search(JobQuery.all().key(key))))
                        .as(key)
                        .containsExactly(id));
    }

    /** Reads a search to its end, and requires that it reports no loss. */
    static List<String> idsIn(JobSearch search) {
        List<String> ids = new ArrayList<>();
        search.forEach(job -> ids.add(job.info().id()));
        assertThat(search.loss()).isEmpty();
        return ids;
    }
}
