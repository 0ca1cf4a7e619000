package io.unibus.client.run;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.PARKED;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.unibus.client.BusRoom;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.BulkSubmitException;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.client.job.RoomValues;
import io.unibus.client.job.SharedValue;
import io.unibus.client.job.SignalOutcome;
import io.unibus.client.job.SignalWait;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.chain.MemberRights;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests children, signals and values in simulated time. */
final class FlowPromisesTest {
    private static final JobRequest CHILD = JobRequest.to("child");

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;
    private final List<String> worked = new ArrayList<>();

    @AfterEach
    void close() {
        scene.close();
    }

    private void upgradeAndWork(JobHandler parent) {
        world.alice.in(scene.room).upgrade();
        scene.jobs(world.carol).work("child", job -> {
            worked.add(job.text().strip());
            if (job.text().equals("bad") && job.attempt() == 1) {
                throw JobFailureException.permanent("no-page", "the page is gone");
            }
            job.reply(job.text().strip());
        });
        scene.work(world.bob, parent);
    }

    private static void joinAll(IncomingJob job, List<JobRequest> children) {
        job.reply(job.join(job.spawnAll("part", children)).stream()
                .map(JobResult::text)
                .collect(Collectors.joining(",")));
    }

    private JobHandle seenBy(SimulatedPeer peer, String id) {
        return scene.jobs(peer).find(id).orElseThrow();
    }

    private static void assertRefused(String code, Runnable request) {
        assertThat(assertThrows(ProblemException.class, request::run).code()).isEqualTo(code);
    }

    @Test
    void queueThatIsNotUpgradedNamesTheCommand() {
        scene.work(world.bob, job -> job.spawn("one", CHILD));
        JobHandle job = scene.submit(JOB);

        assertFails("queue-not-upgraded", job);
        assertThat(job.details().errors()).singleElement().asString().contains("unibus room upgrade");
        assertRefused("queue-not-upgraded", () -> job.signal("go", ""));
        assertRefused("queue-not-upgraded", () -> scene.jobs(world.bob).values().get("name"));
    }

    @Test
    void resultOfAChildOutlastsASleepAndATrim() {
        upgradeAndWork(job -> {
            ChildJob child = job.spawn("one", CHILD.text("kept"));
            job.sleep("nap", Duration.ofMinutes(45));
            job.reply(job.join(List.of(child)).get(0).text());
        });
        JobHandle job = scene.submit(JOB);
        world.time.pass(MOMENT);
        scene.trim();
        world.bob.stop();
        scene.work(
                scene.started(world.invite(scene.room, "dave")),
                later -> later.reply(
                        later.join(List.of(later.spawn("one", CHILD))).get(0).text()));

        assertThat(job.await(Duration.ofHours(1)).text()).isEqualTo("kept");
        assertThat(worked).containsExactly("kept");
    }

    @Test
    void retryRepeatsOnlyTheFailedGrandchild() {
        upgradeAndWork(job -> joinAll(
                job,
                job.text().isEmpty()
                        ? List.of(JOB.text("inner"), CHILD.text("a"))
                        : List.of(CHILD.text("b"), CHILD.text("bad"))));
        JobHandle job = scene.submit(JOB);
        assertFails("no-page", job);
        assertThat(job.details().errors().get(0).text()).contains("part[0]", "part[1]", "the page is gone");
        assertRefused(
                "job-is-child",
                seenBy(world.alice, job.details().children().get(0).id())::retry);

        job.retry();

        assertThat(job.await(LONG).text()).isEqualTo("b,bad,a");
        assertThat(worked).containsExactlyInAnyOrder("a", "b", "bad", "bad");
    }

    @ParameterizedTest
    @CsvSource({"60000, 1", "60000, 20", "200000, 4"})
    void queueThatIsFullOfParentsDrains(int bytes, int children) {
        List<JobHandle> jobs = assertThrows(
                        BulkSubmitException.class,
                        () -> scene.jobs(world.alice)
                                .submitAll(Collections.nCopies(
                                        20, JOB.text(" ".repeat(bytes)).attempts(1))))
                .accepted();

        upgradeAndWork(job -> joinAll(job, Collections.nCopies(children, CHILD.text(" ".repeat(bytes / children)))));

        jobs.forEach(job -> assertThat(job.await(LONG).attempt()).isOne());
        assertThat(worked).hasSize(jobs.size() * children);
    }

