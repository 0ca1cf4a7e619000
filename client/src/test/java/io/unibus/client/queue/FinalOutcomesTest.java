package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.CallException;
import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.SignalWait;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests in simulated time what retries, new code and late arrivals do to joins and waits. */
final class FinalOutcomesTest {
    private static final JobRequest CHILD = JobRequest.to("child");
    private static final SignalWait APPROVAL = SignalWait.named("go").timeout(MOMENT);

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;
    private final List<String> effects = new ArrayList<>();
    private boolean isDown = true;

    @BeforeEach
    void serveChildren() {
        world.alice.in(scene.room).upgrade();
        scene.jobs(world.carol).work("child", job -> {
            if (job.text().equals("bank")) {
                job.join(List.of(job.spawn("inner", CHILD.text("card"))));
            } else if (job.text().equals("card")) {
                requireUp();
            }
            job.reply(cause(job.text()));
        });
    }

    @AfterEach
    void close() {
        scene.close();
    }

    private String cause(String effect) {
        effects.add(effect);
        return effect;
    }

    private void requireUp() {
        if (isDown) {
            throw JobFailureException.permanent("down", "a service is down");
        }
    }

    private JobHandle failed(JobHandler handler) {
        scene.work(world.bob, handler);
        JobHandle job = scene.submit(JOB);
        assertFails("down", job);
        scene.trim();
        isDown = false;
        return job;
    }

    private static String retry(JobHandle job) {
        job.retry();
        return job.await(LONG).text();
    }

    private void act(IncomingJob job, String action) throws Exception {
        switch (action) {
            case "step" -> job.step("invoice", () -> cause("invoice"));
            case "child" -> job.join(List.of(job.spawn("invoice", CHILD.text("invoice"))));
            case "open child" -> job.spawn("invoice", CHILD.text("invoice").delay(MOMENT));
            default -> {}
        }
    }

    @ParameterizedTest
    @CsvSource({
        "card, 0, step, down",
        "card, 0, child, down",
        "card, 0, open child, down",
        "bank, 0, step, down",
        "card, 20, step, deadline"
    })
    void retryKeepsAFailureThatWasActedOn(String way, int delay, String action, String code) {
        JobHandle order = failed(job -> {
            ChildJob card = job.spawn("pay", CHILD.text(way).delay(Duration.ofSeconds(delay)));
            ChildOutcome outcome =
                    job.joinOutcomes(List.of(card), Optional.of(MOMENT)).get(0);
            act(job, action);
            requireUp();
            job.sleep("ship", Duration.ofMinutes(1));
            job.reply(outcome.error().map(CallException::code).orElse("paid"));
        });

        assertThat(retry(order)).isEqualTo(code);
        assertThat(effects).containsExactly("invoice");
    }

    @Test
    void lateChildThatHasFailedItsParentIsRetried() {
        JobHandle order = failed(job -> {
            List<ChildJob> card = List.of(job.spawn("pay", CHILD.text("card").delay(MOMENT.multipliedBy(3))));
            if (job.joinOutcomes(card, Optional.of(MOMENT)).get(0).error().isPresent()) {
                job.step("remind", () -> cause("reminder"));
            }
            job.reply(job.join(card).get(0).text());
        });

        assertThat(retry(order)).isEqualTo("card");
        assertThat(effects).containsExactly("reminder", "card");
    }

    @Test
    void failuresTakeNoStepUnlessAChildFollowsThem() {
        JobHandle order = failed(job -> {
            job.joinOutcomes(job.spawnAll("pay", List.of(CHILD.text("card"), CHILD.text("cash"))), Optional.empty());
            storeLines(job, 1_000);
            requireUp();
            act(job, "child");
        });

        assertThat(retry(order)).isEmpty();
        assertThat(effects).containsExactly("cash", "invoice");
    }

