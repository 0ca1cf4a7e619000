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
import io.unibus.client.internal.run.RunEvent;
import io.unibus.client.internal.run.RunEvent.Kind;
import io.unibus.client.internal.run.RunHost;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.StepOption;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests in simulated time what a queue does with final errors, stuck jobs, the tries of steps, and timers on other threads. */
final class ReplayPromisesTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;
    private final List<String> effects = new ArrayList<>();
    private final List<String> tries = new ArrayList<>();

    @AfterEach
    void close() {
        scene.close();
    }

    private JobHandle start(JobHandler handler) {
        world.alice.in(scene.room).upgrade();
        scene.work(world.bob, handler);
        return scene.submit(JOB);
    }

    private void pause(Duration time) {
        world.bob.process().await(() -> false, time);
    }

    private Callable<String> work(String name, Duration time, int failures) {
        return () -> {
            tries.add(name);
            pause(time);
            if (Collections.frequency(tries, name) <= failures) {
                throw new CallException("down", "503");
            }
            effects.add(name);
            return name;
        };
    }

    private String act(IncomingJob job, String name) throws Exception {
        return job.step(name, work(name, Duration.ZERO, 0));
    }

    private <T> FutureTask<T> fork(Callable<T> branch) {
        FutureTask<T> task = new FutureTask<>(branch);
        world.bob.process().executor(ClientRuntime.Work.CALLS).execute(task);
        return task;
    }

    private <T> T get(FutureTask<T> task, Duration limit) throws Exception {
        if (!world.bob.process().await(task::isDone, limit)) {
            throw new TimeoutException();
        }
        return task.get();
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 2"})
    void rethrownFinalErrorFailsTheJobAndSaysWhy(boolean hasRival, int attempts) {
        JobHandle job = start(run -> {
            if (hasRival) {
                get(fork(() -> act(run, "reserve")), LONG);
            }
            try {
                run.step("ship", work("ship", Duration.ZERO, 1));
            } catch (CallException e) {
                act(run, "refund");
                throw e;
            }
        });

        assertFails("down", job);

        assertThat(job.details().errors())
                .hasSize(attempts)
                .last()
                .satisfies(error -> assertThat(error.text()).matches("503\n.*'ship' is final.*independent.*"));
        assertThat(job.retry()).isTrue();
        assertFails("down", job);
        assertThat(effects).doesNotContain("ship").endsWith("refund");
    }

    @Test
    void stuckJobUsesNeitherAttemptsNorStepsAndGoesOnAfterACorrection() {
        AtomicBoolean isCorrected = new AtomicBoolean();
        JobHandle job = start(run -> {
            if (!effects.isEmpty()) {
                run.voidStep(
                        "audit",
                        isCorrected.get() ? StepOption.INDEPENDENT : StepOption.attempts(1),
                        work("audit", Duration.ZERO, 0));
            }
            act(run, "charge");
            run.sleep("nap", PARKED);
            run.reply(String.valueOf(((RunHost.Provider) run).host().steps(0).size()));
        });
        world.time.pass(LONG);
        assertThat(job.details().phase()).isNotIn(JobPhase.DONE, JobPhase.FAILED);
        assertThat(effects).containsExactly("charge");

        isCorrected.set(true);

        assertThat(job.await(LONG).text()).isEqualTo("4");
        assertThat(job.details().errors()).isEmpty();
        assertThat(effects).containsExactly("charge", "audit");
    }

    @ParameterizedTest
    @CsvSource({"0, false, 1", "10, false, 6", "1, true, 6"})
    void triesTakeNoAttemptAndAtMostFiveSteps(int backoff, boolean parksAtOnce, int steps) {
        scene.jobs(world.bob).work(ServiceOffer.named("work").parkAtOnce(parksAtOnce), run -> {
            run.step("ship", StepOption.attempts(8, Duration.ofSeconds(backoff)), work("ship", Duration.ZERO, 7));
            run.reply(String.valueOf(((RunHost.Provider) run).host().steps(0).size()));
        });
        long start = world.time.nanos();

        JobHandle job = scene.submit(JOB.attempts(1));

        assertThat(job.await(LONG.multipliedBy(3)).text()).isEqualTo(String.valueOf(steps));
        assertThat(Duration.ofNanos(world.time.nanos() - start).toSeconds())
                .isBetween(127L * backoff, 127L * backoff + 10);
        assertThat(tries).hasSize(8);
    }

    @Test
    void eachAttemptHasAllTriesOfAStep() {
        scene.work(world.bob, run -> run.step("ship", StepOption.attempts(7, MOMENT), work("ship", Duration.ZERO, 99)));

        assertFails("down", scene.submit(JOB.attempts(2)));

        assertThat(tries).hasSize(14);
    }

    @Test
    void batchBehindALimiterMendsAllItsErrorsInOneAttempt() {
        JobHandle job = start(run -> {
            List<String> names = new ArrayList<>(List.of("a", "b", "c", "d", "e", "f", "g", "h"));
            List<CallException> errors = new ArrayList<>();
            List<FutureTask<String>> pool = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                pool.add(fork(() -> {
                    while (!names.isEmpty()) {
                        String name = names.remove(0);
                        try {
                            run.step(name, work(name, MOMENT, "bg".contains(name) ? 1 : 0));
                        } catch (CallException e) {
                            errors.add(e);
                        }
                    }
                    return "";
                }));
                pause(Duration.ofMillis(10));
            }
            for (FutureTask<String> thread : pool) {
                get(thread, LONG);
            }
            if (!errors.isEmpty()) {
                throw errors.get(0);
            }
        });

        assertThat(job.await(LONG).attempt()).isEqualTo(2);
        assertThat(effects).hasSize(8).doesNotHaveDuplicates();
    }

    /** The thread of the card notes its cancel only after the invoice has begun. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void timeOutWithAFallbackStaysFinalInTheNextAttempt(boolean fallsBackOnThread) {
        JobHandle job = start(run -> {
            Callable<String> payment = () -> {
                FutureTask<String> card =
                        fork(() -> run.step("card", work("card", tries.isEmpty() ? MINUTE : Duration.ZERO, 0)));
                try {
                    return get(card, MOMENT);
                } catch (TimeoutException e) {
                    card.cancel(true);
                    return act(run, "invoice");
                }
            };
            run.reply(fallsBackOnThread ? get(fork(payment), LONG) : payment.call());
            run.step("mail", work("mail", Duration.ZERO, 1));
        });

        assertThat(job.await(LONG).text()).isEqualTo("invoice");
        assertThat(tries).containsExactly("card", "invoice", "mail", "mail");
    }

    /** The timer fires during a pause, so no event tells of it but the step that follows. */
    @Test
    void timerOnAnotherThreadHasOneOutcome() {
        JobHandle job = start(run -> {
            Callable<String> order = () -> {
                FutureTask<String> stock = fork(() -> run.step("stock", work("stock", MOMENT, 0)));
                boolean isTimely = world.bob.process().await(stock::isDone, Duration.ofSeconds(2));
                pause(MOMENT);
                return act(run, isTimely ? "ship" : "refund");
            };
            run.reply(get(fork(order), LONG));
            run.sleep("nap", PARKED);
        });

        assertThat(job.await(LONG).text()).isEqualTo("refund");
        assertThat(effects).containsExactly("stock", "refund");
    }

    @Test
    void threadsThatLeaveOutWhatTheyHaveSentGoOn() {
        JobHandle job = start(run -> {
            for (String mail : List.of("a", "b", "c")) {
                pause(MOMENT);
                if (!effects.contains(mail)) {
                    FutureTask<String> sending = fork(() -> act(run, mail));
                    var unused = fork(() -> world.bob.process().await(() -> false, LONG));
                    get(sending, LONG);
                }
                if (mail.equals("b") && run.attempt() == 1) {
                    throw new CallException("down", "503");
                }
            }
        });

        assertThat(job.await(MINUTE).attempt()).isEqualTo(2);
        assertThat(effects).containsExactly("a", "b", "c");
    }

    @Test
    void stepThatAThreadHandsOnHoldsOnlyOneReplay() {
        List<Duration> durations = new ArrayList<>();
        JobHandle job = start(run -> {
            long start = world.time.nanos();
            Callable<String> handingOn = () -> {
                pause(Duration.ofSeconds(1));
                return get(fork(() -> act(run, "inner")), LONG);
            };
            get(fork(() -> run.step("outer", handingOn)), LONG);
            durations.add(Duration.ofNanos(world.time.nanos() - start));
            run.sleep("nap", PARKED);
            run.sleep("nap", PARKED);
        });

        job.await(LONG);
        assertThat(durations).last().matches(time -> time.toMillis() < 500);
        assertThat(effects).containsExactly("inner");
    }

    @Test
    void timerThatOnlyAHoldLetsFireCausesAPacedReplay() {
        JobHandle job = start(run -> {
            FutureTask<String> payment = fork(() -> {
                run.step("prepare", work("prepare", Duration.ofSeconds(7), 0));
                FutureTask<String> card = fork(() -> run.step("card", work("card", Duration.ofSeconds(2), 0)));
                try {
                    return get(card, Duration.ofSeconds(6));
                } catch (TimeoutException e) {
                    card.cancel(true);
                    return act(run, "invoice");
                }
            });
            pause(Duration.ofSeconds(8));
            act(run, "remind");
            run.reply(get(payment, LONG));
            run.sleep("nap", PARKED);
        });

        assertThat(job.await(LONG).text()).isEqualTo("card");
        assertThat(effects).containsExactly("prepare", "remind", "card");
        assertThat(job.details().errors()).isEmpty();
    }

    @Test
    void eventsOfAnOldWorkerNeitherBindNorMakeAnErrorFinal() {
        JobHandle job = start(run -> {
            if (run.attempt() == 1) {
                ((RunHost.Provider) run)
                        .host()
                        .note(List.of(
                                RunEvent.of(Kind.BEGIN, "1 upload", 0),
                                RunEvent.of(Kind.FAIL, "1 upload", 1),
                                RunEvent.of(Kind.BEGIN, "1 alert", 2)));
                run.storeStep("alert", MessageType.TEXT, new byte[0]);
                throw new CallException("down", "503");
            }
            act(run, "added");
            try {
                run.step("upload", work("upload", Duration.ZERO, 1));
            } catch (CallException e) {
                act(run, "alert");
                throw e;
            }
        });

        assertThat(job.await(LONG).attempt()).isEqualTo(3);
        assertThat(effects).containsExactly("added", "upload");
    }
}
