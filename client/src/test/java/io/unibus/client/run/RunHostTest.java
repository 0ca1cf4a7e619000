package io.unibus.client.run;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.assertFails;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.CallException;
import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.internal.run.RunEvent;
import io.unibus.client.internal.run.RunEvent.Kind;
import io.unibus.client.internal.run.RunEvent.Role;
import io.unibus.client.internal.run.RunHost;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.QueueStats;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a queue does for the engine of a run, in simulated time. Most handlers call their host as a gateway would. */
final class RunHostTest {
    private static final String REASON = "a replay has begun 'post' without 'courier'";
    private static final String ERROR = "e".repeat(4_096);

    private final QueueScene scene = new QueueScene(32 << 20);
    private final SimulatedWorld world = scene.world;
    private final List<Long> starts = new ArrayList<>();
    private final List<RunEvent> past = new ArrayList<>();
    private boolean isCorrected;

    @AfterEach
    void close() {
        scene.close();
    }

    private JobHandle start(BiConsumer<IncomingJob, RunHost> handler) {
        world.alice.in(scene.room).upgrade();
        scene.work(world.bob, job -> {
            starts.add(world.time.nanos());
            handler.accept(job, ((RunHost.Provider) job).host());
        });
        return scene.submit(JOB.attempts(1));
    }

    /** Runs a handler in the first run, and reads its events in the second. */
    private JobHandle replayAfter(BiConsumer<IncomingJob, RunHost> first) {
        return start((job, host) -> {
            if (starts.size() == 1) {
                first.accept(job, host);
                host.restart();
            } else {
                past.addAll(host.past());
            }
        });
    }

    private JobHandle stuck(String reason) {
        JobHandle job = start((run, host) -> {
            if (!isCorrected) {
                host.note(List.of(RunEvent.of(Kind.SKIP, "1 a", 0)));
                host.stick(reason);
            }
        });
        world.time.pass(MOMENT);
        return job;
    }

    private static RunEvent failure(int item) {
        return new RunEvent(Kind.FAIL, "1 item " + item, 0, "", false, Role.UNKNOWN, false, "", ERROR);
    }

    private static List<RunEvent> failures(int count) {
        return IntStream.range(0, count).mapToObj(RunHostTest::failure).toList();
    }

    private static void storeSteps(IncomingJob job, int count) {
        IntStream.range(0, count).forEach(i -> job.storeStep("line " + i, MessageType.TEXT, new byte[0]));
    }

    @Test
    void stuckJobKeepsItsAttemptsAndGoesOnAfterACorrection() {
        JobHandle job = stuck(REASON);
        world.time.pass(Duration.ofMinutes(15));

        assertThat(IntStream.range(1, starts.size())
                        .mapToObj(i -> Duration.ofNanos(starts.get(i) - starts.get(i - 1))
                                .plusMillis(100)
                                .toSeconds()))
                .containsExactly(4L, 8L, 16L, 32L, 64L, 128L, 256L, 256L);
        assertThat(job.details().stuck()).contains(REASON);
        assertThat(job.details().errors()).isEmpty();
        assertThat(job.details().steps()).isEmpty();
        assertThat(scene.jobs(world.alice).stats().services())
                .map(QueueStats.ServiceStats::stuck)
                .containsExactly(1L);

        isCorrected = true;

        assertThat(job.await(LONG).attempt()).isEqualTo(1);
        assertThat(job.details().stuck()).isEmpty();
    }

    @Test
    void stuckJobStaysStuckWithoutAWorkerAndCanBeCancelled() {
        JobHandle job = stuck(REASON);
        world.bob.stop();
        world.time.pass(Duration.ofMinutes(1));
        assertThat(job.details().phase()).isEqualTo(JobPhase.WAITING);
        assertThat(job.details().stuck()).contains(REASON);

        job.cancel();

        assertFails(CallException.CANCELLED, job);
    }

    @Test
    void longReasonIsCutBetweenCharacters() {
        String reason = stuck("\uD83D\uDE00".repeat(100)).details().stuck().orElseThrow();

        assertThat(reason).isEqualTo("\uD83D\uDE00".repeat(61) + "...");
        assertThat(reason.getBytes(UTF_8)).hasSizeLessThanOrEqualTo(250);
    }

    @Test
    void restartKeepsRolesAndMarksAndCostsNoAttempt() {
        List<RunEvent> events = List.of(
                new RunEvent(Kind.BEGIN, "1 a", 1, "1 b", true, Role.BINDS, true, "", ""),
                new RunEvent(Kind.BEGIN, "1 c", 2, "", false, Role.FREE, false, "", ""),
                RunEvent.of(Kind.BEGIN, "1 d", 3),
                failure(1),
                new RunEvent(Kind.PACE, "", 4, "", false, Role.UNKNOWN, false, "1 e", ""));

        JobHandle job = replayAfter((run, host) -> host.note(events));

        assertThat(job.await(MOMENT).attempt()).isEqualTo(1);
        assertThat(past).isEqualTo(events);
    }

