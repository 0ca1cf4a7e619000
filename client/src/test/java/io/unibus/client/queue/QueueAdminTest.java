package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.PARKED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedProcess;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.inspect.JobChange;
import io.unibus.client.internal.inspect.JobSelection;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.internal.inspect.ServiceLoad;
import io.unibus.client.internal.inspect.SpaceUse;
import io.unibus.client.internal.inspect.StartObstacle;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests in simulated time the reasons for which jobs wait, and changes to many jobs. */
final class QueueAdminTest {
    private static final ServiceOffer OFFER = ServiceOffer.named("work");

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;

    @AfterEach
    void close() {
        scene.close();
    }

    private QueueAdmin admin(SimulatedPeer peer) {
        return QueueAdmin.of(scene.jobs(peer));
    }

    private String reasonOf(JobHandle job) {
        world.time.pass(MOMENT);
        return admin(world.alice).obstacleOf(job.id()).map(StartObstacle::text).orElse("");
    }

    private ServiceHandle work(ServiceOffer offer, Duration length) {
        SimulatedProcess process = world.bob.process();
        return scene.jobs(world.bob).work(offer, job -> {
            process.await(() -> false, length);
        });
    }

    private JobSelection select(SimulatedPeer peer, JobChange change) {
        return admin(peer).select(change, change.phases(), Optional.of("work"));
    }

    @Test
    void mistypedServiceNamesTheRightOnes() {
        work(ServiceOffer.named("publish"), Duration.ZERO);
        work(ServiceOffer.named("translate"), Duration.ZERO);

        assertThat(reasonOf(scene.submit(JobRequest.to("pubish"))))
                .isEqualTo("no worker takes pubish; workers take publish and translate");
        assertThat(reasonOf(scene.submit(JOB.delay(LONG)))).isEmpty();
    }

    @Test
    void busyWorkerIsNotCalledMissing() {
        ServiceHandle worker = work(OFFER.concurrency(2), LONG);
        List<JobHandle> jobs = scene.jobs(world.alice).submitAll(Collections.nCopies(3, JOB));

        assertThat(reasonOf(jobs.get(2))).isEqualTo("all 2 slots of work are busy");
        assertThat(reasonOf(jobs.get(0))).isEmpty();
        world.cut(world.alice);
        assertThat(reasonOf(jobs.get(2))).as("just after an outage").isEmpty();
        worker.close();
        world.time.pass(PARKED);
        assertThat(reasonOf(jobs.get(2))).contains("is stopping");
    }

    @Test
    void totalThatAnotherServiceFillsIsNamed() {
        work(ServiceOffer.named("other").totalConcurrency(1), LONG);
        scene.submit(JobRequest.to("other"));
        world.time.pass(MOMENT);
        work(OFFER.totalConcurrency(1), LONG);

        assertThat(reasonOf(scene.submit(JOB))).endsWith("which may fill their total concurrency");
    }

    @Test
    void jobBehindItsGroupSaysSoAndHasNoAge() {
        JobHandle first = scene.submit(JOB.group("chat").delay(LONG));

        assertThat(reasonOf(scene.submit(JOB.group("chat"))))
                .isEqualTo("job " + first.id() + " of its group must end first");
        assertThat(scene.jobs(world.alice).stats().services().get(0).oldestWaiting())
                .isEmpty();
    }

    @Test
    void rateLimitIsNamedOrSuggestedAfterATrim() {
        work(OFFER.rateLimit(1, Duration.ofHours(1)), Duration.ZERO);
        scene.submit(JOB);
        JobHandle second = scene.submit(JOB);

        assertThat(reasonOf(second)).endsWith("have reached their rate limit of 1 in 1h");
        scene.trim();
        assertThat(admin(world.carol).obstacleOf(second.id()).orElseThrow().text())
                .contains("check their rate limit");
    }

