package io.unibus.client.run;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.PARKED;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.CallException;
import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.run.RunHost;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.OpenQuestion;
import io.unibus.client.job.StepOption;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests handlers with several branches in simulated time. Bob works, and each handler is replayed once more at its end. */
final class BranchPromisesTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;
    private final List<String> effects = new ArrayList<>();

    @AfterEach
    void close() {
        scene.close();
    }

    private JobHandle start(JobHandler handler) {
        world.alice.in(scene.room).upgrade();
        scene.work(world.bob, job -> {
            handler.handle(job);
            job.sleep("replay", PARKED);
        });
        JobHandle job = scene.submit(JOB);
        world.time.pass(MOMENT);
        return job;
    }

    private <T> FutureTask<T> fork(Callable<T> branch) {
        FutureTask<T> task = new FutureTask<>(branch);
        world.bob.process().executor(ClientRuntime.Work.CALLS).execute(task);
        pause(Duration.ofMillis(5));
        return task;
    }

    private <T> T get(FutureTask<T> task, Duration limit) throws Exception {
        if (!world.bob.process().await(task::isDone, limit)) {
            throw new TimeoutException();
        }
        return task.get();
    }

    private void pause(Duration time) {
        world.bob.process().await(() -> false, time);
    }

    private Callable<String> effect(String name, Duration time) {
        return () -> {
            pause(time);
            effects.add(name);
            return name;
        };
    }

    private String act(IncomingJob job, String name) throws Exception {
        return job.step(name, effect(name, Duration.ZERO));
    }

    private void actIndependently(IncomingJob job, String name) throws Exception {
        job.step(name, StepOption.INDEPENDENT, effect(name, Duration.ZERO));
    }

    private static Callable<String> asking(IncomingJob job, JobQuestion question) {
        return () -> job.ask(question).map(JobAnswer::text).orElse("none");
    }

    private static Callable<String> sleeping(IncomingJob job, String name, Duration time) {
        return () -> {
            job.sleep(name, time);
            return name;
        };
    }

    private static JobQuestion question(String name) {
        return JobQuestion.of(name, "Why?");
    }

    private static void answerOldest(JobHandle job) {
        job.answer("yes", Optional.empty(), job.question().map(OpenQuestion::id));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void successWaitsForAForgottenStepUnlessThatWasInterrupted(boolean interrupts) {
        scene.work(world.bob, run -> {
            FutureTask<String> upload = fork(() -> run.step("upload", effect("upload", MINUTE.multipliedBy(5))));
            if (interrupts) {
                upload.cancel(true);
            }
        });
        JobHandle job = scene.submit(JOB);

        job.await(MINUTE.multipliedBy(interrupts ? 2 : 6));

        assertThat(effects).isEqualTo(interrupts ? List.of() : List.of("upload"));
    }

    @Test
    void reminderGoesOutBesideAnOpenQuestion() {
        JobHandle job = start(run -> {
            var unused = fork(() -> act(run, sleeping(run, "patience", MINUTE).call() + " is over"));
            run.reply(asking(run, question("refund")).call());
        });
        OpenQuestion asked = job.question().orElseThrow();
        world.time.pass(LONG);

        assertThat(effects).containsExactly("patience is over");
        assertThat(job.questions()).containsExactly(asked);
        job.answer("yes");
        assertThat(job.await(LONG).text()).isEqualTo("yes");
        assertThat(effects).hasSize(1);
    }

    @Test
    void failedRaceWithdrawsNoQuestionAlthoughAnotherThreadBeginsAStepMeanwhile() {
        JobHandle job = start(run -> {
            Callable<String> failingOnce = () -> {
                try {
                    run.step("check", () -> {
                        pause(MOMENT.plusSeconds(1));
                        if (run.attempt() == 1) {
                            throw new IOException("not now");
                        }
                        return "checked";
                    });
                } catch (IOException e) {
                    var unused = fork(
                            () -> run.step("audit", StepOption.INDEPENDENT, effect("audit", Duration.ofMillis(20))));
                    throw e;
                }
                return sleeping(run, "deadline", Duration.ofDays(1)).call();
            };
            run.reply(run.first("either", List.of(failingOnce, asking(run, question("refund")))));
        });
        OpenQuestion asked = job.question().orElseThrow();
        world.time.pass(LONG);

        assertThat(world.bob.faults.remove("a handler has failed: java.io.IOException: not now"))
                .isTrue();
        assertThat(job.questions()).extracting(OpenQuestion::id).containsExactly(asked.id());
        job.answer("yes");
        assertThat(job.await(LONG).text()).isEqualTo("yes");
    }

    @Test
    void withdrawalWaitsForAnOpenQuestionWhoseThreadIsLateInAReplay() {
        AtomicInteger runs = new AtomicInteger();
        JobHandle job = start(run -> {
            Duration delay = Duration.ofMillis(runs.getAndIncrement() == 0 ? 0 : 200);
            var unused = fork(() -> {
                pause(delay);
                return asking(run, question("refund")).call();
            });
            run.waitForSignal("obsolete");
            run.reply(Boolean.toString(run.withdraw("refund")));
        });
        world.time.pass(LONG);

        job.signal("obsolete", "");

        assertThat(job.await(LONG).text()).isEqualTo("true");
    }

    @Test
    void firstAnswerWinsAndWithdrawsTheOtherQuestion() {
        JobHandle job = start(run ->
                act(run, run.first("either", List.of(asking(run, question("a")), asking(run, question("b"))))));
        world.time.pass(LONG);

        job.answer(
                "second", Optional.empty(), Optional.of(job.questions().get(1).id()));
        world.time.pass(MOMENT);

        assertThat(job.questions()).isEmpty();
        job.await(LONG);
        assertThat(effects).containsExactly("second");
    }

    @ParameterizedTest
    @CsvSource({"30, paid", "90, late"})
    void earlierWaitWinsAlthoughBothEndWithoutAWorker(int seconds, String winner) {
        JobHandler handler = run -> run.reply(run.first(
                "race",
                List.of(
                        sleeping(run, "late", MINUTE),
                        () -> run.waitForSignal("paid").name())));
        JobHandle job = start(handler);
        world.bob.stop();
        world.time.pass(Duration.ofSeconds(seconds));
        job.signal("paid", "");
        world.time.pass(MINUTE);

        scene.work(world.carol, handler);

        assertThat(job.await(MOMENT).text()).isEqualTo(winner);
    }

    @Test
    void withdrawnQuestionFailsItsAskInEachRun() {
        JobHandle job = start(run -> {
            FutureTask<String> answer = fork(() -> {
                pause(Duration.ofSeconds(effects.size())); // the replay is slower
                return asking(run, question("refund")).call();
            });
            run.waitForSignal("stop");
            run.withdraw("refund");
            try {
                act(run, get(answer, LONG));
            } catch (ExecutionException e) {
                effects.add(((JobFailureException) Objects.requireNonNull(e.getCause())).code());
            }
        });
        job.signal("stop", "");
        world.time.pass(MOMENT);

        assertThat(job.questions()).isEmpty();
        job.await(LONG);
        assertThat(effects).containsExactly("question-withdrawn", "question-withdrawn");
    }

    @Test
    void timeOutOfAQuestionCountsFromTheEndOfTheOneBefore() {
        JobHandle job = start(run -> {
            FutureTask<String> first = fork(asking(run, question("a")));
            run.reply(asking(run, question("b").timeout(MINUTE)).call() + " " + get(first, LONG));
        });
        world.time.pass(LONG);
        assertThat(job.questions()).map(OpenQuestion::name).containsExactly("a", "b");

        answerOldest(job);
        Instant end = world.time.instant().plus(MINUTE);
        world.time.pass(PARKED);

        assertThat(job.question().orElseThrow().deadline().orElseThrow()).isBetween(end, end.plus(MOMENT));
        assertThat(job.await(LONG).text()).isEqualTo("none yes");
    }

    @Test
    void questionThatNewCodeNoLongerAsksIsClosed() {
        JobHandle job = start(run -> run.ask(question("old")));
        world.bob.stop();
        assertThat(job.questions()).hasSize(1);

        scene.work(world.carol, run -> run.sleep("nap", LONG));
        world.time.pass(PARKED);

        assertThat(job.questions()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nativeTimeOutHasOneOutcome(boolean cancels) {
        JobHandle job = start(run -> {
            FutureTask<String> stock =
                    fork(() -> run.step("stock", effect("stock", effects.isEmpty() ? MINUTE : Duration.ZERO)));
            try {
                act(run, "ship from " + get(stock, MOMENT));
            } catch (TimeoutException e) {
                stock.cancel(cancels);
                act(run, "refund");
            }
            run.sleep("survey", MINUTE.multipliedBy(2));
        });

        job.await(LONG);
        assertThat(effects).isEqualTo(cancels ? List.of("refund") : List.of("refund", "stock"));
    }

    @Test
    void timeOutThatEndsTheAttemptLetsTheNextOneWork() {
        JobHandle job = start(run -> {
            FutureTask<String> card =
                    fork(() -> run.step("card", effect("card", run.attempt() == 1 ? MINUTE : Duration.ZERO)));
            try {
                get(card, MOMENT);
            } catch (TimeoutException e) {
                card.cancel(true);
                actIndependently(run, "log");
                throw (Exception) JobFailureException.retryAfter(MOMENT, "slow", "the bank is slow")
                        .initCause(e);
            }
        });

        assertThat(job.await(LONG).attempt()).isEqualTo(2);
        assertThat(effects).containsExactly("log", "card");
    }

    /** Refunds after a native time-out, and parks. */
    private void refundLateStock(IncomingJob run, boolean cancels) throws Exception {
        FutureTask<String> stock = fork(() -> run.step("stock", effect("stock", LONG.multipliedBy(10))));
        try {
            get(stock, MINUTE);
        } catch (TimeoutException e) {
            stock.cancel(cancels);
            act(run, "refund");
        }
        run.sleep("survey", MINUTE);
    }

    @Test
    void holdDoesNotCountTowardsTheTimeLimit() {
        scene.work(world.bob, run -> {
            refundLateStock(run, true);
            run.step("report", effect("report", MINUTE));
        });

        scene.submit(JOB.attempts(1).timeLimit(MINUTE.plus(PARKED))).await(LONG);

        assertThat(effects).containsExactly("refund", "report");
    }

    @Test
    void timeLimitGoesOnAfterAHold() {
        scene.work(world.bob, run -> {
            refundLateStock(run, true);
            run.step("report", effect("report", MINUTE.multipliedBy(2)));
        });

        assertFails("time-limit", scene.submit(JOB.attempts(1).timeLimit(MINUTE.plus(PARKED))));
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true"})
    void failureAfterAReplayedTimeOutNamesTheStepUnlessItIsPermanent(boolean cancels, boolean isPermanent) {
        JobHandle job = start(run -> {
            FutureTask<String> stock = fork(() -> run.step("stock", effect("stock", MINUTE)));
            try {
                get(stock, MOMENT);
            } catch (TimeoutException e) {
                stock.cancel(cancels);
                act(run, "alert");
            }
            throw isPermanent && run.attempt() == 2
                    ? JobFailureException.permanent("late", "no stock")
                    : JobFailureException.retryAfter(MOMENT, "late", "no stock");
        });
        assertFails("late", job);

        assertThat(job.details().errors().get(0).text()).isEqualTo("no stock");
        assertThat(job.details().errors().get(1).text())
                .matches(
                        isPermanent
                                ? "no stock"
                                : "no stock\nThe step 'stock' is not tried again after its error or time-out, .*");
    }

    @Test
    void storedStepIsHeldOnlyForTheAgeOfAMissingEventAndAMargin() {
        List<Duration> durations = new ArrayList<>();
        JobHandle job = start(run -> {
            long start = world.time.nanos();
            FutureTask<String> pooled = fork(() -> run.step("pooled", effect("pooled", Duration.ofMillis(300))));
            var unused = fork(() -> run.step("other", () -> ""));
            if (!effects.isEmpty()) { // as when a pool deals its tasks out in another way
                get(pooled, LONG);
                durations.add(Duration.ofNanos(world.time.nanos() - start));
            }
            act(run, "own");
            get(pooled, LONG);
        });

        job.await(LONG);
        assertThat(durations).singleElement().matches(time -> time.toMillis() >= 5_000 && time.toMillis() < 5_300);
        assertThat(effects).containsExactly("own", "pooled");
    }

    @Test
    void stepIsNotHeldForThoseThatHaveOvertakenItInALaterRun() {
        List<Duration> durations = new ArrayList<>();
        JobHandle job = start(run -> {
            if (run.attempt() == 1) {
                var unused = fork(() -> run.step("early", effect("early", MOMENT)));
                throw new CallException("flaky", "the run ends before its step");
            }
            long start = world.time.nanos();
            if (durations.isEmpty()) { // as when a jitter decides who gets the only permit of a semaphore
                pause(Duration.ofMillis(300));
                run.step("late", effect("late", Duration.ofSeconds(8)));
                act(run, "early");
            } else {
                act(run, "early");
                act(run, "late");
            }
            durations.add(Duration.ofNanos(world.time.nanos() - start));
        });

        job.await(LONG);
        assertThat(durations).hasSize(2).last().matches(time -> time.toMillis() < 100);
        assertThat(effects).containsExactly("early", "late");
    }

    @Test
    void overtakenStepStillWaitsForTheTimerOfAnEarlierRun() {
        JobHandle job = start(run -> {
            if (run.attempt() == 2) { // its first event is older than all of the first attempt
                pause(Duration.ofSeconds(3));
                actIndependently(run, "warm up");
            }
            FutureTask<String> card = fork(() -> run.step("card", effect("card", Duration.ofMillis(2_500))));
            try {
                get(card, Duration.ofSeconds(2));
                act(run, "ship");
            } catch (TimeoutException e) {
                act(run, "invoice");
            }
            if (run.attempt() == 1) {
                throw new CallException("flaky", "the run ends before its step");
            }
            get(card, LONG);
        });

        job.await(LONG);
        assertThat(effects).containsExactly("invoice", "card", "warm up");
    }

    @Test
    void storedStepWithoutAClosingWaitsOnlyBrieflyForALateBeginningOutOfOrder() {
        List<Duration> durations = new ArrayList<>();
        JobHandle job = start(run -> {
            long start = world.time.nanos();
            FutureTask<String> early = fork(() -> run.step("early", effect("early", Duration.ofMillis(500))));
            if (run.attempt() == 1) {
                pause(Duration.ofMillis(100));
                run.step("late", effect("late", Duration.ZERO));
                throw new CallException("flaky", "only in the first attempt");
            }
            FutureTask<String> other = fork(() -> act(run, "other"));
            get(early, LONG); // as when these two have all permits of a semaphore
            act(run, "late");
            get(other, LONG);
            durations.add(Duration.ofNanos(world.time.nanos() - start));
        });

        job.await(LONG);
        assertThat(durations).hasSize(2).allMatch(time -> time.toMillis() < 2_000);
        assertThat(effects).containsExactlyInAnyOrder("early", "late", "other");
    }

    @Test
    void timerHasOneOutcomeIfItFiresJustAfterOtherBranchesHaveBegunSteps() {
        JobHandle job = start(run -> {
            long start = world.time.nanos();
            FutureTask<String> slow = fork(() -> run.step("slow", effect("slow", Duration.ofSeconds(1))));
            pause(Duration.ofMillis(effects.isEmpty() ? 380 : 0)); // as a step before it takes no time in a replay
            var unused = fork(() -> run.step("other", effect("other", Duration.ofMillis(50))));
            var unusedToo = fork(() -> run.step("third", effect("third", Duration.ofMillis(50))));
            try {
                get(slow, Duration.ofMillis(400).minusNanos(world.time.nanos() - start));
                act(run, "ship");
            } catch (TimeoutException e) {
                act(run, "refund");
                get(slow, LONG);
            }
            act(run, "close");
        });

        job.await(LONG);
        assertThat(effects).containsExactly("refund", "other", "third", "slow", "close");
    }

    @Test
    void deadlineOverTwoStepsHasOneOutcomeIfItPassesJustAfterTheSecondHasBegun() {
        List<Duration> firstSteps = new ArrayList<>();
        JobHandle job = start(run -> {
            long start = world.time.nanos();
            FutureTask<String> both = fork(() -> {
                run.step("first", effect("first", Duration.ofMillis(600)));
                firstSteps.add(Duration.ofNanos(world.time.nanos() - start));
                return run.step("second", effect("second", Duration.ofMillis(100)));
            });
            world.bob.process().await(() -> !firstSteps.isEmpty(), LONG);
            try {
                get(both, firstSteps.get(0).plusMillis(10).minusNanos(world.time.nanos() - start));
                act(run, "ship");
            } catch (TimeoutException e) {
                act(run, "refund");
                get(both, LONG);
            }
        });

        job.await(LONG);
        assertThat(effects).containsExactly("first", "refund", "second");
    }

    @Test
    void retryThatALostRunHasLeftOpenHoldsNoLaterReplay() {
        List<Duration> durations = new ArrayList<>();
        JobHandle job = start(run -> {
            long start = world.time.nanos();
            FutureTask<String> other = fork(() -> run.step("other", effect("other", MOMENT)));
            assertThatThrownBy(() -> run.step("card", () -> String.valueOf(Integer.parseInt("busy"))));
            if (run.attempt() == 1) {
                run.step("card", () -> {
                    get(other, LONG);
                    run.giveUp();
                    return "";
                });
            }
            FutureTask<String> mail = fork(() -> run.step("mail", effect("mail", MOMENT)));
            run.step("card", effect("card", Duration.ofSeconds(1)));
            pause(Duration.ofMillis(100));
            act(run, "receipt");
            get(mail, LONG);
            durations.add(Duration.ofNanos(world.time.nanos() - start));
        });

        job.await(LONG);
        assertThat(durations).hasSize(2).last().matches(time -> time.compareTo(MOMENT) < 0);
        assertThat(effects).containsExactly("other", "card", "receipt", "mail");
    }

    /** Starts three approvals that race against a signal, answers two, and rewords the first. */
    private JobHandle rewordAnsweredQuestion(boolean actsOnAnswer) {
        AtomicReference<String> text = new AtomicReference<>("Publish?");
        Function<IncomingJob, Callable<String>> approvals = run -> () -> {
            run.ask(JobQuestion.of("sales", String.valueOf(text.get())));
            if (actsOnAnswer) {
                act(run, "notify");
            }
            run.ask(question("finance"));
            return asking(run, question("legal")).call();
        };
        JobHandle job = start(run -> run.reply(run.first(
                "race",
                List.of(approvals.apply(run), () -> run.waitForSignal("stop").name()))));
        for (int i = 0; i < 2; i++) {
            answerOldest(job);
            world.time.pass(MINUTE);
        }
        text.set("Publish it?");
        return job;
    }

    @Test
    void changedQuestionHoldsNoRivalIfNothingRestsOnItsAnswer() {
        JobHandle job = rewordAnsweredQuestion(false);

        job.signal("stop", "");

        assertThat(job.await(MINUTE).text()).isEqualTo("stop");
    }

    @Test
    void changedQuestionOnWhichTheJobHasActedMustBeAnsweredFirst() {
        JobHandle job = rewordAnsweredQuestion(true);
        job.signal("stop", "");
        world.time.pass(LONG);
        assertThat(job.question().orElseThrow().text()).isEqualTo("Publish it?");

        answerOldest(job);

        assertThat(job.await(MINUTE).text()).isEqualTo("stop");
        assertThat(effects).containsExactly("notify");
    }

    @Test
    void stepKeepsItsOwnTimeOut() {
        JobHandle job = start(run -> {
            try {
                run.step("card", MOMENT, effect("card", effects.isEmpty() ? MINUTE : Duration.ZERO));
            } catch (CallException e) {
                act(run, e.code());
            }
        });

        job.await(LONG);
        assertThat(effects).containsExactly("step-timeout");
    }

    @Test
    void stepWithATimeOutRefusesAWait() {
        assertFails("step-overlap", start(run -> run.step("card", MINUTE, sleeping(run, "nap", LONG))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"other", "same", "rethrow"})
    void caughtErrorWithADelayPaysOnce(String reaction) {
        Callable<String> pay = () -> {
            effects.add(effects.isEmpty() ? "busy" : "paid");
            if (effects.size() == 1) {
                throw JobFailureException.retryAfter(MINUTE, "busy", "the bank is busy");
            }
            return "";
        };
        JobHandle job = start(run -> {
            try {
                run.step("same", StepOption.KEEP_FAILURE, pay);
            } catch (JobFailureException e) {
                act(run, e.delay().orElseThrow().toString());
                if (reaction.equals("rethrow")) {
                    throw e;
                }
                run.step(reaction, StepOption.KEEP_FAILURE, pay);
            }
        });

        job.await(LONG);
        assertThat(effects).containsExactly("busy", "PT1M", "paid");
    }

    @Test
    void independentStepThatNewCodeLacksHoldsTheJobOnlyForAWhile() {
        JobHandle job = start(run -> {
            FutureTask<JobSignal> go = fork(() -> run.waitForSignal("go"));
            if (effects.isEmpty()) {
                actIndependently(run, "old");
            }
            act(run, get(go, LONG).name());
        });
        world.time.pass(PARKED);
        job.signal("go", "");

        job.await(MINUTE);
        assertThat(effects).containsExactly("old", "go");
    }

    @Test
    void failedAttemptThatInterruptsItsThreadsWithdrawsNoQuestion() {
        JobHandle job = start(run -> {
            List<FutureTask<String>> asks = List.of(fork(asking(run, question("a"))), fork(asking(run, question("b"))));
            pause(MOMENT);
            for (FutureTask<String> ask : asks) {
                ask.cancel(true);
                pause(Duration.ofSeconds(1));
            }
            throw JobFailureException.retryAfter(LONG, "down", "the bank is down");
        });
        world.time.pass(MINUTE);

        assertThat(job.questions()).hasSize(2);
    }

    @Test
    void refusedValueEndsTheJobAlthoughAnotherBranchWaits() {
        JobHandle job = start(run -> {
            FutureTask<String> nap = fork(sleeping(run, "nap", MINUTE));
            try {
                run.step("render", () -> effect("render", MOMENT).call().repeat(3_000_000));
            } catch (JobFailureException e) {
                run.reply(e.code() + " " + get(nap, LONG));
            }
        });

        QueueScene.assertFails("too-large", job);
        assertThat(effects).hasSize(1);
    }

    @Test
    void waitThatAStepHandsToAnotherThreadOutlastsTheTimeLimit() {
        scene.work(
                world.bob,
                run -> run.reply(run.step("outer", () -> get(fork(sleeping(run, "nap", LONG)), LONG.plus(MINUTE)))));

        JobHandle job = scene.submit(JOB.attempts(1).timeLimit(MINUTE.multipliedBy(5)));

        assertThat(job.await(LONG.plus(MINUTE)).text()).isEqualTo("nap");
    }

    @Test
    void stepAfterAPauseRunsAlthoughEachOtherJobKeepsTheSlotForLong() {
        world.alice.in(scene.room).upgrade();
        scene.submit(JOB.text("order"));
        scene.jobs(world.alice).submitAll(Collections.nCopies(5, JOB));
        scene.jobs(world.bob).work(ServiceOffer.named("work").concurrency(1), run -> {
            if (run.text().isEmpty()) {
                effect("other", MINUTE).call();
            } else {
                FutureTask<JobSignal> approval = fork(() -> run.waitForSignal("approve"));
                pause(MOMENT);
                act(run, "mail");
                get(approval, LONG);
            }
        });
        world.time.pass(LONG);

        assertThat(effects).startsWith("other", "mail");
    }

    /** Runs three jobs on a worker with one slot. */
    private void runInOneSlot(JobHandler handler) {
        List<JobHandle> jobs = scene.jobs(world.alice).submitAll(Collections.nCopies(3, JOB.attempts(1)));
        scene.jobs(world.bob).work(ServiceOffer.named("work").concurrency(1), handler);
        jobs.forEach(job -> job.await(MINUTE));
    }

    @Test
    void pauseEndsBesideALoopOfShortWaitsInOneSlot() {
        runInOneSlot(run -> {
            FutureTask<String> work = fork(() -> {
                pause(MOMENT);
                act(run, "first");
                pause(MOMENT);
                return act(run, "second");
            });
            while (!work.isDone()) {
                run.sleep("beat", Duration.ofSeconds(1));
            }
        });

        assertThat(effects).hasSize(6);
    }

    @Test
    void stepThatFailsBesideAWaitIsNotRepeatedForASharedSlot() {
        runInOneSlot(run -> {
            FutureTask<String> nap = fork(sleeping(run, "nap", MOMENT));
            pause(Duration.ofMillis(100));
            try {
                run.step("card", () -> {
                    throw new IllegalStateException(
                            effect("card", Duration.ZERO).call());
                });
            } catch (IllegalStateException e) {
                get(nap, LONG);
            }
        });

        assertThat(effects).hasSize(3);
    }

    @Test
    void timeOutBeginsAlthoughTheQuestionBeforeEndsWhileItIsStored() {
        world.bob.network.latency = Duration.ofMillis(100);
        JobHandle job = start(run -> {
            var unused = fork(asking(run, question("a")));
            pause(MOMENT);
            var unusedToo = fork(() -> run.withdraw("a"));
            pause(Duration.ofMillis(20));
            var ask = ((RunHost.Provider) run).host().ask("ask b", question("b").timeout(MINUTE), /* inTurn= */ true);
            assertThat(ask).isEmpty();
        });
        world.time.pass(MOMENT);

        assertThat(job.question().orElseThrow().deadline()).isPresent();
    }

    @Test
    void failureThatALoserStillStoresDoesNotMakeTheWinnersErrorPermanent() {
        Callable<String> failing = () -> {
            pause(Duration.ofSeconds(1));
            throw new CallException("flaky", "only in the first attempt");
        };
        JobHandle job = start(run -> {
            if (run.attempt() == 1) {
                run.first(
                        "race",
                        List.of(
                                () -> run.step("kept", StepOption.KEEP_FAILURE, failing),
                                () -> run.step("plain", failing)));
            } else {
                act(run, "race");
            }
        });

        assertThat(job.await(LONG).attempt()).isEqualTo(2);
    }
}
