package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedProcess;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which outcomes share a frame, and how long they wait for that, in simulated time. */
final class QueueBatchingTest {
    /** The milliseconds by which the simulated threads delay a job at random. */
    private static final Offset<Long> JITTER = Offset.offset(5L);

    private final QueueScene scene = new QueueScene();

    @BeforeEach
    void startWorker() {
        scene.world.peers.forEach(peer -> peer.network.latency = Duration.ofMillis(10));
        SimulatedProcess worker = scene.world.bob.process();
        scene.work(scene.world.bob, job -> {
            worker.await(() -> false, Duration.ofMillis(Long.parseLong(job.text())));
        });
        millisToFirstResult(1); // by which both have read the log
    }

    @AfterEach
    void close() {
        scene.close();
    }

    @Test
    void quickHandlersThatBeganTogetherShareOneFrame() {
        long before = scene.room.history().last();
        millisToFirstResult(1, 5, 9, 13);

        assertThat(scene.room.history().last() - before)
                .as("the submits, a take and the outcomes")
                .isEqualTo(3);
    }

    @Test
    void onlyAQuickHandlerBesideAnotherWaitsAndOnlyBriefly() {
        assertThat(millisToFirstResult(1, 1_000) - millisToFirstResult(1)).isCloseTo(20, JITTER);
    }

    @Test
    void aSlowHandlerWaitsForNoOther() {
        assertThat(millisToFirstResult(100, 1_000)).isCloseTo(millisToFirstResult(100), JITTER);
    }

    @Test
    void aLoneChildWaitsNoLongerThanAPlainJob() {
        scene.world.alice.in(scene.room).upgrade();
        JobRequest quick = JobRequest.to("quick");
        List<Long> starts = new ArrayList<>();
        SimulatedProcess worker = scene.world.bob.process();
        scene.jobs(scene.world.bob)
                .work(
                        ServiceOffer.named("quick").concurrency(1),
                        job -> starts.add(Duration.ofNanos(worker.nanoTime()).toMillis()));
        scene.jobs(scene.world.bob)
                .work("parent", job -> job.join(job.spawnAll("child", Collections.nCopies(12, quick))));

        scene.jobs(scene.world.alice).submitAll(Collections.nCopies(12, quick)).forEach(job -> job.await(LONG));
        scene.submit(JobRequest.to("parent")).await(LONG);

        long plain = (starts.get(11) - starts.get(1)) / 10;
        long child = (starts.get(23) - starts.get(13)) / 10;
        assertThat(child).isCloseTo(plain, JITTER);
    }

    /** Runs jobs that take so many milliseconds side by side, until all have ended. */
    private long millisToFirstResult(Integer... lengths) {
        List<JobRequest> requests =
                Stream.of(lengths).map(millis -> JOB.text(millis.toString())).toList();
        SimulatedProcess submitter = scene.world.alice.process();
        long begin = submitter.nanoTime();
        List<JobHandle> jobs = scene.jobs(scene.world.alice).submitAll(requests);
        jobs.get(0).await(LONG);
        long nanos = submitter.nanoTime() - begin;
        scene.world.time.pass(MOMENT);
        return Duration.ofNanos(nanos).toMillis();
    }
}