    @Test
    void excludedSubmitterIsStatedOnlyOnceATakeShowsIt() {
        work(OFFER.allow(world.carol.endpoint()).concurrency(1), LONG);
        JobHandle job = scene.submit(JOB);

        assertThat(reasonOf(job)).contains("have free slots", "check that they allow");
        scene.jobs(world.carol).submit(JOB);
        assertThat(reasonOf(job)).contains("do not allow jobs of");
    }

    @Test
    void scheduleWithoutAWorkerIsOverdue() {
        Instant tick = scene.jobs(world.alice)
                .schedule("often", "* * * * * *", ZoneOffset.UTC, JOB)
                .next();
        world.time.pass(MOMENT);

        ServiceLoad load = admin(world.alice).loads().get(0);

        assertThat(load.slots()).hasValue(0);
        assertThat(load.overdueTick()).contains(tick);
        assertThat(load.obstacle().map(StartObstacle::kind)).contains(StartObstacle.Kind.NO_WORKER);
    }

    @Test
    void changeReachesOnlyCountedJobsThatTheMemberMayChange() {
        scene.jobs(world.carol).submitAll(Collections.nCopies(1_100, JOB));
        JobHandle foreign = scene.submit(JOB);
        JobHandle other = scene.jobs(world.carol).submit(JobRequest.to("other"));
        JobSelection chosen = select(world.carol, JobChange.CANCEL);
        JobHandle later = scene.jobs(world.carol).submit(JOB);

        assertThat(chosen.notPermitted()).isOne();
        assertThat(chosen.apply(count -> {})).isEqualTo(1_100);
        assertThat(scene.jobs(world.carol).list())
                .extracting(JobInfo::id)
                .containsExactly(foreign.id(), other.id(), later.id());
    }

    @Test
    void forgettingFreesTheShownSpaceAndSparesANewFailure() {
        scene.work(world.bob, job -> {
            throw JobFailureException.permanent("bad", "no");
        });
        scene.jobs(world.alice).submitAll(Collections.nCopies(20, JOB.text("x".repeat(5_000))));
        world.time.pass(MOMENT);
        JobSelection outdated = select(world.alice, JobChange.FORGET);
        assertThat(select(world.alice, JobChange.RETRY).apply(count -> {})).isEqualTo(20);
        world.time.pass(MOMENT);

        assertThat(outdated.apply(count -> {})).isZero();
        SpaceUse use = admin(world.alice).spaceUses().get(0);
        assertThat(use.holder()).isEqualTo(SpaceUse.Holder.FAILED);
        assertThat(use.share()).isCloseTo(scene.jobs(world.alice).stats().fullness(), within(0.001));
        assertThat(select(world.alice, JobChange.FORGET).apply(count -> {})).isEqualTo(20);
        assertThat(admin(world.alice).spaceUses()).isEmpty();
    }

    @Test
    void childrenGoWithTheirRoot() {
        world.alice.in(scene.room).upgrade();
        scene.work(world.bob, job -> job.join(List.of(job.spawn("part", JobRequest.to("child")))));
        ServiceHandle failing = scene.jobs(world.bob).work("child", job -> {
            throw JobFailureException.permanent("bad", "no");
        });
        JobHandle parent = scene.jobs(world.carol).submit(JOB.attempts(1));
        world.time.pass(PARKED);
        failing.close();
        QueueAdmin admin = admin(world.carol);
        Set<JobPhase> failed = Set.of(JobPhase.FAILED);

        assertThat(admin.select(JobChange.RETRY, failed, Optional.of("child")).strandedChildren())
                .isOne();
        assertThat(admin.select(JobChange.RETRY, failed, Optional.empty()).apply(count -> {}))
                .isEqualTo(2);
        world.time.pass(PARKED);
        assertThat(reasonOf(parent)).contains("cannot start, since no worker takes child");
        JobSelection root = select(world.carol, JobChange.CANCEL);
        assertThat(root.descendants()).isOne();
        assertThat(root.apply(count -> {})).isOne();
        assertThat(scene.jobs(world.carol).list()).isEmpty();
    }
}
