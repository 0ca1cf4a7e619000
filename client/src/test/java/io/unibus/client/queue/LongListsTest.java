package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.PARKED;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.BulkSubmitException;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.chain.MemberRights;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests lists of jobs and of children that need many frames and many notes, in simulated time. */
final class LongListsTest {
    private static final JobRequest NOBODY = JobRequest.to("nobody");
    private static final Duration DAY = Duration.ofDays(1);

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;
    private final JobQueue jobs = scene.jobs(world.alice);
    private final List<String> effects = new ArrayList<>();

    @BeforeEach
    void upgrade() {
        world.alice.in(scene.room).upgrade();
    }

    @AfterEach
    void close() {
        scene.close();
    }

    private void resize(long mebibytes) {
        world.alice.in(scene.room).resize(limits -> new HistoryPolicy(limits.maxAge(), mebibytes << 20));
        world.time.pass(MOMENT);
    }

    private static List<JobRequest> list(int count, IntFunction<JobRequest> request) {
        return IntStream.range(0, count).mapToObj(request).toList();
    }

    private long framesOf(Runnable writes) {
        long before = scene.room.history().last();
        writes.run();
        return scene.room.history().last() - before;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "one", "pairs"})
    void mixedDelaysNeedFewFramesAndKeepTheOrderOfHandles(String groups) {
        resize(8);
        List<JobRequest> mixed = list(600, i -> {
            JobRequest job = NOBODY.key("k" + i).delay(i % 2 == 0 ? Duration.ZERO : DAY);
            return groups.isEmpty() ? job : job.group(groups.equals("one") ? "g" : "g" + i / 2);
        });
        long plain = framesOf(() -> jobs.submitAll(list(600, i -> NOBODY.key("p" + i))));
        List<JobHandle> handles = new ArrayList<>();

        assertThat(framesOf(() -> handles.addAll(jobs.submitAll(mixed)))).isLessThanOrEqualTo(3 * plain);
        assertThat(handles)
                .extracting(job -> job.info().key())
                .isEqualTo(mixed.stream().map(JobRequest::key).toList());
    }

    @Test
    void jobOvertakesNoDelayedOneWithItsGroupOrKey() {
        List<JobHandle> handles = jobs.submitAll(List.of(
                JOB.text("first").group("g").delay(Duration.ofHours(2)),
                JOB.text("keyed").key("k").delay(DAY),
                JOB.text("second").group("g"),
                JOB.text("repeated").key("k"),
                JOB.text("free")));
        scene.work(world.bob, job -> effects.add(job.text()));

        assertThat(effects).containsExactly("free");
        assertThat(handles).extracting(JobHandle::isDuplicate).containsExactly(false, false, false, true, false);
        handles.get(2).await(Duration.ofHours(3));
        assertThat(effects).containsExactly("free", "first", "second");
    }

    @Test
    void mixedListThatFillsTheQueueHasStoredJustItsFirstJobs() {
        List<JobRequest> mixed =
                list(1_000, i -> NOBODY.text("x".repeat(1_000)).delay(i % 3 == 0 ? DAY : Duration.ZERO));

        BulkSubmitException full = assertThrows(BulkSubmitException.class, () -> jobs.submitAll(mixed));

        assertThat(full.reason()).hasMessageContaining("no space");
        assertThat(jobs.list()).hasSameSizeAs(full.accepted());
    }

    @Test
    void childrenWithMixedDelaysNeedFewFrames() {
        resize(8);
        scene.work(
                world.bob,
                job -> job.join(job.spawnAll("part", list(400, i -> NOBODY.delay(DAY.multipliedBy(i % 2))))));

        assertThat(framesOf(() -> {
                    JobHandle job = scene.submit(JOB);
                    world.time.pass(PARKED);
                    assertThat(job.details().childCounts().open()).isEqualTo(400);
                }))
                .isLessThan(12);
    }

    @Test
    void listThatCanNeverFitHasNoChildAndNamesASizeThatDoes() {
        scene.work(world.bob, job -> job.join(job.spawnAll("part", Collections.nCopies(4_000, NOBODY))));
        JobHandle job = scene.submit(JOB);
        assertFails("too-many-children", job);
        assertThat(job.details().childCounts().total()).isZero();
        Matcher size = Pattern.compile("--history-bytes (\\d+)M")
                .matcher(job.details().errors().get(0).text());
        assertThat(size.find()).isTrue();

        resize(Long.parseLong(size.group(1)));
        job.retry();
        world.time.pass(PARKED.plus(PARKED));

        assertThat(job.details().childCounts()).isEqualTo(new JobDetails.ChildCounts(4_000, 0, 0));
        assertThat(job.details().children()).hasSize(1_000);
        assertThat(job.details().waitsFor()).contains(JobDetails.WaitReason.CHILDREN);
    }

    /** These are an eighth of the default size and of the most children. */
    @ParameterizedTest
    @ValueSource(ints = {1, 16})
    void mostChildrenFitIntoAQueueOfTheDefaultSize(int concurrency) {
        resize(8);
        scene.jobs(world.carol).work(ServiceOffer.named("row").concurrency(concurrency), job -> job.reply("ok"));
        scene.work(
                world.bob,
                job -> job.reply(String.valueOf(job.join(job.spawnAll(
                                "row", list(12_500, i -> JobRequest.to("row").text("row " + i))))
                        .size())));

        assertThat(scene.submit(JOB).await(Duration.ofHours(1)).text()).isEqualTo("12500");
    }

    @Test
    void listOfAGuestStopsAtItsShareOfTheKeys() {
        resize(8);
        world.alice.in(scene.room).allow(world.carol.endpoint(), MemberRights.parse("read,call"));
        world.time.pass(MOMENT);
        List<JobRequest> requests = list(7_690, i -> i == 7_685 ? NOBODY : NOBODY.key("k" + i));

        BulkSubmitException full = assertThrows(
                BulkSubmitException.class, () -> scene.jobs(world.carol).submitAll(requests));

        assertThat(full.reason()).hasMessageContaining("ask for manage:nobody");
        assertThat(full.accepted()).hasSize(7_680);
        assertThat(jobs.stats().services().get(0).waiting()).isEqualTo(7_680);
        assertThat(jobs.stats().retention().keyFullness()).isEqualTo(1);
        assertThat(jobs.submit(NOBODY.key("order")).isDuplicate()).isFalse();
    }

    /** No replay polls that join, and one note cannot have all its names. */
    @Test
    void largeJoinInsideAStoredStepLeavesNoChildToAwait() {
        resize(64);
        scene.work(world.bob, job -> {
            job.step("all", () -> {
                List<ChildJob> all = job.spawnAll("part", Collections.nCopies(17_000, NOBODY));
                return String.valueOf(job.joinOutcomes(all, Optional.of(MOMENT)).size());
            });
            job.sleep("nap", PARKED);
            job.reply("done");
        });

        assertThat(scene.submit(JOB).await(LONG).text()).isEqualTo("done");
    }
}
