package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.PARKED;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.unibus.client.ProblemException;
import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedProcess;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.SignalOutcome;
import io.unibus.client.job.SignalWait;
import io.unibus.client.job.StepOption;
import io.unibus.protocol.chain.MemberRights;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits of tenants, pauses, and what the sender of a signal learns, in simulated time. */
final class TenantWorkersTest {
    private static final ServiceOffer WORK = ServiceOffer.named("work").concurrency(4);
    private static final JobRequest ACME = JOB.tenant("acme");

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;
    private final List<String> started = new ArrayList<>();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Logger logger = Logger.getLogger(UnibusClient.class.getName());

    @BeforeEach
    void catchWarnings() {
        logger.setFilter(record -> !warnings.add(new SimpleFormatter().formatMessage(record)));
    }

    @AfterEach
    void close() {
        logger.setFilter(null);
        scene.close();
    }

    private void upgrade() {
        world.alice.in(scene.room).upgrade();
        world.time.pass(MOMENT);
    }

    private void workOnBoth(ServiceOffer offer, Duration length) {
        upgrade();
        for (SimulatedPeer peer : List.of(world.bob, world.carol)) {
            SimulatedProcess process = peer.process();
            scene.jobs(peer).work(offer, job -> {
                started.add(job.tenant().orElse(""));
                process.await(() -> false, length);
            });
        }
        world.time.pass(MOMENT);
    }

    private long framesWithin(Duration time) {
        long before = scene.room.history().last();
        world.time.pass(time);
        return scene.room.history().last() - before;
    }

    @Test
    void fullTenantWaitsWithoutTakesAndHoldsUpNoOther() {
        workOnBoth(WORK.tenantConcurrency(2), Duration.ofSeconds(9));
        List<JobHandle> jobs = scene.jobs(world.alice).submitAll(Collections.nCopies(6, ACME));
        world.time.pass(MOMENT);
        scene.submit(JOB.tenant("small"));
        world.time.pass(Duration.ofSeconds(1));

        assertThat(framesWithin(MOMENT)).isZero();
        assertThat(started).containsExactly("acme", "acme", "small");
        jobs.forEach(job -> job.await(LONG));
    }

    @Test
    void rateOfATenantHoldsOverAllWorkersWithoutTakes() {
        workOnBoth(WORK.tenantRate(2, Duration.ofMinutes(1)), Duration.ZERO);
        scene.jobs(world.alice).submitAll(Collections.nCopies(10, ACME));
        world.time.pass(MOMENT);

        assertThat(framesWithin(Duration.ofSeconds(50))).isZero();
        assertThat(started).hasSize(2);
        assertThat(framesWithin(Duration.ofSeconds(30))).isLessThan(6);
        assertThat(started).hasSize(4);
    }

    @Test
    void runThatGoesOnAfterAWaitCountsAsAStart() {
        upgrade();
        scene.jobs(world.bob).work(WORK.tenantRate(1, Duration.ofMinutes(1)), job -> {
            job.sleep("nap", Duration.ofSeconds(1));
            started.add("awake");
        });
        JobHandle job = scene.submit(ACME);
        world.time.pass(Duration.ofSeconds(50));

        assertThat(started).isEmpty();
        job.await(LONG);
    }

    @Test
    void idleRunParksAtOnceOnlyIfItHoldsUpItsTenant() {
        upgrade();
        scene.jobs(world.bob).work(WORK.tenantConcurrency(1), job -> {
            if (job.text().equals("wait")) {
                job.waitForSignal("go");
            }
        });
        JobHandle waiting = scene.submit(ACME.text("wait"));
        scene.submit(JOB.tenant("other")).await(MOMENT);
        world.time.pass(Duration.ofSeconds(1));
        assertThat(waiting.details().phase()).isEqualTo(JobPhase.RUNNING);

        scene.submit(ACME).await(Duration.ofSeconds(1));

        assertThat(waiting.details().awaitedSignal()).contains("go");
        assertThat(framesWithin(PARKED)).isZero();
    }

    @Test
    void pausedServiceStartsNothingAndResumesAtOnce() {
        workOnBoth(WORK, Duration.ZERO);
        scene.jobs(world.alice).pause("work");
        JobHandle job = scene.submit(JOB);

        assertThat(framesWithin(PARKED)).isZero();
        assertThat(started).isEmpty();
        scene.jobs(world.alice).resume("work");
        job.await(Duration.ofSeconds(1));
        assertThat(warnings).isEmpty();
    }

    @Test
    void oldQueueRefusesLimitsAndTenantsAndSaysOnceWhatItLacks() {
        assertThatThrownBy(() -> scene.jobs(world.bob).work(WORK.tenantConcurrency(1), job -> {}))
                .isInstanceOfSatisfying(
                        ProblemException.class, e -> assertThat(e.code()).isEqualTo("queue-not-upgraded"));

        scene.jobs(world.bob).work("other", job -> {});
        scene.work(world.bob, job -> {});
        scene.submit(JOB).await(MOMENT);

        assertThat(warnings)
                .containsExactly(scene.jobs(world.alice).stats().upgradeAdvice().orElseThrow());
    }

