package io.unibus.client.run;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.job.BulkSubmitException;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Counts the frames and requests that steps cost in simulated time, in a queue that is large enough for frames of 64 KiB. */
final class StepCostsTest {
    private static final String VALUE = "x".repeat(4_096);

    private final QueueScene scene = new QueueScene(16 << 20);
    private final SimulatedWorld world = scene.world;
    private int worked;

    @AfterEach
    void close() {
        scene.close();
    }

    private void steps(IncomingJob job, String name, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            job.step(name + i, () -> VALUE + ++worked);
        }
    }

    private long framesOfSixteenJobs() {
        long before = scene.room.history().last();
        scene.jobs(world.alice).submitAll(Collections.nCopies(16, JOB)).forEach(job -> job.await(LONG));
        return scene.room.history().last() - before;
    }

    @Test
    void backlogDoesNotShrinkTheFramesOfSteps() {
        world.bob.network.latency = Duration.ofMillis(25);
        scene.work(world.bob, job -> steps(job, "s", 3));
        long inEmptyQueue = framesOfSixteenJobs();

        scene.jobs(world.alice)
                .submitAll(Collections.nCopies(9, JobRequest.to("later").text(VALUE.repeat(200))));

        assertThat(framesOfSixteenJobs()).isLessThan(2 * inEmptyQueue);
    }

    @Test
    void queueThatJobsWithStepsFillToItsLimitDrains() {
        List<JobHandle> jobs = assertThrows(
                        BulkSubmitException.class,
                        () -> scene.jobs(world.alice)
                                .submitAll(
                                        Collections.nCopies(200, JOB.attempts(1).text(VALUE.repeat(25)))))
                .accepted();

        scene.work(world.bob, job -> {
            steps(job, "before", 8);
            job.sleep("review", Duration.ofSeconds(Math.floorMod(job.id().hashCode(), 60)));
            steps(job, "after", 2);
        });

        jobs.forEach(job -> job.await(LONG));
        assertThat(worked).isEqualTo(10 * jobs.size());
    }

    @Test
    void newWorkerFetchesTheStepsOfAReplayTogether() {
        JobHandler handler = job -> {
            steps(job, "s", 100);
            job.sleep("nap", LONG);
        };
        JobHandle job = scene.submit(JOB);
        scene.work(world.bob, handler);
        world.time.pass(Duration.ofMinutes(1));
        world.bob.stop();
        scene.jobs(world.alice)
                .submitAll(Collections.nCopies(3, JobRequest.to("later").text(VALUE.repeat(200))));
        world.time.pass(Duration.ofMinutes(1));
        scene.storage.trim(0);
        scene.storage.frameRequests = 0;

        scene.work(scene.started(world.invite(scene.room, "dave")), handler);

        job.await(LONG);
        assertThat(scene.storage.frameRequests).isBetween(1, 10);
        assertThat(worked).isEqualTo(100);
    }
}
