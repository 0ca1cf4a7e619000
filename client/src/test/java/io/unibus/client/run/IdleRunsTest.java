package io.unibus.client.run;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.PARKED;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.CallException;
import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.run.RunHost;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests what a wait costs a worker with one slot, in simulated time. */
final class IdleRunsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final ServiceOffer ONE_SLOT = ServiceOffer.named("work").concurrency(1);

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;
    private final List<IncomingJob> runs = new ArrayList<>();
    private int working;

    @AfterEach
    void close() {
        scene.close();
    }

    private void work(ServiceOffer offer, JobHandler handler) {
        scene.jobs(world.bob).work(offer, job -> {
            runs.add(job);
            handler.handle(job);
        });
        world.time.pass(MOMENT);
    }

    private FutureTask<Boolean> fork(Runnable branch) {
        FutureTask<Boolean> task = new FutureTask<>(branch, true);
        world.bob.process().executor(ClientRuntime.Work.CALLS).execute(task);
        return task;
    }

    private void pause(Duration time) {
        world.bob.process().await(() -> false, time);
    }

    private void occupySlot(Duration time) {
        assertThat(++working).isEqualTo(1);
        try {
            world.bob.process().await(() -> false, time);
        } finally {
            working--;
        }
    }

    @Test
    void shortWaitsShareTwoSlotsWithoutAReplay() {
        work(ONE_SLOT.concurrency(2), job -> {
            for (int i = 0; i < 3; i++) {
                job.sleep("nap " + i, Duration.ofMillis(500));
            }
        });
        List<JobHandle> jobs = scene.jobs(world.alice).submitAll(Collections.nCopies(20, JOB));
        world.time.pass(PARKED);

        assertThat(jobs).allMatch(job -> job.details().phase() == JobPhase.DONE);
        assertThat(runs).hasSize(20);
    }

    @Test
    void handlerIsReplayedIfAnotherJobHasUsedTheOnlySlot() {
        AtomicReference<String> scratch = new AtomicReference<>("");
        work(ONE_SLOT, job -> {
            scratch.set(job.text());
            occupySlot(Duration.ofMillis(30));
            job.sleep("nap", MOMENT);
            job.reply(job.step("print", scratch::get));
        });

        assertEachJobReturnsItsText();
    }

    private void assertEachJobReturnsItsText() {
        List<String> texts = List.of("a", "b", "c", "d", "e");
        List<JobHandle> jobs =
                scene.jobs(world.alice).submitAll(texts.stream().map(JOB::text).toList());

        assertThat(jobs).map(job -> job.await(LONG).text()).isEqualTo(texts);
    }

    @Test
    void handlerThatHadTheOnlySlotToItselfIsNotReplayed() {
        work(ONE_SLOT, job -> job.sleep("nap", MOMENT));

        scene.submit(JOB).await(LONG);
        scene.submit(JOB).await(LONG);

        assertThat(runs).hasSize(2);
    }

    @Test
    void handlerThatHasCaughtTheErrorOfAStepIsReplayedToo() {
        AtomicReference<String> scratch = new AtomicReference<>("");
        work(ONE_SLOT, job -> {
            scratch.set(job.text());
            try {
                job.step("count", () -> {
                    throw new IOException("declined");
                });
            } catch (IOException e) {
                job.sleep("settle", MOMENT);
            }
            job.reply(job.step("print", scratch::get));
        });

        assertEachJobReturnsItsText();
    }

    @Test
    void branchThatEndsAPauseIsReplayedAndLendsTheSlotAfterItsStep() {
        AtomicReference<String> scratch = new AtomicReference<>("");
        List<String> printed = new ArrayList<>();
        work(ONE_SLOT, job -> {
            scratch.set(job.text());
            FutureTask<Boolean> wait = fork(() -> job.sleep("nap", LONG));
            pause(Duration.ofMillis(500));
            job.step("print", () -> "" + printed.add(job.text() + scratch.get()));
            world.bob.process().await(wait::isDone, LONG);
        });

        scene.jobs(world.alice).submitAll(List.of(JOB.text("a"), JOB.text("b"), JOB.text("c")));
        world.time.pass(MOMENT.plus(SECOND));

        assertThat(printed).containsExactlyInAnyOrder("aa", "bb", "cc");
    }

    @Test
    void replayThatKeepsItsSlotDoesNotStarveOthersWithShortSleeps() {
        work(ONE_SLOT, job -> {
            if (job.text().equals("loop") && runs.size() == 1) {
                RunHost host = ((RunHost.Provider) job).host();
                assertThat(host.pause("nap", world.bob.process().millis() + 60_000))
                        .isEmpty();
                var unused = host.watch(List.of("nap"), RunHost.State.IDLE);
                pause(SECOND);
                CompletableFuture<RunHost.Wake> wake = host.watch(List.of("nap"), RunHost.State.RESUMING);
                world.bob.process().await(wake::isDone, MOMENT);
                assertThat(wake).isCompletedWithValue(RunHost.Wake.PARK);
                host.park(List.of("nap"));
            }
            while (job.text().equals("loop")) {
                job.sleep("beat", SECOND);
            }
        });
        scene.submit(JOB.text("loop"));
        scene.submit(JOB).await(MOMENT);
        world.time.pass(MOMENT);
        JobHandle other = scene.submit(JOB);
        world.time.pass(MOMENT);

        assertThat(other.details().phase()).isEqualTo(JobPhase.WAITING);
        other.await(Duration.ofSeconds(10));
    }

    @Test
    void serviceThatParksAtOnceHasNoMoreHandlersThanSlots() {
        List<Integer> living = new ArrayList<>();
        List<Duration> lives = new ArrayList<>();
        work(ONE_SLOT.concurrency(2).parkAtOnce(true), job -> {
            living.add(++working);
            long start = world.time.nanos();
            try {
                job.sleep("nap", MOMENT);
            } finally {
                working--;
                lives.add(Duration.ofNanos(world.time.nanos() - start));
            }
        });

        scene.jobs(world.alice).submitAll(Collections.nCopies(20, JOB)).forEach(job -> job.await(LONG));

        assertThat(Collections.max(living)).isEqualTo(2);
        assertThat(Collections.max(lives)).isLessThan(Duration.ofMillis(200));
        assertThat(runs).hasSize(40).allMatch(run -> run.attempt() == 1);
    }

    @Test
    void loopThatCatchesEachExceptionEndsWithItsRun() {
        AtomicInteger caught = new AtomicInteger();
        work(ONE_SLOT.parkAtOnce(true), job -> {
            while (caught.get() < 10_000) {
                try {
                    job.sleep("nap", MOMENT);
                    return;
                } catch (RuntimeException e) {
                    caught.incrementAndGet();
                }
            }
        });

        assertThat(scene.submit(JOB).await(LONG).attempt()).isEqualTo(1);
        assertThat(caught).hasValue(2_001);
    }

    @Test
    void handlerThatCatchesEvenTheErrorLosesItsSlot() {
        work(ONE_SLOT.parkAtOnce(true), job -> {
            int errors = 0;
            while (errors < 2) {
                try {
                    job.sleep("nap", MOMENT);
                    return;
                } catch (Throwable e) {
                    errors += e instanceof Error ? 1 : 0;
                }
            }
            world.bob.process().await(() -> false, LONG.multipliedBy(2));
        });

        assertThat(scene.submit(JOB).await(LONG).attempt()).isEqualTo(1);
    }

    @Test
    void runWithoutASlotGoesOnAtAnotherWorker() {
        JobHandler napping = job -> job.sleep("nap", MOMENT);
        work(ONE_SLOT, job -> {
            occupySlot(job.text().isEmpty() ? Duration.ZERO : Duration.ofMinutes(1));
            napping.handle(job);
        });
        JobHandle job = scene.submit(JOB);
        JobHandle slow = scene.submit(JOB.text("slow"));
        world.time.pass(SECOND);
        scene.work(world.carol, napping);

        assertThat(job.await(MOMENT).worker()).isEqualTo(world.carol.endpoint());
        slow.await(LONG);
    }

    @Test
    void timeLimitStartsAnewAfterAWait() {
        work(ONE_SLOT, job -> {
            occupySlot(MOMENT);
            job.sleep("nap", MOMENT);
            occupySlot(MOMENT.multipliedBy(Integer.parseInt(job.text())));
        });
        JobRequest limited = JOB.attempts(1).timeLimit(MOMENT.plus(SECOND));

        scene.submit(limited.text("1")).await(LONG);
        assertFails("time-limit", scene.submit(limited.text("2")));
    }

    @Test
    void rateLimitCountsTheContinuation() {
        work(ONE_SLOT.rateLimit(1, Duration.ofMinutes(1)), job -> job.sleep("nap", SECOND));
        JobHandle job = scene.submit(JOB);
        world.time.pass(Duration.ofSeconds(55));

        assertThat(job.details().phase()).isEqualTo(JobPhase.WAITING);
        assertThat(job.await(LONG).attempt()).isEqualTo(1);
    }

    @Test
    void stoppingWorkerReleasesAnIdleRunAsDue() {
        work(ONE_SLOT, job -> job.sleep("nap", LONG));
        JobHandle job = scene.submit(JOB);
        world.time.pass(SECOND);

        world.bob.stop();

        assertThat(job.details().phase()).isEqualTo(JobPhase.WAITING);
        scene.work(world.carol, Duration.ZERO);
        assertThat(job.await(MOMENT).attempt()).isEqualTo(1);
    }

    @Test
    void idleRunThatDiesIsSparedOnlyOnceInARow() {
        work(ONE_SLOT, job -> job.sleep("nap", LONG));
        JobHandle job = scene.submit(JOB.attempts(2));
        for (int death = 0; death < 3; death++) {
            world.time.pass(SECOND);
            runs.get(death).giveUp();
        }

        assertFails(CallException.ABANDONED, job);
        assertThat(runs).map(IncomingJob::attempt).containsExactly(1, 1, 2);
    }

    @Test
    void crowdedWorkerParksEarlyButNotBeforeTwoSeconds() {
        List<Duration> idleTimes = new ArrayList<>();
        scene.jobs(world.alice).submitAll(Collections.nCopies(1_300, JOB));
        work(ONE_SLOT.concurrency(100), job -> {
            assertThat(runs.size() - idleTimes.size()).isLessThanOrEqualTo(1_200);
            long start = world.time.nanos();
            try {
                job.sleep("nap", LONG);
            } finally {
                idleTimes.add(Duration.ofNanos(world.time.nanos() - start));
            }
        });
        world.time.pass(PARKED);

        assertThat(idleTimes).hasSize(1_300);
        assertThat(Collections.min(idleTimes)).isBetween(Duration.ofSeconds(2), MOMENT);
    }
}
