package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MAX_AGE;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.CallException;
import io.unibus.client.FakeRoutes;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedProcess;
import io.unibus.client.SimulatedTime;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the promises of a queue, one fault at a time, in simulated time. Alice submits. */
final class QueuePromisesTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;
    private final SimulatedTime time = world.time;
    private final SimulatedPeer alice = world.alice;
    private final SimulatedPeer bob = world.bob;
    private final SimulatedPeer carol = world.carol;

    @AfterEach
    void close() {
        scene.close();
    }

    @Test
    void oneOfTheIdleWorkersTakesAJobAlsoFarFromTheNode() {
        world.peers.forEach(peer -> peer.network.latency = Duration.ofMillis(125));
        world.peers.forEach(peer -> scene.work(peer, Duration.ZERO));
        for (int job = 0; job < 2; job++) { // by which they learn of each other and of the line
            scene.submit(JOB).await(LONG);
        }

        assertThat(framesOfAJob()).as("a submit, a take and an outcome").isEqualTo(3);
    }

    @Test
    void salvageCopiesNothingFromAQueueThatHasChangedSince() {
        scene.submit(JOB);
        var found = alice.in(scene.room).salvageJobs();
        scene.submit(JOB);

        assertThatThrownBy(() -> found.copyTo(scene.jobs(bob))).hasMessageContaining("has changed since it was read");
        assertThat(scene.jobs(bob).list()).hasSize(2);
    }

    @Test
    void suddenDelayMakesOnlyFewOfManyIdleWorkersTakeAndOnlyOnce() {
        for (int worker = 0; worker < 12; worker++) {
            scene.work(scene.started(world.invite(scene.room, "worker " + worker)), Duration.ZERO);
        }
        IntStream.range(0, 3).forEach(job -> framesOfAJob());
        world.peers.forEach(peer -> peer.network.latency = Duration.ofMillis(125));

        assertThat(framesOfAJob()).as("a submit, four takes and an outcome").isLessThanOrEqualTo(6);
        assertThat(List.of(framesOfAJob(), framesOfAJob())).containsOnly(3L);
    }

    private long framesOfAJob() {
        long before = scene.room.history().last();
        scene.submit(JOB).await(LONG);
        return scene.room.history().last() - before;
    }

    @Test
    void ageDropsFailedJobsAndKeysButNoWaitingJob() {
        scene.work(bob, job -> {
            throw JobFailureException.permanent("bad", "input");
        });
        JobHandle waiting = scene.submit(JobRequest.to("other").text("old"));
        assertFails("bad", scene.submit(JOB.key("k")));
        time.pass(MAX_AGE.minus(MINUTE));
        assertThat(scene.submit(JOB.key("k")).isDuplicate()).isTrue();
        world.remove(scene.room, bob);
        scene.trim();

        JobQueue newcomer = scene.jobs(scene.started(world.invite(scene.room, "dave")));
        assertThat(newcomer.list()).extracting(JobInfo::id).containsExactly(waiting.id());
        newcomer.work("other", job -> job.reply(job.text()));
        assertThat(waiting.await(MOMENT).text()).isEqualTo("old");
        assertThat(scene.submit(JOB.key("k")).isDuplicate()).isFalse();
    }

    @Test
    void workerThatFellBehindDoesNotBlameTheNodeForTheRecordOfAnEndedJob() {
        JobHandle job = scene.submit(JOB);
        scene.trim();
        SimulatedPeer dave = scene.started(world.invite(scene.room, "dave"));
        endBeforeItsFrameIsShown(job, dave);
        scene.work(dave, Duration.ZERO);
        time.pass(LONG);

        assertFails(CallException.CANCELLED, job);
        assertThat(dave.faults).isEmpty();
    }

    @Test
    void workerThatFellBehindDoesNotBlameTheNodeForTheStepOfAnEndedJob() {
        JobHandle job = scene.submit(JOB);
        scene.work(bob, running -> running.sleep("nap", LONG));
        bob.stop();
        scene.trim();
        SimulatedPeer dave = scene.started(world.invite(scene.room, "dave"));
        endBeforeItsFrameIsShown(job, dave);
        var endsJob = scene.storage.shown;
        AtomicInteger frames = new AtomicInteger();
        scene.storage.shown = frame -> frames.incrementAndGet() == 1 ? Optional.of(frame) : endsJob.apply(frame);
        scene.work(dave, running -> running.sleep("nap", LONG));
        time.pass(LONG.multipliedBy(2));

        assertThat(frames).as("the job's record, and then its step").hasValueGreaterThan(1);
        assertFails(CallException.CANCELLED, job);
        assertThat(dave.faults).isEmpty();
    }

    /** Holds up a worker's request for a frame until the job has ended behind its back, so that the frame is rightly gone. */
    private void endBeforeItsFrameIsShown(JobHandle job, SimulatedPeer worker) {
        scene.storage.shown = frame -> {
            scene.isolate(worker);
            job.cancel();
            scene.work(carol, Duration.ZERO);
            assertFails(CallException.CANCELLED, job);
            time.after(MOMENT, worker.network::heal);
            return Optional.empty();
        };
    }

    @Test
    void fullQueueRefusesJobsUntilOneHasEnded() {
        JobRequest large = JOB.text("x".repeat(400_000));
        JobHandle first = scene.submit(large);
        assertThatThrownBy(() -> scene.submit(large))
                .isInstanceOfSatisfying(
                        ProblemException.class, e -> assertThat(e.code()).isEqualTo("queue-full"));
        first.cancel();
        assertThat(scene.submit(large).info().state()).isEqualTo(JobInfo.State.WAITING);
    }

    @Test
    void newcomerFreesALogThatIsFullForLackOfCheckpoints() {
        List<JobHandle> jobs = scene.jobs(alice).submitAll(Collections.nCopies(11, JOB));
        alice.kill();
        carol.kill();
        bob.network.refusalOfChanges = Optional.of(FakeRoutes.Answer.problem(503, "store-unavailable"));
        scene.work(bob, job -> job.reply(MessageType.BYTES, new byte[800_000]));
        bob.kill();
        assertThat(time.trace()).anyMatch(event -> event.contains("discards"));

        world.rekey(scene.room);
        SimulatedPeer dave = scene.started(world.invite(scene.room, "dave"));
        scene.work(dave, job -> job.reply(MessageType.BYTES, new byte[800_000]));
        time.pass(MINUTE);
        assertThat(scene.jobs(dave).stats().services().get(0).doneTotal()).isEqualTo(jobs.size());
    }

    @Test
    void twoProcessesWithOneKeyMakeOneJob() {
        List<JobHandle> jobs = new ArrayList<>();
        for (SimulatedPeer peer : List.of(alice, scene.started(world.addTwin(scene.room, alice)))) {
            time.runApart(() -> jobs.add(scene.jobs(peer).submit(JOB.key("k"))), () -> true);
        }
        time.pass(MOMENT);

        assertThat(jobs).extracting(JobHandle::isDuplicate).containsExactlyInAnyOrder(true, false);
        assertThat(jobs.get(0).id()).isEqualTo(jobs.get(1).id());
    }

    @Test
    void submissionIsNotRepeatedWhenItsFrameWasTrimmedUnread() {
        scene.work(bob, MOMENT);
        scene.jobs(alice).unschedule("none");
        alice.network.deliveryLoss = 1;
        alice.network.requestFailure = 1;
        assertThatThrownBy(() -> scene.submit(JOB)).isInstanceOf(OutcomeUnknownException.class);
        scene.isolate(alice);
        for (int cut = 0; cut < 17; cut++) {
            scene.jobs(bob).unschedule("none");
            scene.trim();
        }
        world.settle();

        assertThat(scene.runs).containsExactly("bob 1");
        assertThat(scene.submit(JOB.text("next")).await(MINUTE).text()).isEqualTo("next");
    }

    @Test
    void workerKeepsItsJobWhileOnlyItsRequestsFail() {
        JobHandle job = scene.submit(JOB.group("one"));
        scene.work(bob, MINUTE.multipliedBy(2));
        bob.network.requestFailure = 1;

        assertThat(job.await(MINUTE.multipliedBy(3)).attempt()).isEqualTo(1);
        assertThat(scene.runs).containsExactly("bob 1");
    }

    @Test
    void readerThatHasNotNoticedARestoreDoesNotMixTwoLogs() {
        scene.submit(JOB);
        scene.storage.copy();
        scene.submit(JOB.text("newer than the backup"));
        alice.network.deliveryLoss = 1;
        scene.storage.restore();
        world.cut(bob);
        scene.jobs(bob).submit(JOB);
        scene.jobs(bob).submit(JOB);

        assertThat(scene.jobs(alice).list())
                .hasSize(3)
                .isEqualTo(scene.jobs(bob).list());
    }

    @Test
    void replacementOfAWorkerTakesOverItsSchedule() {
        scene.jobs(bob).schedule("report", "@daily", ZoneId.of("UTC"), JOB);
        assertThatThrownBy(() -> scene.jobs(carol).unschedule("report")).hasMessageContaining("job-not-yours");
        world.remove(scene.room, bob);
        time.pass(MOMENT);

        assertThat(scene.jobs(carol)
                        .schedule("report", "@daily", ZoneId.of("UTC"), JOB)
                        .submitter())
                .isEqualTo(carol.endpoint());
    }

    @Test
    void stopLetsAShortJobFinish() {
        JobHandle job = scene.submit(JOB);
        scene.work(bob, MOMENT.plusSeconds(1));
        bob.stop();

        assertThat(job.await(MOMENT).worker()).isEqualTo(bob.endpoint());
    }

    @Test
    void stopHandsALongJobBackAtOnceAndAtNoCost() {
        JobHandle job = scene.submit(JOB.attempts(1));
        scene.work(bob, LONG);
        scene.work(carol, Duration.ZERO);
        bob.stop();

        assertThat(job.await(MOMENT).attempt()).isEqualTo(1);
        assertThat(scene.runs).containsExactly("bob 1", "bob cancelled", "carol 1");
    }

    @Test
    void jobThatKillsItsWorkerSparesItsNeighbours() {
        List<JobHandle> jobs = IntStream.range(0, 8)
                .mapToObj(number -> scene.submit(JOB.text("job " + number).attempts(1)))
                .toList();
        for (int run = 0; run < 10 && (run == 0 || !bob.isStarted()); run++) {
            SimulatedProcess process = (run == 0 ? bob : scene.started(bob)).process();
            scene.work(bob, job -> {
                if (job.text().equals("job 2")) {
                    time.after(Duration.ofSeconds(1), bob::kill);
                }
                process.await(() -> false, MOMENT);
            });
            time.pass(MINUTE);
        }

        assertFails("abandoned", jobs.get(2));
        assertThat(jobs)
                .filteredOn(job -> job.info().state() == JobInfo.State.DONE)
                .hasSize(7);
    }

    @Test
    void outageOfAllCostsNoAttempt() {
        JobHandle job = scene.submit(JOB);
        scene.work(bob, MINUTE.multipliedBy(2));
        scene.work(carol, MOMENT);
        world.peers.forEach(scene::isolate);
        time.pass(LONG);
        world.settle();

        assertThat(job.await(MOMENT).attempt()).isEqualTo(1);
        assertThat(scene.runs).containsExactly("bob 1");
    }

    @Test
    void logThatStoresNothingCostsNoAttempt() {
        JobHandle job = scene.submit(JOB);
        scene.work(bob, MINUTE.multipliedBy(5));
        scene.work(carol, MOMENT);
        world.peers.forEach(peer -> peer.network.storageLoss = 1);
        time.pass(MINUTE.multipliedBy(2));
        world.settle();

        assertThat(job.await(LONG).attempt()).isEqualTo(1);
    }

    @Test
    void isolatedWorkerGoesOnUntilItReadsItsEviction() {
        JobHandle job = scene.submit(JOB);
        scene.work(bob, LONG);
        scene.work(carol, MOMENT);
        scene.isolate(bob);

        assertThat(job.await(MINUTE).worker()).isEqualTo(carol.endpoint());
        assertThat(scene.runs).containsExactly("bob 1", "carol 2");
        world.settle();
        assertThat(scene.runs).endsWith("bob cancelled");
    }

    @Test
    void isolatedJobOfAGroupStopsBeforeAnotherWorkerBegins() {
        scene.submit(JOB.group("g"));
        JobHandle second = scene.submit(JOB.group("g"));
        scene.work(bob, LONG);
        scene.work(carol, MOMENT);
        scene.isolate(bob);
        second.await(MINUTE);

        assertThat(scene.runs).containsExactly("bob 1", "bob cancelled", "carol 2", "carol 1");
    }

    @Test
    void timeLimitEndsEachAttempt() {
        scene.work(bob, LONG);
        assertFails("time-limit", scene.submit(JOB.timeLimit(MINUTE).attempts(2)));
        assertThat(scene.runs).containsExactly("bob 1", "bob time-limit", "bob 2", "bob time-limit");
    }

    @Test
    void cancelReachesTheHandler() {
        JobHandle job = scene.submit(JOB);
        scene.work(bob, LONG);

        assertThat(job.cancel()).isTrue();
        assertFails("cancelled", job);
        assertThat(scene.runs).containsExactly("bob 1", "bob cancelled");
    }

    @Test
    void keyOfARunningJobMakesANewJobRightAfterItsCancel() {
        JobRequest keyed = JOB.key("report");
        bob.network.latency = Duration.ofMillis(125);
        JobHandle first = scene.submit(keyed.text("first"));
        scene.work(bob, MINUTE);

        assertThat(first.cancel()).isTrue();
        JobHandle second = scene.submit(keyed.text("second"));
        assertThat(second.isDuplicate()).isFalse();
        time.pass(MOMENT);

        assertThat(second.cancel()).isTrue();
        List<JobHandle> third = scene.jobs(alice).submitAll(List.of(keyed.text("third")));
        assertThat(third.get(0).await(LONG).text()).isEqualTo("third");
        assertThat(scene.runs).containsExactly("bob 1", "bob cancelled", "bob 1", "bob cancelled", "bob 1");
    }

    @Test
    void keyOfACancelledJobThatDoesNotStopIsRefused() {
        JobRequest keyed = JOB.key("report").lease(MINUTE.multipliedBy(2));
        JobHandle job = scene.submit(keyed);
        scene.work(bob, LONG);
        bob.kill();

        assertThat(job.cancel()).isTrue();
        for (int repeat = 0; repeat < 30; repeat++) { // if each waited, they would outlast the lease
            assertThatThrownBy(() -> scene.submit(keyed))
                    .hasMessageContaining(job.id())
                    .isInstanceOfSatisfying(
                            ProblemException.class, e -> assertThat(e.code()).isEqualTo("key-in-use"));
        }
        assertFails("cancelled", job);
        assertThat(scene.submit(keyed).isDuplicate()).isFalse();
    }

    @Test
    void cancelEndsTheJobOfADeadWorker() {
        JobHandle job = scene.submit(JOB);
        scene.work(bob, LONG);
        bob.kill();

        assertThat(job.cancel()).isTrue();
        assertFails("cancelled", job);
    }

    @Test
    void backoffDoublesUnlessTheHandlerNamesADelay() {
        List<Double> seconds = new ArrayList<>();
        scene.work(bob, job -> {
            seconds.add(time.nanos() / 1e9);
            throw job.attempt() == 3
                    ? JobFailureException.retryAfter(MOMENT, "later", "")
                    : new CallException("flaky", "");
        });
        JobHandle job = scene.submit(JOB.backoff(Duration.ofSeconds(20)).attempts(4));
        assertFails("flaky", job);

        assertThat(seconds.get(1) - seconds.get(0)).isBetween(15.0, 25.1);
        assertThat(seconds.get(2) - seconds.get(1)).isBetween(30.0, 50.1);
        assertThat(seconds.get(3) - seconds.get(2)).isBetween(3.0, 3.1);
        assertThat(job.details().errors())
                .extracting(JobDetails.AttemptError::code)
                .containsExactly("flaky", "flaky", "later", "flaky");
    }

    @Test
    void stepOutlastsItsWorkerAndTheLog() {
        Function<SimulatedPeer, JobHandler> handler = peer -> job -> {
            job.reply(job.step("name", () -> peer.name));
            job.sleep("nap", LONG);
        };
        JobHandle job = scene.submit(JOB.attempts(1));
        scene.work(bob, handler.apply(bob));
        bob.kill();
        scene.trim();
        scene.work(carol, handler.apply(carol));

        assertThat(job.await(LONG).text()).isEqualTo("bob");
    }

    @Test
    void missedTicksMakeOneJob() {
        scene.jobs(alice).schedule("clock", "* * * * *", ZoneId.of("UTC"), JOB);
        time.pass(LONG);
        scene.work(bob, Duration.ZERO);
        scene.work(carol, Duration.ZERO);
        assertThat(scene.runs).hasSize(1);
        time.pass(LONG);
        assertThat(scene.runs).hasSize(11);
    }

    @Test
    void rateLimitOfAWorkerWithAWrongClockDoesNotStopOthers() {
        ServiceOffer offer = ServiceOffer.named("work").rateLimit(1, MOMENT);
        bob.process().setClockError(Duration.ofDays(1));
        world.node.clockError = Duration.ofDays(1);
        scene.jobs(bob).work(offer, job -> {});
        scene.submit(JOB).await(MOMENT);
        bob.kill();
        scene.jobs(carol).work(offer, job -> {});

        assertThat(scene.submit(JOB).await(MINUTE).worker()).isEqualTo(carol.endpoint());
    }

    @Test
    void restoreKeepsTheJobsOfItsBackupAndEndsTheWaitsForOthers() {
        JobHandle saved = scene.submit(JOB.text("saved"));
        scene.trim();
        scene.storage.copy();
        JobHandle lost = scene.submit(JOB);
        world.node.bus().restart();
        scene.storage.restore();
        scene.work(bob, MOMENT);

        assertThat(saved.await(MINUTE).text()).isEqualTo("saved");
        assertFails("expired", lost);
    }
}
