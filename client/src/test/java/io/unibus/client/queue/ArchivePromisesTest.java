package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MAX_AGE;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.CallException;
import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedFiles;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.internal.inspect.JobScope;
import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQuery;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.client.job.JobSearch;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests in simulated time that ended jobs outlast the log. Alice submits, Bob works, and new members look. */
final class ArchivePromisesTest {
    private final QueueScene scene = new QueueScene(8 << 20);
    private final SimulatedWorld world = scene.world;
    private final SimulatedFiles files = scene.storage.files;
    private int newcomers;

    @AfterEach
    void close() {
        scene.close();
    }

    private void start() {
        world.alice.in(scene.room).upgrade();
        scene.work(world.bob, Duration.ZERO);
    }

    private JobQueue newcomer() {
        return scene.jobs(scene.started(world.invite(scene.room, "new" + ++newcomers)));
    }

    private String finish(JobRequest request) {
        JobHandle job = scene.submit(request);
        job.await(LONG);
        return job.id();
    }

    /** Has a job of half a MiB done, whose content and result fill an eighth of the log and so make a cut. */
    private String finishLarge() {
        byte[] bytes = new byte[530_000];
        world.time.random().nextBytes(bytes);
        String id = finish(JOB.content(JobContent.of(MessageType.BYTES, bytes)));
        world.time.pass(MOMENT);
        return id;
    }

    private static List<String> idsOf(JobSearch search) {
        List<String> ids = new ArrayList<>();
        search.forEach(job -> ids.add(job.info().id()));
        return ids;
    }

    private static JobStory storyOf(JobQueue queue, String id) {
        return QueueAdmin.of(queue).stories().of(queue.find(id).orElseThrow(), 100);
    }

    @Test
    void jobKeepsItsContentStepsAndResultUntilTheAge() {
        world.alice.rooms().upgrade(scene.room.id()); // without a write, after which Alice could archive first
        scene.work(world.bob, run -> {
            run.step("small", () -> "receipt-17");
            run.step("large", () -> "x".repeat(5_000));
            run.reply("shipped");
        });
        JobRequest order = JOB.text("4711").key("order").tenant("acme").tag("order", "4711");
        String id = finish(order);
        scene.trim();

        JobQueue later = newcomer();
        JobHandle job = later.find(id.substring(0, 6)).orElseThrow();
        assertThat(job.await(LONG).text()).isEqualTo("shipped");
        assertThat(job.request().orElseThrow().content().bytes()).asString().isEqualTo("4711");
        assertThat(job.stepValue("large").orElseThrow().size()).isEqualTo(5_000);
        assertThat(job.details().tenant()).contains("acme");
        assertThat(storyOf(later, id).missing()).isZero();
        assertThat(storyOf(later, id).archivedBy().orElseThrow().member()).isEqualTo(world.bob.endpoint());
        assertThat(newcomer().submit(order.rerunExpired(true)).id()).isEqualTo(id);
        assertThat(QueueAdmin.of(later).stories().endedSince()).isEmpty();

        world.time.pass(MAX_AGE.multipliedBy(3).dividedBy(2));
        assertThat(later.find(id)).isEmpty();
        assertThat(later.stats().retention().archiveFullness()).isZero();
        assertThat(later.stats().retention().warnings()).isEmpty();
    }

    @Test
    void errorOfAFailedChildOutlastsItsParent() {
        world.alice.in(scene.room).upgrade();
        scene.jobs(world.bob).work("child", run -> {
            throw JobFailureException.permanent("declined", "The card has expired.");
        });
        scene.work(world.bob, run -> {
            run.joinOutcomes(List.of(run.spawn("pay", JobRequest.to("child"))), Optional.empty());
        });
        finish(JOB);
        scene.trim();

        JobQueue later = newcomer();
        JobDetails child = later.search(JobQuery.all().error("CARD")).next();
        assertThat(child.errors()).map(JobDetails.AttemptError::text).containsExactly("The card has expired.");
        assertFails("declined", later.find(child.info().id()).orElseThrow());
    }

    @Test
    void searchWithoutChildrenFindsTheirParentsInLogAndArchive() {
        world.alice.in(scene.room).upgrade();
        scene.jobs(world.bob).work("child", run -> {});
        scene.work(
                world.bob,
                run -> run.join(List.of(run.spawn("pay", JobRequest.to("child").tag("n", "1")))));
        String archived = finish(JOB.tenant("acme").key("first"));
        scene.trim();
        String recent = finish(JOB);
        JobScope roots = new JobScope(
                JobQuery.all(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), false);

        for (JobQueue reader : List.of(scene.jobs(world.alice), newcomer())) {
            assertThat(idsOf(QueueAdmin.of(reader).stories().search(roots))).containsExactly(recent, archived);
            assertThat(idsOf(reader.search(JobQuery.all()))).hasSize(4).doesNotHaveDuplicates();
        }
    }