    @Test
    void childThatCanNeverRunFailsItsParent() {
        scene.storage.files.maxBytes = 0; // or the large child would become a file
        Map<String, List<JobRequest>> plans = Map.of(
                "many",
                Collections.nCopies(100_001, CHILD),
                "deep",
                List.of(JOB.text("deep")),
                "key",
                List.of(CHILD.key("k")),
                "group",
                List.of(JOB.group("g")),
                "large",
                List.of(CHILD.text("x".repeat(600_000))));
        upgradeAndWork(
                job -> joinAll(job, Objects.requireNonNull(plans.get(job.text().strip()))));

        assertFails("too-many-children", scene.submit(JOB.text("many")));
        assertFails("too-many-children", scene.submit(JOB.text("deep")));
        assertFails("invalid-child", scene.submit(JOB.text("key")));
        assertFails("invalid-child", scene.submit(JOB.text("group").group("g")));
        assertFails("queue-full", scene.submit(JOB.text("large" + " ".repeat(600_000))));
    }

    @Test
    void stepOfAChildGetsTheLastSpaceOrFails() {
        upgradeAndWork(job -> {
            String size = job.text().strip();
            if (job.text().equals(size)) {
                job.step("large", () -> "x".repeat(Integer.parseInt(size)));
                job.reply("stored");
            } else {
                joinAll(job, List.of(JOB.text(job.step("small", () -> size))));
            }
        });

        assertThat(scene.submit(JOB.text("120000" + " ".repeat(700_000)))
                        .await(MOMENT)
                        .text())
                .isEqualTo("stored");
        assertFails("queue-full", scene.submit(JOB.text("400000" + " ".repeat(700_000))));
    }

    @Test
    void familyThatWaitsForAPersonLeavesTheLastSpaceToOthers() {
        upgradeAndWork(job -> {
            switch (job.text()) {
                case "ask" -> job.waitForSignal("go");
                case "older" -> joinAll(job, List.of(JOB.text("ask")));
                default -> joinAll(job, List.of(CHILD.text("done" + " ".repeat(200_000))));
            }
        });
        scene.submit(JOB.text("older"));
        world.time.pass(MOMENT);

        assertThat(scene.submit(JOB.text(" ".repeat(700_000))).await(MOMENT).text())
                .isEqualTo("done");
    }

    @Test
    void parentThatLacksSpaceGoesOnWithinFiveSecondsOfAResize() {
        JobRequest reminder = JobRequest.to("nobody").delay(Duration.ofDays(1));
        upgradeAndWork(job -> joinAll(
                job, List.of(CHILD.text("later").delay(Duration.ofDays(1)), CHILD.text("now" + " ".repeat(400_000)))));
        scene.jobs(world.alice).submitAll(Collections.nCopies(300, reminder));
        JobHandle parent = scene.submit(JOB.text(" ".repeat(700_000)));
        world.time.pass(QueueScene.LONG);
        assertThat(parent.details().waitsFor()).contains(JobDetails.WaitReason.SPACE);

        world.alice.in(scene.room).resize(limits -> new HistoryPolicy(limits.maxAge(), 16 << 20));
        world.time.pass(Duration.ofSeconds(5));

        assertThat(worked).containsExactly("now");
    }

    @Test
    void childrenThatAreDelayedForLongHoldOnlyTheirOwnSpace() {
        JobRequest due = CHILD.text(" ".repeat(1_000));
        upgradeAndWork(job -> joinAll(
                job,
                IntStream.range(0, 60)
                        .mapToObj(number -> number % 3 == 0 ? CHILD.delay(Duration.ofDays(1)) : due)
                        .toList()));
        scene.submit(JOB);
        world.time.pass(QueueScene.PARKED);

        assertThat(worked).hasSize(40);
        assertThat(scene.jobs(world.alice).stats().fullness() * (768 << 10)).isLessThan(40 * 1_000);
    }

    @Test
    void retryGetsTheResultThatCameAfterTheTimeOut() {
        upgradeAndWork(job -> {
            ChildJob child = job.spawn("slow", CHILD.text("late").delay(MOMENT.multipliedBy(2)));
            ChildOutcome outcome =
                    job.joinOutcomes(List.of(child), Optional.of(MOMENT)).get(0);
            job.join(List.of(child));
            job.reply(outcome.orThrow().text());
        });
        JobHandle job = scene.submit(JOB);
        assertFails("deadline", job);

        job.retry();

        assertThat(job.await(MOMENT).text()).isEqualTo("late");
    }

    @Test
    void resultThatNeverFitsFailsItsChild() {
        scene.storage.files.maxBytes = 0;
        upgradeAndWork(job -> {
            if (job.text().isEmpty()) {
                job.reply("x".repeat(80_000)); // small, since the worker sends it 30 times
            } else {
                job.step("fill", () -> "x".repeat(275_000));
                joinAll(job, List.of(JOB.attempts(1)));
            }
        });
        JobHandle parent = scene.submit(JOB.text("x".repeat(700_000)));

        assertFails("queue-full", parent);
        assertThatThrownBy(() -> parent.await(MOMENT)).hasMessageContaining("no space for the result of this child");
        assertThat(scene.room.history().last())
                .as("frames, of which a refused result takes one a second")
                .isLessThan(100);
    }