    @Test
    void childThatWouldHaveTooManyTagsFailsBeforeItsSiblingsExist() {
        upgrade();
        scene.work(world.bob, job -> job.spawnAll("part", List.of(JOB, JOB.tag("own", "x"))));
        JobRequest tagged = IntStream.range(0, 16).boxed().reduce(JOB, (job, i) -> job.tag("t" + i, "x"), (a, b) -> b);
        JobHandle job = scene.submit(tagged);

        assertFails("invalid-child", job);
        assertThat(job.details().childCounts().total()).isZero();
    }

    /** Makes Carol a guest, and lets Bob work. */
    private void waitFor(JobHandler handler) {
        upgrade();
        world.alice.in(scene.room).allow(world.carol.endpoint(), MemberRights.parse("read,call"));
        scene.work(world.bob, handler);
    }

    private SignalOutcome signal(SimulatedPeer sender, JobHandle job) {
        return scene.jobs(sender).find(job.id()).orElseThrow().signal("go", sender.name);
    }

    private void assertIgnored(SimulatedPeer sender, JobHandle job) {
        assertThat(assertThrows(ProblemException.class, () -> signal(sender, job))
                        .code())
                .isEqualTo("signal-ignored");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8})
    void guestLearnsThatAWaitIgnoresItAndAManagerIsHeard(int seconds) {
        waitFor(job -> job.reply(job.waitForSignal("go").text()));
        JobHandle job = scene.submit(JOB);
        world.time.pass(Duration.ofSeconds(seconds));

        assertIgnored(world.carol, job);
        assertIgnored(world.carol, job);
        // A job that a signal has woken shows its wait only when it has parked again.
        world.time.pass(Duration.ofSeconds(8));

        assertThat(signal(world.bob, job)).isEqualTo(SignalOutcome.ACCEPTED);
        assertThat(job.await(MOMENT).text()).isEqualTo("bob");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8})
    void allowedGuestIsHeardWithoutAWarning(int seconds) {
        waitFor(job -> job.reply(job.waitForSignal(SignalWait.named("go").allow(List.of(world.carol.endpoint())))
                .orElseThrow()
                .text()));
        JobHandle job = scene.submit(JOB);
        world.time.pass(Duration.ofSeconds(seconds));

        assertThat(signal(world.carol, job)).isEqualTo(SignalOutcome.ACCEPTED);

        assertThat(job.await(MOMENT).text()).isEqualTo("carol");
        assertThat(warnings).isEmpty();
    }

    @Test
    void signalBeforeTheJobParksIsPendingAndNoSuccess() {
        waitFor(job -> job.waitForSignal(SignalWait.named("go").allow(List.of(world.carol.endpoint()))));
        JobHandle job = scene.submit(JOB);
        world.time.pass(Duration.ofSeconds(1));

        assertThat(signal(world.alice, job)).isEqualTo(SignalOutcome.PENDING);
        assertThat(signal(world.bob, job)).isEqualTo(SignalOutcome.PENDING);
        world.time.pass(PARKED);
        assertIgnored(world.alice, job);
    }

    @Test
    void guestTakesNoTimeOutForItsAcceptance() {
        waitFor(job -> job.reply(String.valueOf(
                job.waitForSignal(SignalWait.named("go").timeout(MOMENT)).isPresent())));
        JobHandle job = scene.submit(JOB);
        world.time.pass(Duration.ofSeconds(1));

        assertThat(signal(world.carol, job)).isEqualTo(SignalOutcome.PENDING);
        assertThat(job.await(MOMENT).text()).isEqualTo("false");
    }

    @Test
    void ignoredSignalOfTheSubmitterStillServesALaterWait() {
        waitFor(job -> {
            job.waitForSignal(SignalWait.named("go").allow(List.of(world.carol.endpoint())));
            job.reply(job.waitForSignal("go").text());
        });
        JobHandle job = scene.submit(JOB);
        world.time.pass(PARKED);

        assertIgnored(world.alice, job);
        signal(world.carol, job);

        assertThat(job.await(PARKED).text()).isEqualTo("alice");
    }

    @Test
    void jobThatUndoesTakesNoSignalAndNoAnswer() {
        upgrade();
        ServiceHandle worker = scene.jobs(world.bob).work("work", job -> {
            job.step("reserve", StepOption.undo(() -> {}), () -> "");
            job.ask(JobQuestion.of("ship", "Ship it?"));
        });
        JobHandle job = scene.submit(JOB);
        world.time.pass(PARKED);
        worker.close();
        assertThat(job.questions()).hasSize(1);

        job.cancel();

        assertThat(job.details().ended()).isEmpty();
        assertThat(job.questions()).isEmpty();
        assertThatThrownBy(() -> job.answer("yes")).hasMessageContaining("question-closed");
        assertThatThrownBy(() -> job.signal("go", "")).hasMessageContaining("job-ended");
    }

    @Test
    void guestIsWarnedOfAJobThatDoesNotWaitYet() {
        waitFor(job -> {});
        JobHandle job = scene.submit(JOB.delay(LONG));

        assertThat(signal(world.alice, job)).isEqualTo(SignalOutcome.PENDING);
        assertThat(warnings).isEmpty();
        assertThat(signal(world.carol, job)).isEqualTo(SignalOutcome.PENDING);
        assertThat(warnings).singleElement().asString().contains("ignores it unless");
    }
}
