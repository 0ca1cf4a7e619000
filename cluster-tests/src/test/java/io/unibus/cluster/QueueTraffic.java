package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Jobs that pass through a small queue, whose log is trimmed many times while a job for next month waits. Each accepted job gets one
 * result, no attempt runs twice, and the waiting job stays.
 */
public final class QueueTraffic implements PeerTraffic {
    private static final long QUEUE_BYTES = 2L << 20;
    public static final RoomPolicy POLICY =
            RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofHours(24), QUEUE_BYTES));

    private static final long LOG_BYTES = 4 * QUEUE_BYTES;
    private static final int JOB_BYTES = 32 << 10;
    private static final int LARGE_JOB_BYTES = 800 << 10;
    private static final String SERVICE = "work";
    private static final String LATER = "for next month";
    /** Shorter than most faults, so that workers lose leases. */
    private static final Duration LEASE = Duration.ofSeconds(4);

    private static final int ATTEMPTS = 100;

    /** Lets faults meet running handlers. The large jobs after the faults take no time. */
    private static final Duration WORK = Duration.ofMillis(200);

    private final List<BusRoom> rooms;
    private final String waiting;
    private final long leastTraffic;
    private final Queue<String> runs = new ConcurrentLinkedQueue<>();
    private final Set<String> accepted = ConcurrentHashMap.newKeySet();
    private final Map<String, String> results = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private volatile int jobBytes = JOB_BYTES;

    private QueueTraffic(List<BusRoom> rooms, String waiting, long leastTraffic) {
        this.rooms = rooms;
        this.waiting = waiting;
        this.leastTraffic = leastTraffic;
    }

    /** @param logs how many times the jobs fill the log of 8 MiB, at least */
    static QueueTraffic in(List<BusRoom> rooms, int logs) {
        JobHandle later =
                rooms.get(0).jobs().submit(JobRequest.to(SERVICE).text(LATER).delay(Duration.ofDays(30)));
        QueueTraffic traffic = new QueueTraffic(rooms, later.id(), logs * LOG_BYTES);
        rooms.forEach(room -> room.jobs().work(SERVICE, traffic::work));
        return traffic;
    }

    private void work(IncomingJob job) throws InterruptedException {
        String run = job.text().strip() + " " + job.attempt();
        runs.add(run);
        if (job.text().length() < LARGE_JOB_BYTES) {
            Thread.sleep(WORK.toMillis());
        }
        job.reply(run);
    }

    @Override
    public void attempt(int peer, String text) {
        pass(peer, text, jobBytes);
    }

    @Override
    public void setSmall(boolean isSmall) {
        jobBytes = isSmall ? 0 : JOB_BYTES;
    }

    private void pass(int peer, String text, int padding) {
        JobRequest request = JobRequest.to(SERVICE)
                .text(text + " ".repeat(padding))
                .key(text)
                .lease(LEASE)
                .attempts(ATTEMPTS);
        // The key makes it safe to submit again.
        JobHandle job = Retries.value(
                "job " + text + " to be accepted",
                PeerWorkload.LIMIT,
                () -> rooms.get(peer).jobs().submit(request));
        assertThat(accepted.add(job.id())).as("a new id for job " + text).isTrue();
        bytes.addAndGet(padding);
        try {
            String result = job.await(PeerWorkload.LIMIT).text();
            assertThat(result).startsWith(text + " ");
            results.put(job.id(), result);
        } catch (CallException e) {
            // The result can leave the log while this peer is cut off. The total of done jobs still has to count it.
            assertThat(e.code()).as(e.toString()).isEqualTo("expired");
            throw new SetbackException("job " + text, e);
        }
    }

    @Override
    public String judge(UnibusClient latecomer) {
        long duringFaults = bytes.get();
        while (bytes.get() < leastTraffic) {
            pass(0, "large-" + accepted.size(), LARGE_JOB_BYTES);
        }
        assertThat(runs).as("the attempts").doesNotHaveDuplicates().containsAll(results.values());
        rooms.forEach(room -> requireAgreement(room.jobs()));
        requireAgreement(latecomer.room(rooms.get(0).id()).jobs());
        return "%d jobs of a queue in %d attempts (%d MiB during faults, %d results expired unread)"
                .formatted(accepted.size(), runs.size(), duringFaults >> 20, accepted.size() - results.size());
    }

    @Override
    public void judgeRestored(UnibusClient reader) {
        JobQueue queue = reader.room(rooms.get(0).id()).jobs();
        requireAgreement(queue);
        queue.work(SERVICE, this::work);
        assertThat(queue.submit(SERVICE, "restored").await(PeerWorkload.LIMIT).text())
                .isEqualTo("restored 1");
    }

    private void requireAgreement(JobQueue reader) {
        assertThat(reader.stats().services()).singleElement().satisfies(service -> {
            assertThat(service.doneTotal()).as("one result for each job").isEqualTo(accepted.size());
            assertThat(service.waiting() + service.running() + service.failedTotal())
                    .isZero();
        });
        List<JobDetails> latest = reader.list(Set.of(JobPhase.DONE), 4);
        assertThat(latest).isNotEmpty();
        for (JobDetails job : latest) {
            String result = reader.find(job.info().id())
                    .orElseThrow()
                    .await(PeerWorkload.LIMIT)
                    .text();
            assertThat(results.computeIfAbsent(job.info().id(), unread -> result))
                    .isEqualTo(result);
        }
        JobHandle later = reader.find(waiting).orElseThrow();
        assertThat(later.details().phase()).isEqualTo(JobPhase.DELAYED);
        assertThat(later.request().orElseThrow().body().text()).isEqualTo(LATER);
    }
}