    @Test
    void childHearsTheSubmitterOfTheTopmostJobAndNoOtherGuest() {
        upgradeAndWork(job -> {
            if (job.text().isEmpty()) {
                joinAll(job, List.of(JOB.text("inner")));
            } else {
                job.reply(job.waitForSignal("go").text());
            }
        });
        SimulatedPeer dave = scene.started(world.invite(scene.room, "dave"));
        world.alice.in(scene.room).allow(dave.endpoint(), MemberRights.parse("read,call"));
        world.alice.in(scene.room).allow(world.carol.endpoint(), MemberRights.parse("read,call,serve:child"));
        JobHandle top = scene.jobs(world.carol).submit(JOB);
        world.time.pass(MOMENT);
        JobHandle child = seenBy(dave, top.details().children().get(0).id());

        assertRefused("signal-ignored", () -> child.signal("go", "dave"));
        assertThat(child.signal("other", "dave")).isEqualTo(SignalOutcome.PENDING);
        assertThat(child.signal("other", "dave")).isEqualTo(SignalOutcome.REPEATED);
        assertRefused("signal-repeated", () -> child.signal("other", "again"));
        world.time.pass(PARKED);
        assertThat(child.details().awaitedSignal()).contains("go");
        assertThat(child.details().due()).isEmpty();
        seenBy(world.carol, child.id()).signal("go", "carol");

        assertThat(top.await(MOMENT).text()).isEqualTo("carol");
        assertRefused("job-ended", () -> top.signal("go", ""));
    }

    @Test
    void cancelledJobTakesNoSignalWhileItsHandlerStops() {
        upgradeAndWork(job -> job.waitForSignal("paid"));
        JobHandle job = scene.submit(JOB);
        world.time.pass(Duration.ofSeconds(1));
        world.bob.kill();

        assertThat(seenBy(world.alice, job.id()).cancel()).isTrue();

        assertRefused("job-ended", () -> job.signal("paid", ""));
        assertRefused("job-ended", () -> job.signal("paid", ""));
        assertThat(job.details().phase()).isEqualTo(JobPhase.RUNNING);
    }

    @Test
    void nameServesAfterATimeOutButNotAfterItsSignal() {
        upgradeAndWork(job -> {
            while (job.waitForSignal(SignalWait.named("go").timeout(MOMENT)).isEmpty()) {
                job.progress("reminded");
            }
            job.waitForSignal("go");
        });
        JobHandle job = scene.submit(JOB);
        world.time.pass(MOMENT.multipliedBy(3));

        job.signal("go", "");

        assertFails("signal-name-reused", job);
        assertThat(job.details().progress()).contains("reminded");
    }

    @Test
    void waitingJobsWriteNoFrameForAnHour() {
        world.alice.in(scene.room).upgrade();
        List<JobHandle> jobs = scene.jobs(world.alice).submitAll(Collections.nCopies(500, JOB));
        scene.jobs(world.bob)
                .work(
                        ServiceOffer.named("work").concurrency(64),
                        job -> job.reply(job.waitForSignal("go").text()));
        world.time.pass(LONG);
        long frames = scene.room.history().last();

        world.time.pass(Duration.ofHours(1));

        assertThat(scene.room.history().last()).isEqualTo(frames);
        assertThat(scene.jobs(world.alice).stats().services().get(0).delayed()).isEqualTo(500);
        jobs.get(7).signal("go", "now");
        assertThat(jobs.get(7).await(MOMENT).text()).isEqualTo("now");
    }

    @Test
    void unheardSignalsLeaveSpaceForTheApprovalAndForNewJobs() {
        SignalWait ofAlice = SignalWait.named("go").allow(List.of(world.alice.endpoint()));
        upgradeAndWork(job -> job.reply(job.waitForSignal(ofAlice).orElseThrow().text()));
        JobHandle job = scene.submit(JOB);
        JobHandle seen = seenBy(world.carol, job.id());

        assertRefused(
                "queue-full", () -> IntStream.range(0, 20).forEach(i -> seen.signal("n" + i, "x".repeat(60_000))));

        assertThat(seen.signal("n0", "x".repeat(60_000))).isEqualTo(SignalOutcome.REPEATED);
        assertRefused(
                "signal-ignored",
                () -> seen.signal("go", "x".repeat(60_000))); // it has the space of what the job waits for
        assertThat(seenBy(world.bob, job.id()).signal("early", "")).isEqualTo(SignalOutcome.PENDING);
        JobHandle idle = seenBy(world.carol, scene.submit(JOB).id());
        world.time.pass(Duration.ofSeconds(1));
        assertThat(idle.details().phase()).isEqualTo(JobPhase.RUNNING);
        assertThat(idle.signal("go", "x".repeat(2_000)))
                .as("what a job waits for that has not parked yet")
                .isEqualTo(SignalOutcome.PENDING);
        job.signal("go", "yes");
        assertThat(job.await(MOMENT).text()).isEqualTo("yes");
    }