    @Test
    void replacedJobGivesTheResultOfItsArchivedSuccessor() {
        start();
        JobRequest edit = JOB.group("doc").debounce(Duration.ofSeconds(5));
        String first = scene.submit(edit.text("first")).id();
        finish(edit.text("last"));
        scene.trim();

        assertThat(newcomer().find(first).orElseThrow().await(LONG).text()).isEqualTo("last");
    }

    @Test
    void searchMergesLedgerLogAndArchiveNewestFirst() {
        start();
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            ids.add(0, finish(JOB.key("k" + i).tenant("t" + i % 2).tag("n", "" + i)));
            world.time.pass(MOMENT);
            if (i < 2) {
                scene.trim();
            }
        }
        ids.add(0, scene.submit(JobRequest.to("other").tenant("t0")).id());
        JobQueue later = newcomer();
        JobQuery all = JobQuery.all();

        assertThat(idsOf(later.search(all))).isEqualTo(ids);
        assertThat(idsOf(later.search(all.key("k0")))).containsExactly(ids.get(4));
        assertThat(idsOf(later.search(all.tag("n", "1")))).containsExactly(ids.get(3));
        assertThat(idsOf(later.search(all.tenant("t0")))).containsExactly(ids.get(0), ids.get(2), ids.get(4));
        assertThat(idsOf(later.search(all.service("other")))).containsExactly(ids.get(0));
        assertThat(idsOf(later.search(all.phases(Set.of(JobPhase.DONE))))).isEqualTo(ids.subList(1, 5));
        Instant end = later.find(ids.get(3)).orElseThrow().details().ended().orElseThrow();
        assertThat(idsOf(later.search(all.since(end)))).isEqualTo(ids.subList(0, 4));
        assertThat(idsOf(later.search(all.until(end)))).containsExactly(ids.get(4));
        JobSearch paged = later.search(all);
        for (int i = 1; i <= 5; i++) {
            paged.next();
            assertThat(idsOf(scene.jobs(world.alice).search(all.after(paged.cursor()))))
                    .isEqualTo(ids.subList(i, 5));
        }
        assertThat(paged.hasNext()).isFalse();
        assertThat(paged.loss()).isEmpty();
        assertThatThrownBy(() -> later.search(all.after("7"))).isInstanceOf(MalformedException.class);
    }

    @Test
    void upgradeSavesWhatTheLogHasAndSaysWhatItHadDropped() {
        scene.work(world.bob, Duration.ZERO);
        finish(JOB);
        scene.trim();
        String kept = finish(JOB.text("kept"));
        JobSearch before = newcomer().search(JobQuery.all());
        assertThat(idsOf(before)).containsExactly(kept);
        assertThat(before.loss().orElseThrow()).contains("room upgrade");

        world.alice.in(scene.room).upgrade();
        scene.trim();

        JobQueue later = newcomer();
        JobSearch after = later.search(JobQuery.all());
        assertThat(idsOf(after)).containsExactly(kept);
        assertThat(after.loss().orElseThrow()).contains("may be missing");
        assertThat(later.find(kept).orElseThrow().await(LONG).text()).isEqualTo("kept");
        JobSearch recent = later.search(JobQuery.all().since(world.time.instant()));
        assertThat(idsOf(recent)).isEmpty();
        assertThat(recent.loss()).isEmpty();
    }

    @Test
    void oldQueueReplaysEachPartOnceForAnyOrderOfLookups() {
        scene.work(world.bob, Duration.ZERO);
        List<JobRequest> keyed =
                IntStream.range(0, 6).mapToObj(i -> JOB.key("k" + i)).toList();
        for (JobRequest request : keyed) {
            finish(request);
            if (request.equals(keyed.get(2)) || request.equals(keyed.get(5))) {
                finishLarge();
            }
        }
        JobQueue later = scene.jobs(scene.started(world.addTwin(scene.room, world.alice)));
        later.submitAll(List.of(keyed.get(0), keyed.get(3)));
        AtomicLong bytes = new AtomicLong();
        world.node.onPage = bytes::addAndGet;

        assertThat(later.submitAll(List.of(keyed.get(1), keyed.get(4), keyed.get(2), keyed.get(5))))
                .allMatch(job -> job.isDuplicate() && job.info().attempts() == 1);
        assertThat(bytes).hasValueLessThan(10_000);
    }

    @Test
    void rivalsArchiveEachJobOnceAndMergeSmallFiles() {
        start();
        scene.work(world.carol, Duration.ZERO);
        world.peers.forEach(peer -> peer.network.longestDelay = Duration.ofMillis(400));
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            ids.add(0, finish(JOB));
            JobRequest filler = JobRequest.to("other").text("x".repeat(530_000));
            scene.jobs(world.alice).submitAll(List.of(filler, filler)).forEach(JobHandle::cancel);
            world.time.pass(Duration.ofSeconds(5));
        }
        scene.trim();
        world.time.pass(MOMENT);
        scene.trim(); // this checkpoint lists the last segment
        scene.storage.freeFiles();

        JobQueue later = newcomer();
        assertThat(idsOf(later.search(JobQuery.all().service("work")))).isEqualTo(ids);
        assertThat(idsOf(later.search(JobQuery.all().service("other")))).hasSize(18);
        assertThat(files.count()).isLessThan(9);
    }

    @Test
    void noCheckpointPassesAnOutageOfTheFiles() {
        start();
        files.isUnavailable = true;
        String id = finishLarge();
        world.time.pass(Duration.ofMinutes(1));
        assertThat(scene.storage.checkpoints()).isEmpty();

        files.isUnavailable = false;
        scene.trim();
        assertThat(newcomer().find(id).orElseThrow().await(LONG).content().size())
                .isEqualTo(530_000);
    }

    @Test
    void fullLogGetsItsCheckpointAlthoughItTakesNoRecord() {
        start();
        files.isUnavailable = true;
        List<String> ids = Stream.generate(this::finishLarge).limit(7).toList();
        CompletableFuture<JobResult> blocked =
                scene.submit(JOB.text("x".repeat(890_000))).result();
        scene.jobs(world.bob).work("small", run -> {});
        world.time.pass(Duration.ofSeconds(30));
        assertThat(blocked).isNotDone();

        files.isUnavailable = false;
        assertThat(world.time.passUntil(blocked::isDone, LONG)).isTrue();
        scene.trim();

        JobSearch search = newcomer().search(JobQuery.all());
        assertThat(idsOf(search)).containsAll(ids);
        assertThat(search.loss()).isEmpty();
    }

    @Test
    void lackOfSpaceIsToldAtOnceAndBecomesAGapOnlyAfterATrim() {
        start();
        files.maxBytes = 0;
        String lost = finish(JOB);
        scene.trim();
        String saved = finishLarge();
        assertThat(scene.jobs(world.alice).stats().retention().warnings())
                .anyMatch(warning -> warning.contains("--file-max-bytes"));
        assertThat(scene.jobs(world.alice).stats().retention().archiveFullness())
                .as("what the alert reads")
                .isOne();

        world.peers.forEach(SimulatedPeer::kill); // they still have the lost job in memory
        files.maxBytes = Long.MAX_VALUE;
        scene.work(scene.started(world.invite(scene.room, "dave")), Duration.ZERO);
        scene.trim();

        JobQueue later = newcomer();
        assertThat(later.find(lost)).isEmpty();
        assertThat(later.find(saved)).isPresent();
        assertThat(later.stats().retention().warnings())
                .singleElement()
                .asString()
                .contains("may be missing");
        assertThat(QueueAdmin.of(later).stories().endedSince())
                .isPresent()
                .isEqualTo(later.stats().retention().jobsLostUntil());
    }

    @Test
    void jobThatIsSavedAfterTheTrimOfItsRecordsIsToldAsALoss() {
        start();
        files.maxBytes = 0;
        String late = finishLarge();
        scene.trim();

        world.bob.kill(); // only a worker keeps the records, but Alice still has the job
        files.maxBytes = Long.MAX_VALUE;
        scene.work(world.alice, Duration.ZERO);
        world.time.pass(Duration.ofSeconds(20)); // her rest after the refusal
        finishLarge();
        scene.trim();

        JobQueue later = newcomer();
        JobHandle found = later.find(late).orElseThrow();
        QueueScene.assertFails(CallException.EXPIRED, found);
        assertThat(later.stats().retention().valuesLostUntil())
                .isPresent()
                .isEqualTo(found.details().ended());
    }

    @Test
    void archiveGivesWayToTheResultOfAnOpenJob() {
        start();
        String old = finishLarge();
        scene.trim();
        files.maxBytes = files.bytes() + (1 << 20);
        scene.jobs(world.bob).work("render", run -> run.reply(MessageType.BYTES, new byte[1 << 20]));
        CompletableFuture<JobResult> result =
                scene.submit(JobRequest.to("render")).result();
        world.time.pass(MOMENT);
        assertThat(result).isNotDone();

        scene.trim();
        scene.storage.freeFiles();

        assertThat(world.time.passUntil(result::isDone, LONG)).isTrue();
        assertThat(result.join().content().size()).isEqualTo(1 << 20);
        JobQueue later = newcomer();
        assertThat(later.stats().retention().valuesLostUntil()).isPresent();
        assertThat(storyOf(later, old).missing()).isEqualTo(2);
    }

    @Test
    void archiveGivesWayToTheContentOfAChild() {
        start();
        finishLarge();
        scene.trim();
        files.maxBytes = (files.bytes() + (1 << 20)) / 3 * 4;
        scene.jobs(world.bob).work("small", run -> {});
        JobRequest child = JobRequest.to("small").content(JobContent.of(MessageType.BYTES, new byte[1 << 20]));
        scene.jobs(world.bob).work("parent", run -> run.spawn("child", child));
        JobHandle parent = scene.submit(JobRequest.to("parent"));
        world.time.pass(MOMENT);
        scene.trim();
        scene.storage.freeFiles();

        parent.await(LONG);
        assertThat(parent.details().errors()).isEmpty();
    }

    @Test
    void resultsThatAreFilesStayAndOtherFilesAreShownAsMissing() {
        world.alice.in(scene.room).upgrade();
        JobContent large = JobContent.of(MessageType.BYTES, new byte[1 << 20]);
        scene.jobs(world.bob).work("child", run -> run.replyWith(large));
        scene.work(world.bob, run -> {
            run.joinOutcomes(List.of(run.spawn("render", JobRequest.to("child"))), Optional.empty());
            run.step("draft", () -> "x".repeat(1 << 20));
            run.replyWith(large);
        });
        String id = finish(JOB.content(large));
        scene.trim();
        world.time.pass(MOMENT);
        scene.trim(); // this checkpoint lists the last segment
        scene.storage.freeFiles();

        JobQueue later = newcomer();
        JobHandle job = later.find(id).orElseThrow();
        String child = job.details().children().get(0).id();
        assertThat(job.await(LONG).bytes()).hasSize(1 << 20);
        assertThat(later.find(child).orElseThrow().await(LONG).bytes()).hasSize(1 << 20);
        assertThat(job.request()).isEmpty();
        assertThat(job.stepValue("draft")).isEmpty();
        assertThat(storyOf(later, id).events())
                .filteredOn(event -> event.source().isMissing())
                .map(event -> event.getClass().getSimpleName())
                .containsExactly("Submitted", "Step");
    }

    @Test
    void statsWarnAtAHalfIfTheArchiveFillsFasterThanItExpires() {
        start();
        JobQueue queue = scene.jobs(world.alice);
        while (queue.stats().retention().archiveFullness() < 0.5) {
            assertThat(queue.stats().retention().warnings()).isEmpty();
            finishLarge();
        }
        assertThat(queue.stats().retention().warnings()).anyMatch(warning -> warning.contains("room resize"));

        world.time.pass(MAX_AGE.multipliedBy(3).dividedBy(4));
        assertThat(queue.stats().retention().archiveFullness()).isGreaterThanOrEqualTo(0.5);
        assertThat(queue.stats().retention().warnings()).isEmpty();
    }

    @Test
    void lostFrameBecomesAGapAndBlocksNoCheckpoint() {
        start();
        String first = finish(JOB);
        scene.trim();
        files.maxBytes = 0;
        String second = finish(JOB);
        finish(JOB);
        long damaged = scene.room.history().last();
        finishLarge();
        String last = finish(JOB);
        world.peers.forEach(SimulatedPeer::kill);
        scene.room.history().damaged().add(damaged);
        scene.storage.shown = frame -> Optional.of(frame).filter(any -> frame.position() != damaged);
        files.maxBytes = Long.MAX_VALUE;

        scene.work(scene.started(world.invite(scene.room, "dave")), Duration.ZERO);
        scene.trim();

        JobSearch search = newcomer().search(JobQuery.all());
        assertThat(idsOf(search)).containsExactly(last, second, first);
        assertThat(search.loss()).isPresent();
    }

    @Test
    void restoreTakesTheArchiveBackWithTheLog() {
        start();
        String saved = finish(JOB);
        scene.trim();
        world.time.pass(MOMENT);
        scene.storage.copy();
        finishLarge();
        world.node.bus().restart();
        scene.storage.restore();

        String next = finish(JOB);
        scene.trim();

        JobSearch search = newcomer().search(JobQuery.all());
        assertThat(idsOf(search)).containsExactly(next, saved);
        assertThat(search.loss()).isEmpty();
    }

    @Test
    void searchSaysThatAFileOfTheArchiveIsGone() {
        start();
        String id = finish(JOB);
        scene.trim();
        files.retain(List.of());

        JobQueue later = newcomer();
        JobSearch search = later.search(JobQuery.all());
        assertThat(idsOf(search)).isEmpty();
        assertThat(search.loss().orElseThrow()).contains("damaged or was deleted");
        assertThat(later.find(id)).isEmpty();
    }
}
