package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.unibus.client.ProblemException;
import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedProcess;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.StepOption;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the retry policy of a worker, in simulated time. */
final class WorkerRetriesTest {
    private static final String DOWN = "the server is down";
    private static final ServiceOffer WORK = ServiceOffer.named("work");
    private static final ServiceOffer TIMED = WORK.retryFor(Duration.ofSeconds(100));

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;

    /** The seconds at which attempts have failed, and whether each has known that it was the last. */
    private final List<Long> times = new ArrayList<>();

    private final List<Boolean> wasLast = new ArrayList<>();

    @AfterEach
    void close() {
        world.bob.faults.removeIf(fault -> fault.endsWith(DOWN));
        scene.close();
    }

    private void work(ServiceOffer offer, JobHandler handler) {
        world.alice.in(scene.room).upgrade();
        world.time.pass(MOMENT);
        scene.jobs(world.bob).work(offer, handler);
    }

    private void note(IncomingJob job) {
        times.add(Duration.ofNanos(world.time.nanos()).toSeconds());
        wasLast.add(job.isLastAttempt());
    }

    private String fail(IncomingJob job) {
        note(job);
        throw new IllegalStateException(DOWN);
    }

    private long secondsFrom(int first) {
        return times.get(times.size() - 1) - times.get(first);
    }

    @Test
    void workerChoosesFewerAttemptsAndTheBackoff() {
        work(WORK.attempts(2).backoff(Duration.ofSeconds(40)), this::fail);
        JobHandle job = scene.submit(JOB);
        assertFails("failed", job);

        assertThat(wasLast).containsExactly(false, true);
        assertThat(secondsFrom(0)).isBetween(29L, 51L);
        assertThat(job.info().maxAttempts()).isEqualTo(2);
    }

    @Test
    void choicesOfTheSubmitterWinEvenIfTheyAreTheDefaults() {
        work(TIMED.attempts(2).backoff(Duration.ofMinutes(1)), this::fail);
        assertFails("failed", scene.submit(JOB.attempts(5).backoff(Duration.ofSeconds(1))));

        assertThat(wasLast).containsExactly(false, false, false, false, true);
        assertThat(secondsFrom(0)).isLessThan(21);
    }

    @Test
    void delayedJobIsRetriedForTheWholePeriodAndAgainAfterARetryByHand() {
        work(TIMED, this::fail);
        JobHandle job = scene.submit(JOB.delay(Duration.ofSeconds(200)));
        world.time.pass(Duration.ofSeconds(230));
        assertThat(job.details().retryUntil()).isPresent();
        assertFails("failed", job);

        int attempts = times.size();
        assertThat(attempts).isBetween(7, 9);
        assertThat(secondsFrom(0)).isBetween(99L, 102L);
        assertThat(wasLast.indexOf(true)).isEqualTo(attempts - 1);
        assertThat(job.info().maxAttempts()).isEqualTo(attempts);

        job.retry();
        assertFails("failed", job);
        assertThat(secondsFrom(attempts)).isBetween(99L, 102L);
        assertThat(times.get(attempts + 1) - times.get(attempts)).isLessThan(3);
    }

    @Test
    void firstBackoffEndsWithThePeriodToo() {
        work(TIMED.backoff(Duration.ofSeconds(200)), this::fail);
        assertFails("failed", scene.submit(JOB));

        assertThat(wasLast).containsExactly(false, true);
        assertThat(secondsFrom(0)).isBetween(99L, 102L);
    }

    @Test
    void attemptsEndAJobBeforeItsPeriodAndAChosenDelayIsNeverCut() {
        work(TIMED.attempts(3), job -> {
            note(job);
            throw JobFailureException.retryAfter(Duration.ofSeconds(Long.parseLong(job.text())), "busy", "Later.");
        });
        assertFails("busy", scene.submit(JOB.text("1")));
        assertFails("busy", scene.submit(JOB.text("150")));

        assertThat(wasLast).containsExactly(false, false, true, false, true);
        assertThat(secondsFrom(3)).isBetween(149L, 152L);
    }

    @Test
    void sleepUsesUpNoTime() {
        work(TIMED, job -> {
            if (job.attempt() > 1) {
                job.sleep("rest", Duration.ofSeconds(200));
            }
            fail(job);
        });
        assertFails("failed", scene.submit(JOB));

        assertThat(secondsFrom(1)).isBetween(90L, 102L);
    }

    @Test
    void storedStepBeginsThePeriodAnew() {
        work(TIMED, job -> {
            job.step("first", () -> job.attempt() < 7 ? fail(job) : "done");
            fail(job);
        });
        assertFails("failed", scene.submit(JOB));

        assertThat(secondsFrom(6)).isBetween(99L, 102L);
    }

    @Test
    void triesOfAStepAreNoProgressAndUndosGetThePolicyAnew() {
        List<Long> tries = new ArrayList<>();
        work(TIMED, job -> {
            job.step("reserve", StepOption.undo(value -> fail(job)), () -> "reserved");
            job.step("ship", StepOption.attempts(2, Duration.ofSeconds(8)), () -> {
                tries.add(Duration.ofNanos(world.time.nanos()).toSeconds());
                throw new IllegalStateException(DOWN);
            });
        });
        assertFails("undo-failed", scene.submit(JOB));

        assertThat(tries.get(tries.size() - 1) - tries.get(0)).isBetween(100L, 150L);
        assertThat(secondsFrom(0)).isBetween(99L, 102L);
    }

    @Test
    void childrenAndTicksHaveThePolicyAndTheTimeLimitOfTheirWorker() {
        SimulatedProcess process = world.bob.process();
        work(WORK.attempts(2).timeLimit(MOMENT), job -> {
            note(job);
            process.await(() -> false, LONG);
        });
        scene.jobs(world.bob)
                .work("parent", job -> job.joinOutcomes(List.of(job.spawn("child", JOB)), Optional.empty()));
        scene.submit(JobRequest.to("parent")).await(LONG);
        scene.jobs(world.alice).schedule("often", "*/5 * * * *", ZoneOffset.UTC, JOB);
        world.time.passUntil(() -> wasLast.size() == 4, LONG);

        assertThat(wasLast).containsExactly(false, true, false, true);
    }

    @Test
    void oldQueueTakesOnlyTheBackoff() {
        for (ServiceOffer offer : List.of(TIMED, WORK.attempts(3))) {
            ProblemException refusal = assertThrows(
                    ProblemException.class, () -> scene.jobs(world.bob).work(offer, this::fail));
            assertThat(refusal.code()).isEqualTo("queue-not-upgraded");
        }
        scene.jobs(world.bob).work(WORK.backoff(Duration.ofSeconds(40)), this::fail);
        assertFails("failed", scene.submit(JOB.attempts(2)));

        assertThat(secondsFrom(0)).isBetween(29L, 51L);
    }
}