    @Test
    void pauseStoresNothing() {
        long until = world.bob.process().millis() + 60_000;
        JobHandle job = start((run, host) -> {
            if (host.pause("ship", until).isEmpty()) {
                host.park(List.of("ship"));
            }
        });
        world.time.pass(MOMENT);

        assertThat(job.details().due().orElseThrow().toEpochMilli()).isEqualTo(until);
        assertThat(job.details().steps()).isEmpty();
        job.await(LONG);
        assertThat(starts).hasSize(2);
    }

    @Test
    void eachStepOfAJobCanBeTheSaveOfALargeError() {
        JobHandle job = replayAfter((run, host) -> failures(1_000).forEach(event -> {
            host.note(List.of(event));
            host.save(List.of());
        }));

        job.await(LONG);
        assertThat(past).isEqualTo(failures(1_000));
    }

    @Test
    void longLoopRepeatsNoneOfItsCaughtErrors() {
        List<Integer> worked = new ArrayList<>();
        scene.work(world.bob, job -> {
            int caught = 0;
            for (int item : IntStream.range(0, 900).toArray()) {
                try {
                    job.step("item " + item, () -> {
                        worked.add(item);
                        if (item % 3 == 0) {
                            throw new IllegalStateException(ERROR);
                        }
                        return "";
                    });
                } catch (IllegalStateException e) {
                    caught++;
                }
            }
            job.sleep("replay", QueueScene.PARKED);
            job.reply("caught " + caught);
        });

        assertThat(scene.submit(JOB.attempts(1)).await(LONG).text()).isEqualTo("caught 300");
        assertThat(worked).hasSize(900);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 896 << 10})
    void stepIsNeverStoredWithoutTheEventsBeforeIt(int bytes) {
        JobHandle job = replayAfter((run, host) -> {
            host.note(failures(100));
            run.storeStep("report", MessageType.BYTES, new byte[bytes]);
        });

        job.await(LONG);
        assertThat(past).isEqualTo(failures(100));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void saveThatCanNeverBeStoredFailsTheJobWhateverItCatches(boolean lacksStep) {
        List<Boolean> cancelled = new ArrayList<>();
        JobHandle job = start((run, host) -> {
            storeSteps(run, lacksStep ? 1_000 : 0);
            host.note(failures(lacksStep ? 1 : 2_000));
            try {
                host.save(List.of());
            } catch (CallException e) {
                cancelled.add(run.isCancelled());
            }
        });

        assertFails("too-many-steps", job);
        assertThat(cancelled).containsExactly(true);
    }

    /** Fills most of the queue with jobs that sleep, and lets two minutes pass. */
    private List<JobHandle> fillQueue() {
        List<JobHandle> ballast = new ArrayList<>();
        for (int i = 0; i < 62; i++) {
            ballast.add(scene.submit(JobRequest.to("ballast")));
        }
        scene.jobs(world.carol).work("ballast", run -> {
            run.storeStep("load", MessageType.BYTES, new byte[400 << 10]);
            run.sleep("nap", LONG.plus(LONG));
        });
        world.time.pass(Duration.ofMinutes(2));
        return ballast;
    }

    @Test
    void stepDoesNotOvertakeOneThatWaitsForSpaceWithItsEvents() {
        AtomicBoolean isFull = new AtomicBoolean();
        JobHandle job = start((run, host) -> {
            world.bob.process().await(() -> false, Duration.ofMinutes(1));
            Runnable storeParts = () -> {
                for (int i = 0; !isFull.get(); i++) {
                    host.note(List.of(failure(i)));
                    run.storeStep("part " + i, MessageType.BYTES, new byte[800 << 10]);
                }
            };
            CompletableFuture<Void> parts = CompletableFuture.runAsync(storeParts, host.threads()::start);
            world.bob.process().await(() -> false, Duration.ofSeconds(30));
            isFull.set(true);
            run.storeStep("small", MessageType.BYTES, new byte[0]);
            world.bob.process().await(parts::isDone, LONG);
        });
        List<JobHandle> ballast = fillQueue();
        assertThat(job.details().progress().orElseThrow()).startsWith("waits for space");
        assertThat(job.details().steps()).contains("part 0").doesNotContain("small");

        ballast.forEach(JobHandle::cancel);

        assertThat(job.await(LONG).attempt()).isEqualTo(1);
    }

    @Test
    void saveWaitsForSpaceInAFullQueue() {
        JobHandle job = replayAfter((run, host) -> {
            world.bob.process().await(() -> false, Duration.ofMinutes(1));
            IntStream.range(0, 7).forEach(i -> run.storeStep("part " + i, MessageType.BYTES, new byte[800 << 10]));
            host.note(failures(1_000));
            host.save(List.of());
        });
        List<JobHandle> ballast = fillQueue();
        assertThat(job.details().progress().orElseThrow()).startsWith("waits for space");
        assertThat(job.details().steps()).contains("part 6");

        ballast.forEach(JobHandle::cancel);

        job.await(LONG);
        assertThat(past).isEqualTo(failures(1_000));
    }
}
