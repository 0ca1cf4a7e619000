package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.UnibusClient;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Jobs that all peers submit and work on. Each accepted job gets one result, on which all agree, and no attempt runs
 * twice.
 */
final class JobTraffic implements PeerTraffic {
    private static final String SERVICE = "work";
    /** Shorter than most faults, so that workers lose leases. */
    private static final Duration LEASE = Duration.ofSeconds(4);

    private static final int ATTEMPTS = 100;
    private static final Duration WORK = Duration.ofMillis(200);

    private final List<BusRoom> rooms;
    private final Queue<String> runs = new ConcurrentLinkedQueue<>();
    /** The results that the submitters got, by the ids of the jobs. */
    private final Map<String, String> results = new ConcurrentHashMap<>();

    private JobTraffic(List<BusRoom> rooms) {
        this.rooms = rooms;
    }

    static JobTraffic in(List<BusRoom> rooms) {
        JobTraffic traffic = new JobTraffic(rooms);
        rooms.forEach(room -> room.jobs().work(SERVICE, traffic::work));
        return traffic;
    }

    private void work(IncomingJob job) throws InterruptedException {
        String run = job.text() + " " + job.attempt();
        runs.add(run);
        TimeUnit.MILLISECONDS.sleep(WORK.toMillis());
        job.reply(run);
    }

    @Override
    public void attempt(int peer, String text) {
        JobRequest request =
                JobRequest.to(SERVICE).text(text).key(text).lease(LEASE).attempts(ATTEMPTS);
        // The key makes it safe to submit again.
        JobHandle job = Retries.value(
                "job " + text + " to be accepted",
                PeerWorkload.LIMIT,
                () -> rooms.get(peer).jobs().submit(request));
        results.put(job.id(), job.await(PeerWorkload.LIMIT).text());
    }

    @Override
    public String judge(UnibusClient latecomer) {
        assertThat(runs).as("the attempts").doesNotHaveDuplicates().containsAll(results.values());
        rooms.forEach(room -> requireAgreement(room.jobs()));
        requireAgreement(latecomer.room(rooms.get(0).id()).jobs());
        return results.size() + " jobs in " + runs.size() + " attempts";
    }

    private void requireAgreement(JobQueue reader) {
        results.forEach((id, result) -> {
            JobHandle job = reader.find(id).orElseThrow();
            assertThat(job.await(PeerWorkload.LIMIT).text())
                    .isEqualTo(result)
                    .isEqualTo(job.info().key().orElseThrow() + " " + job.info().attempts());
        });
        assertThat(reader.list()).as("one job for each key").hasSize(results.size());
    }
}
