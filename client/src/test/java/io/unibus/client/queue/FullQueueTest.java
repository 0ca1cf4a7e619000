package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.BulkSubmitException;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.protocol.HistoryPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests in simulated time that a full queue neither fails its jobs nor repeats their steps. */
final class FullQueueTest {
    private static final Duration NAP = Duration.ofSeconds(25);

    private final QueueScene scene = new QueueScene();
    private final List<String> worked = new ArrayList<>();

    @AfterEach
    void close() {
        scene.close();
    }

    private List<JobHandle> fill(int bytes) {
        JobRequest job = JOB.text("x".repeat(bytes)).attempts(1).timeLimit(Duration.ofSeconds(15));
        return assertThrows(
                        BulkSubmitException.class,
                        () -> scene.jobs(scene.world.alice).submitAll(Collections.nCopies(200, job)))
                .accepted();
    }

    private void step(IncomingJob job, String name, int bytes) throws Exception {
        job.step(name, () -> {
            worked.add(job.id() + name);
            return "x".repeat(bytes);
        });
    }

    private void work(SimulatedPeer peer, int slots, JobHandler handler) {
        scene.jobs(peer).work(ServiceOffer.named("work").concurrency(slots), handler);
    }

    private void assertDone(List<JobHandle> jobs, int steps) {
        jobs.forEach(job -> assertThat(job.await(LONG).attempt()).isOne());
        assertThat(worked).doesNotHaveDuplicates().hasSize(steps);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 15000", "1, 16, 60000", "2, 2, 15000"})
    void jobsThatSleepBetweenStepsAreAllDone(int workers, int slots, int bytes) {
        List<JobHandle> jobs = fill(70_000);
        for (SimulatedPeer peer : List.of(scene.world.bob, scene.world.carol).subList(0, workers)) {
            work(peer, slots, job -> {
                step(job, "draft", bytes);
                job.sleep("review", NAP);
                step(job, "polish", bytes);
                job.sleep("approval", NAP);
                step(job, "print", bytes);
            });
        }
        assertDone(jobs, 3 * jobs.size());
    }

    @Test
    void largeStepsLetTheJobsBehindThemFreeTheirSpace() {
        List<JobHandle> jobs = fill(100_000);
        List<String> large = List.of(jobs.get(0).id(), jobs.get(1).id());
        work(scene.world.bob, 1, job -> {
            if (large.contains(job.id())) {
                step(job, "large", 600_000);
            }
        });
        assertDone(jobs, 2);
    }

    @Test
    void stepThatWaitsInTheOnlySlotOfAWorkerLetsAnotherServiceFreeItsSpace() {
        scene.submit(JobRequest.to("other").text("x".repeat(700_000)));
        JobHandle waiting = scene.submit(JOB);
        scene.jobs(scene.world.bob)
                .work(ServiceOffer.named("work").totalConcurrency(1), job -> step(job, "large", 600_000));
        scene.world.time.pass(MOMENT);
        assertThat(waiting.details().progress().orElseThrow()).contains("waits for space");
        scene.jobs(scene.world.bob).work(ServiceOffer.named("other").totalConcurrency(1), job -> {});

        assertDone(List.of(waiting), 1);
    }

    @Test
    void waitingStepSaysWhyAndCanBeCancelled() {
        JobHandle other = scene.submit(JobRequest.to("nobody").text("x".repeat(700_000)));
        JobHandle parked = scene.submit(JOB);
        JobHandle second = scene.submit(JOB);
        work(scene.world.bob, 1, job -> {
            job.progress("begun");
            step(job, "large", 600_000);
        });
        scene.world.time.pass(NAP);
        assertThat(parked.details().progress().orElseThrow()).contains("waits for space", "queue-full");

        parked.cancel();
        assertFails("cancelled", parked);
        other.cancel();
        assertDone(List.of(second), 2);
        assertThat(second.details().progress()).contains("begun");
    }

    @Test
    void handlersWaitWithNoMoreBytesThanTheLineToAGatewayHolds() {
        JobHandle other = scene.submit(JobRequest.to("nobody").text("x".repeat(700_000)));
        List<JobHandle> jobs = scene.jobs(scene.world.alice).submitAll(Collections.nCopies(15, JOB));
        AtomicInteger running = new AtomicInteger();
        work(scene.world.bob, 16, job -> {
            running.incrementAndGet();
            try {
                step(job, "large", 600_000);
            } finally {
                running.decrementAndGet();
            }
        });
        scene.world.time.pass(NAP);

        assertThat(running).hasValue(13);
        // The steps pass through the log twice over, so each result must be awaited before it comes.
        List<CompletableFuture<JobResult>> results =
                jobs.stream().map(JobHandle::result).toList();
        other.cancel();
        scene.world.time.pass(NAP.multipliedBy(4));
        assertThat(results)
                .allSatisfy(result -> assertThat(result).isCompletedWithValueMatching(done -> done.attempt() == 1));
        assertThat(worked).doesNotHaveDuplicates().hasSize(15);
    }

    @Test
    void waitingStepsGoOnWithinFiveSecondsOfAResize() {
        scene.submit(JobRequest.to("nobody").text("x".repeat(700_000)));
        List<JobHandle> jobs = scene.jobs(scene.world.alice).submitAll(Collections.nCopies(6, JOB));
        work(scene.world.bob, 2, job -> step(job, "large", 600_000));
        work(scene.world.carol, 2, job -> step(job, "large", 600_000));
        scene.world.time.pass(LONG.dividedBy(2));
        List<CompletableFuture<JobResult>> results =
                jobs.stream().map(JobHandle::result).toList();
        assertThat(results).noneMatch(CompletableFuture::isDone);

        scene.world.alice.in(scene.room).resize(limits -> new HistoryPolicy(limits.maxAge(), 16 << 20));
        scene.world.time.pass(Duration.ofSeconds(5));

        assertThat(results).allMatch(CompletableFuture::isDone);
        assertDone(jobs, 6);
    }

    @Test
    void stepThatCanNeverFitFailsItsJobAtOnce() {
        scene.submit(JobRequest.to("nobody"));
        work(scene.world.bob, 1, job -> step(job, "large", 600_000));
        assertFails("queue-full", scene.submit(JOB.text("x".repeat(600_000))));
        assertThat(worked).hasSize(1);
    }
}
