package io.unibus.testing;

import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.queue.log.JobRequests;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQuery;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSchedule;
import io.unibus.client.job.JobSearch;
import io.unibus.client.job.MetricsServer;
import io.unibus.client.job.OpenQuestion;
import io.unibus.client.job.QueueStats;
import io.unibus.client.job.RoomConversations;
import io.unibus.client.job.RoomValues;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A queue in memory, for tests of code that submits jobs. It honours keys, groups, {@code ifBusy} and {@code debounce}, and runs nothing
 * until {@link #drain}. It has no clock and no scheduler, so delays, priorities and limits have no effect. What it cannot do throws
 * {@link UnsupportedOperationException}. Thread-safe.
 */
public final class FakeQueue implements JobQueue {
    private final FakeBacklog backlog = new FakeBacklog();
    private final FakeValues values = new FakeValues();

    /** Creates a queue without jobs and handlers. */
    public FakeQueue() {}

    /** Returns the requests that have made a job, in their order, without those that a later one has replaced. */
    public List<JobRequest> submitted() {
        return backlog.entries().stream().map(FakeEntry::request).toList();
    }

    /** Returns the job of each {@link #submitted} request, to give it answers and to see its steps and children. */
    public List<FakeJob> jobs() {
        return backlog.entries().stream().map(FakeEntry::job).toList();
    }

    /**
     * Runs the open jobs on this thread in the order of their submission, each with all its attempts, and then those that they submit. A
     * job stays open if its service has no handler, or if it waits without a time-out for what the test has not provided.
     *
     * @throws IllegalStateException if the handlers never stop submitting jobs
     * @throws Exception the last error of the first job that has failed for good, after all others have run
     */
    public void drain() throws Exception {
        backlog.runOpen();
        List<Exception> failures = backlog.entries().stream()
                .flatMap(entry -> entry.takeFailure().stream())
                .distinct()
                .toList();
        if (!failures.isEmpty()) {
            failures.stream().skip(1).forEach(failures.get(0)::addSuppressed);
            throw failures.get(0);
        }
    }

    @Override
    public JobHandle submit(JobRequest request) {
        JobRequests.termsOf(request); // checks that its options go together
        FakeEntry entry = new FakeEntry(request);
        FakeEntry stored = backlog.add(entry);
        return new FakeHandle(stored, !stored.equals(entry), backlog);
    }

    @Override
    public List<JobHandle> submitAll(List<JobRequest> requests) {
        requests.forEach(JobRequests::termsOf);
        return requests.stream().map(this::submit).toList();
    }

    /** {@inheritDoc} This fake needs the whole id. */
    @Override
    public Optional<JobHandle> find(String id) {
        return backlog.find(id).map(entry -> new FakeHandle(entry, false, backlog));
    }

    @Override
    public List<JobInfo> list() {
        return backlog.entries().stream()
                .filter(entry -> entry.isOpen() || entry.phase() == JobPhase.FAILED)
                .map(FakeEntry::info)
                .toList();
    }

    @Override
    public List<JobDetails> list(Set<JobPhase> phases, int limit) {
        throw FakeLimits.unsupported("list by phases");
    }

    /** Sets the handler of a service, also for children. Of the offer, only {@code attempts} and {@code retryFor} count. */
    @Override
    public ServiceHandle work(ServiceOffer offer, JobHandler handler) {
        return backlog.serve(offer, handler);
    }

    @Override
    public boolean hasFlows() {
        return true;
    }

    @Override
    public RoomValues values() {
        return values;
    }

    @Override
    public JobSearch search(JobQuery query) {
        throw FakeLimits.unsupported("search");
    }

    @Override
    public List<OpenQuestion> questions() {
        throw FakeLimits.unsupported("questions");
    }

    @Override
    public boolean pause(String service) {
        throw FakeLimits.unsupported("pause");
    }

    @Override
    public boolean resume(String service) {
        throw FakeLimits.unsupported("resume");
    }

    @Override
    public QueueStats stats() {
        throw FakeLimits.unsupported("stats");
    }

    @Override
    public JobSchedule schedule(String name, String cron, ZoneId zone, JobRequest request) {
        throw FakeLimits.unsupported("schedule");
    }

    @Override
    public List<JobSchedule> schedules() {
        throw FakeLimits.unsupported("schedules");
    }

    @Override
    public Optional<JobRequest> scheduledRequest(String name) {
        throw FakeLimits.unsupported("scheduledRequest");
    }

    @Override
    public boolean unschedule(String name) {
        throw FakeLimits.unsupported("unschedule");
    }

    @Override
    public MetricsServer serveMetrics(String address) {
        throw FakeLimits.unsupported("serveMetrics");
    }

    @Override
    public RoomConversations conversations() {
        throw FakeLimits.unsupported("conversations");
    }
}