    @Test
    void earlyApprovalFitsInAQueueThatIsMoreThanHalfFull() {
        world.alice.in(scene.room).upgrade();
        JobHandle seen = seenBy(world.carol, scene.submit(JOB).id());
        IntStream.range(0, 10).forEach(i -> seen.signal("n" + i, "x".repeat(60_000)));

        assertThat(seen.signal("approve", "yes")).isEqualTo(SignalOutcome.PENDING);
    }

    @Test
    void refusalNamesTheJobWhoseSignalsFillTheQueue() {
        world.alice.in(scene.room).upgrade();
        JobHandle job = scene.jobs(world.carol).submit(JOB);
        assertRefused("queue-full", () -> IntStream.range(0, 20).forEach(i -> job.signal("n" + i, "x".repeat(60_000))));

        assertThatThrownBy(() -> scene.submit(JOB)).hasMessageContainingAll(job.id(), "unibus job cancel");
        seenBy(world.alice, job.id()).cancel();
        scene.submit(JOB);
    }

    @Test
    void growingValuesLeaveSpaceForReplacements() {
        world.alice.in(scene.room).upgrade();
        RoomValues values = scene.jobs(world.bob).values();
        IntStream.range(0, 20).forEach(i -> values.put("v" + i, "9"));

        assertRefused("queue-full", () -> IntStream.range(0, 20).forEach(i -> values.put("v" + i, "x".repeat(60_000))));

        values.put("v0", "x".repeat(59_000));
        values.put("v19", "10");
        assertRefused("value-changed", () -> values.put("v19", "x".repeat(60_000), RoomValues.ABSENT));
        assertThatThrownBy(() -> scene.submit(JOB)).hasMessageContaining("unibus value delete");
    }

    @Test
    void ownerWritesABatchAfterAChangeOfRights() {
        long before = scene.room.history().last();

        world.alice.in(scene.room).allow(world.bob.endpoint(), MemberRights.READ);

        assertThat(scene.room.history().last()).isEqualTo(before + 1);
    }

    @Test
    void formerWorkerCannotCancelItsChild() {
        world.alice.in(scene.room).upgrade();
        ServiceHandle worker = scene.jobs(world.bob).work("work", job -> joinAll(job, List.of(CHILD)));
        JobHandle job = scene.submit(JOB);
        world.time.pass(MOMENT);
        worker.close();
        world.alice.in(scene.room).allow(world.bob.endpoint(), MemberRights.parse("read,call"));
        world.time.pass(MOMENT);
        String child = job.details().children().get(0).id();

        assertRefused("right-missing", seenBy(world.bob, child)::cancel);
        assertThat(seenBy(world.alice, child).cancel()).isTrue();
    }

    @Test
    void versionOfADeletedValueNeverMatchesAgain() {
        world.alice.in(scene.room).upgrade();
        RoomValues values = scene.jobs(world.bob).values();
        long first = values.put("a/1", "x", RoomValues.ABSENT);
        values.put("b", "y");

        assertThat(values.delete("a/1")).isTrue();
        assertThat(values.delete("a/1")).isFalse();
        assertThat(values.put("a/1", "x")).isGreaterThan(first);
        assertRefused("value-changed", () -> values.put("a/1", "z", first));
        assertRefused("value-changed", () -> values.put("a/1", "z", RoomValues.ABSENT));
        assertRefused("value-changed", () -> values.delete("a/1", OptionalLong.of(first)));
        assertThat(values.list("a/")).extracting(RoomValues.ValueInfo::name).containsExactly("a/1");
    }

    @Test
    void rightsThatTheQueueHasNotAppliedAreNoSuccess() {
        BusRoom room = world.alice.in(scene.room);
        world.alice.network.reachesBus = false;
        world.cut(world.alice);

        assertThatThrownBy(() -> room.allow(world.bob.endpoint(), MemberRights.READ))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("the rights are signed");
    }

    @Test
    void valuesGoOnWithoutAWorkerWhenTheyHaveFilledTheQueue() {
        world.alice.in(scene.room).upgrade();
        RoomValues values = scene.jobs(world.bob).values();
        String text = "x".repeat(60_000);
        assertRefused("queue-full", () -> IntStream.range(0, 20).forEach(i -> values.put("v" + i, text)));

        IntStream.range(0, 150).forEach(i -> values.put("v1", text));

        assertThat(scene.room.history().first())
                .as("the beginning of the trimmed log")
                .isGreaterThan(20);
        assertThat(scene.jobs(scene.started(world.invite(scene.room, "dave")))
                        .values()
                        .get("v0")
                        .map(SharedValue::text))
                .contains(text);
    }
}