    private static void storeLines(IncomingJob job, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            job.step("line " + i, () -> "");
        }
    }

    private void payOrSendInvoice(IncomingJob job) throws Exception {
        ChildJob card = job.spawn("pay", CHILD.text("card"));
        if (job.joinOutcomes(List.of(card), Optional.empty()).get(0).error().isPresent()) {
            act(job, "child");
        }
    }

    @Test
    void retryKeepsAFailureThatALongJobHasActedOn() {
        JobHandle order = failed(job -> {
            storeLines(job, 600);
            payOrSendInvoice(job);
            requireUp();
        });

        assertThat(retry(order)).isEmpty();
        assertThat(effects).containsExactly("invoice");
    }

    @Test
    void jobWithoutAStepForAFailureStopsBeforeItsFallback() {
        scene.work(world.bob, job -> {
            storeLines(job, 1_000);
            payOrSendInvoice(job);
        });
        JobHandle order = scene.submit(JOB);
        assertFails("too-many-steps", order);
        isDown = false;

        assertThat(retry(order)).isEmpty();
        assertThat(effects).containsExactly("card");
    }

    @ParameterizedTest
    @CsvSource({"nothing, yes", "step, none", "child, none", "open child, none"})
    void retryHearsASignalOnlyIfNothingFollowedTheTimeOut(String action, String heard) {
        JobHandle order = failed(job -> {
            job.reply(job.waitForSignal(APPROVAL).map(JobSignal::text).orElse("none"));
            act(job, action);
            requireUp();
            job.sleep("replay", MOMENT);
        });
        order.signal("go", "yes");

        assertThat(retry(order)).isEqualTo(heard);
    }

    @Test
    void eachRetryGivesOneNewDeadlineAndAnotherAttemptGivesNone() {
        scene.work(world.bob, job -> {
            job.waitForSignal(APPROVAL);
            throw JobFailureException.retryAfter(MOMENT, "down", "nobody has approved it");
        });
        JobHandle job = scene.submit(JOB.attempts(3));

        for (int round = 1; round <= 3; round++) {
            assertFails("down", job);
            assertThat(job.details().steps())
                    .filteredOn(name -> name.startsWith("deadline"))
                    .hasSize(round);
            job.retry();
        }
    }

    @ParameterizedTest
    @CsvSource({"10, false, yes", "70, false, none", "10, true, none"})
    void signalCountsByItsDateAndItsSenderWheneverAWorkerLooks(int seconds, boolean isRemoved, String heard) {
        SimulatedPeer dave = scene.started(world.invite(scene.room, "dave"));
        SignalWait wait = APPROVAL.timeout(Duration.ofMinutes(1)).allow(List.of(dave.endpoint()));
        JobHandler handler =
                job -> job.reply(job.waitForSignal(wait).map(JobSignal::text).orElse("none"));
        JobHandle job = scene.submit(JOB);
        scene.work(world.bob, handler);
        world.bob.stop();
        world.time.pass(Duration.ofSeconds(seconds));
        scene.jobs(dave).find(job.id()).orElseThrow().signal("go", "yes");
        dave.stop();
        if (isRemoved) {
            world.alice.in(scene.room).remove(dave.endpoint());
        }
        world.time.pass(Duration.ofMinutes(2));

        scene.work(world.carol, handler);

        assertThat(job.await(LONG).text()).isEqualTo(heard);
    }

    private JobHandle withChangedList(String before, String after, String service) {
        JobHandle order = failed(job -> {
            List<JobRequest> requests = Stream.of((isDown ? before : after).split(" ", -1))
                    .map(text -> JobRequest.to(isDown ? "child" : service).text(text))
                    .toList();
            job.reply(job.join(job.spawnAll("text", requests)).stream()
                    .map(JobResult::text)
                    .collect(Collectors.joining(" ")));
            requireUp();
        });
        order.retry();
        return order;
    }

    @ParameterizedTest
    @CsvSource({"de fr, da de fr, child", "de, da de, child", "de fr, fr, child", "de, de, other"})
    void nameThatHasMovedFailsTheJob(String before, String after, String service) {
        assertFails("child-changed", withChangedList(before, after, service));
        assertThat(effects).containsExactlyInAnyOrder(before.split(" ", -1));
    }

    @Test
    void requestsThatDifferInAHeaderCannotSwap() {
        JobHandle order = failed(job -> {
            try {
                job.join(job.spawnAll(
                        "text",
                        (isDown ? Stream.of("de", "da") : Stream.of("da", "de"))
                                .map(language -> CHILD.header("lang", language))
                                .toList()));
            } catch (JobFailureException e) {
                act(job, "step");
            }
            requireUp();
        });

        order.retry();

        assertFails("child-changed", order);
        assertThat(effects).doesNotContain("invoice");
    }

    @Test
    void finalTimeOutHoldsInAnotherOrderOfTheChildren() {
        scene.work(world.bob, job -> {
            ChildJob slow = job.spawn("slow", CHILD.delay(MOMENT.multipliedBy(2)));
            ChildJob quick = job.spawn("quick", CHILD);
            List<ChildOutcome> outcomes = job.joinOutcomes(
                    effects.contains("invoice") ? List.of(quick, slow) : List.of(slow, quick), Optional.of(MOMENT));
            act(job, "step");
            job.sleep("ship", Duration.ofMinutes(1));
            outcomes.stream()
                    .filter(outcome -> outcome.error().isPresent())
                    .forEach(late -> job.reply(late.child().name()));
        });

        assertThat(scene.submit(JOB).await(LONG).text()).isEqualTo("slow");
    }

    @Test
    void retryVoidsAllTimeOutsInARow() {
        JobHandle order = failed(job -> {
            job.waitForSignal(APPROVAL).ifPresent(heard -> job.sleep("replay", MOMENT));
            job.reply(job.waitForSignal(SignalWait.named("second").timeout(MOMENT))
                    .map(JobSignal::text)
                    .orElse("none"));
            requireUp();
        });
        order.signal("go", "");
        order.signal("second", "yes");

        assertThat(retry(order)).isEqualTo("yes");
    }

    @Test
    void newTimeStampKeepsTheFirstResult() {
        assertThat(withChangedList("de 9:00", "de 9:05 de", "child").await(LONG).text())
                .isEqualTo("de 9:00 de");
    }

    @Test
    void childOfEachDayKeepsTheDateOfThatDay() {
        Deque<String> calendar = new ArrayDeque<>(List.of("mon", "tue", "wed", "thu"));
        scene.work(world.bob, job -> {
            List<String> reports = new ArrayList<>();
            for (int day = 0; day < 3; day++) {
                ChildJob report = job.spawn("report " + day, CHILD.text(calendar.element()));
                reports.add(job.join(List.of(report)).get(0).text());
                job.step("midnight " + day, calendar::remove);
                job.sleep("night " + day, MOMENT);
            }
            job.reply(String.join(" ", reports));
        });

        assertThat(scene.submit(JOB).await(LONG).text()).isEqualTo("mon tue wed");
        assertThat(effects).containsExactly("mon", "tue", "wed");
    }

    @Test
    void singleSpawnsOfOneRunCannotSwap() {
        JobHandle order = failed(job -> {
            job.join(List.of(
                    job.spawn("first", CHILD.text(isDown ? "de" : "da")),
                    job.spawn("second", CHILD.text(isDown ? "da" : "de"))));
            requireUp();
        });

        order.retry();

        assertFails("child-changed", order);
    }

    @Test
    void parentGoesOnWhenTheOnlyWorkerOfItsChildDies() {
        scene.work(world.carol, Duration.ofDays(1));
        scene.jobs(world.bob).work("parent", job -> job.join(List.of(job.spawn("one", JOB.attempts(1)))));
        JobHandle job = scene.submit(JobRequest.to("parent"));
        world.time.pass(MOMENT);

        world.carol.kill();
        world.time.pass(Duration.ofMinutes(2));

        assertThat(job.details().phase()).isEqualTo(JobPhase.FAILED);
        assertFails("abandoned", job);
    }
}
