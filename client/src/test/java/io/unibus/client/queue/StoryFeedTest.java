package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.internal.inspect.StoryFeed;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.MalformedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the feed of ended jobs in simulated time. Alice submits, Bob works, and Carol reads. */
final class StoryFeedTest {
    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;

    /** A feed, and what it has passed on: the keys of jobs, and the reasons of gaps. */
    private final class Follower implements StoryFeed.Listener {
        final StoryFeed feed;
        final List<String> seen = new ArrayList<>();
        final List<String> cursors = new ArrayList<>();
        final List<JobStory> stories = new ArrayList<>();

        Follower(Optional<String> cursor) {
            feed = QueueAdmin.of(scene.jobs(world.carol))
                    .stories()
                    .feed(Set.of(JobPhase.values()), Optional.empty(), cursor);
        }

        List<String> read() {
            for (int pages = 0; feed.read(this) != StoryFeed.Progress.AT_END; pages++) {
                assertThat(pages).isLessThan(100);
            }
            return seen;
        }

        @Override
        public void ended(JobStory story, String cursor) {
            seen.add(story.job().info().key().orElse(""));
            cursors.add(cursor);
            stories.add(story);
        }

        @Override
        public void skipped(StoryFeed.Gap gap, String cursor) {
            seen.add(gap.reason().name());
            cursors.add(cursor);
        }
    }

    @AfterEach
    void close() {
        scene.close();
    }

    private Follower caughtUp() {
        Follower follower = new Follower(Optional.empty());
        follower.read();
        return follower;
    }

    private List<String> after(String cursor) {
        return new Follower(Optional.of(cursor)).read();
    }

    private void finish(String... keys) {
        scene.jobs(world.alice)
                .submitAll(Stream.of(keys).map(JOB::key).toList())
                .forEach(job -> job.await(LONG));
    }

    @Test
    void goesOnDirectlyAfterEachJob() {
        scene.work(world.bob, Duration.ZERO);
        finish("a", "b", "c", "d");
        world.rekey(scene.room);
        finish("e");

        Follower all = caughtUp();

        assertThat(all.seen).containsExactlyInAnyOrder("a", "b", "c", "d", "e");
        for (int i = 0; i < 5; i++) {
            assertThat(after(all.cursors.get(i))).isEqualTo(all.seen.subList(i + 1, 5));
        }
        assertThatThrownBy(() -> after("other" + all.feed.cursor())).isInstanceOf(MalformedException.class);
    }

    @Test
    void trimIsAGapOnlyForAFeedThatHasNotReadSoFar() {
        scene.work(world.bob, Duration.ZERO);
        Follower behind = caughtUp();
        String early = behind.feed.cursor();
        finish("lost");
        scene.trim();
        String late = caughtUp().feed.cursor();
        finish("kept");

        assertThat(behind.read()).isEqualTo(after(early)).containsExactly("TRIMMED", "kept");
        assertThat(after(late))
                .isEqualTo(after(behind.cursors.get(0)))
                .isEqualTo(caughtUp().seen)
                .containsExactly("kept");
    }

    /** Starts a worker of an upgraded queue that fails the jobs with the text "bad". */
    private void startWithArchive() {
        world.alice.in(scene.room).upgrade();
        scene.work(world.bob, run -> {
            if (run.text().equals("bad")) {
                throw JobFailureException.permanent("down", "try later");
            }
        });
    }

    private JobHandle fail() {
        JobHandle job = scene.submit(JOB.key("bad").text("bad"));
        QueueScene.assertFails("down", job);
        return job;
    }

    @Test
    void archiveGivesWhatTheTrimmedLogGaveAndGoesOnAfterEachCursor() {
        startWithArchive();
        scene.jobs(world.bob).work("parent", run -> {
            run.joinOutcomes(List.of(run.spawn("child", JobRequest.to("child"))), Optional.empty());
            run.sleep("long", Duration.ofMinutes(6));
        });
        scene.jobs(world.bob).work("child", run -> {
            throw JobFailureException.permanent("declined", "The card has expired.");
        });
        Follower live = caughtUp();
        Follower behind = caughtUp();
        JobHandle parent = scene.submit(JobRequest.to("parent").key("parent"));
        world.time.pass(MOMENT);
        finish("a", "b", "c");
        fail();
        scene.submit(JobRequest.to("other").key("cancelled")).cancel();
        live.read();
        scene.trim();
        finish("d");
        parent.await(LONG);
        live.read();
        scene.trim();
        finish("in the log");

        assertThat(live.read()).hasSize(9).doesNotContain("TRIMMED");
        assertThat(behind.read()).isEqualTo(live.seen).isEqualTo(caughtUp().seen);
        assertThat(behind.stories).allMatch(story -> story.missing() == 0);
        for (int i = 0; i < 9; i++) {
            assertThat(after(live.cursors.get(i)))
                    .isEqualTo(after(behind.cursors.get(i)))
                    .isEqualTo(live.seen.subList(i + 1, 9));
        }
    }

    @Test
    void jobsThatTheQueueHasDroppedUnreadAreAGap() {
        startWithArchive();
        String first = caughtUp().feed.cursor();
        finish("expired");
        String second = caughtUp().feed.cursor();
        world.time.pass(QueueScene.MAX_AGE.multipliedBy(3).dividedBy(2));
        finish("kept");
        scene.trim();
        assertThat(after(first)).containsExactly("TRIMMED", "kept");
        assertThat(after(second)).isEqualTo(caughtUp().seen).containsExactly("kept");

        String third = caughtUp().feed.cursor();
        fail().forget();
        scene.trim();
        assertThat(after(third)).containsExactly("TRIMMED");
    }

    @Test
    void expiredJobIsAGapAlthoughItsFileStays() {
        startWithArchive();
        String cursor = caughtUp().feed.cursor();
        finish("expired");
        world.time.pass(Duration.ofMinutes(4));
        finish("kept");
        world.time.pass(QueueScene.MAX_AGE.minusMinutes(3));
        scene.trim();

        assertThat(after(cursor)).containsExactly("TRIMMED", "kept");
        assertThat(caughtUp().seen).containsExactly("kept");
    }

    @Test
    void jobsThatFoundNoSpaceAreAGap() {
        startWithArchive();
        Follower behind = caughtUp();
        scene.storage.files.maxBytes = 0;
        finish("lost");
        scene.trim();
        finish("kept");

        assertThat(behind.read()).containsExactly("TRIMMED", "kept");
    }

    @Test
    void deletedFileOfTheArchiveIsAGap() {
        startWithArchive();
        Follower behind = caughtUp();
        finish("lost");
        fail();
        scene.trim();
        scene.storage.files.retain(List.of());

        assertThat(behind.read()).containsExactly("DAMAGED", "bad");
    }

    @Test
    void cursorOfTheFirstRulesGoesOnInTheArchive() {
        scene.work(world.bob, Duration.ZERO);
        finish("read");
        String cursor = caughtUp().feed.cursor();
        finish("before");
        world.alice.in(scene.room).upgrade();
        finish("after");
        scene.trim();

        assertThat(after(cursor)).containsExactly("before", "after");
    }

    @Test
    void restoreIsReportedAlthoughTheNewLogIsTrimmedBeyondTheCursor() {
        startWithArchive();
        finish("saved");
        scene.storage.copy();
        finish("undone");
        finish("undone too");
        String cursor = caughtUp().feed.cursor();
        world.node.bus().restart();
        scene.storage.restore();
        world.time.pass(Duration.ofMinutes(2));
        List.of("x", "y", "z").forEach(this::finish);
        scene.trim();

        assertThat(after(cursor)).containsExactly("RESTORED", "saved", "x", "y", "z");
    }

    @Test
    void retriedJobEndsTwice() {
        scene.work(world.bob, run -> {
            if (run.attempt() == 1) {
                throw JobFailureException.permanent("down", "try later");
            }
        });
        JobHandle job = scene.submit(JOB);
        QueueScene.assertFails("down", job);
        job.retry();
        job.await(LONG);

        assertThat(caughtUp().stories)
                .map(story -> story.job().phase())
                .containsExactly(JobPhase.FAILED, JobPhase.DONE);
    }

    @Test
    void longJobKeepsTheRecordsThatTheNodeDropsAtItsEnd() {
        world.alice.in(scene.room).upgrade();
        scene.work(world.bob, run -> {
            run.step("early", () -> "x");
            run.sleep("long", LONG);
        });
        JobHandle job = scene.submit(JOB);
        world.time.pass(MOMENT);
        scene.trim();
        Follower follower = caughtUp();
        job.await(LONG);
        world.time.pass(QueueScene.MAX_AGE.dividedBy(3));
        scene.storage.shown = frame -> Optional.empty();

        follower.read();

        assertThat(follower.stories).map(JobStory::missing).containsExactly(0L);
        assertThat(follower.stories.get(0).archivedBy()).isPresent();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void restoreIsReportedWhetherTheNewLogIsShorterOrLonger(int newJobs) {
        scene.work(world.bob, Duration.ZERO);
        finish("saved");
        scene.storage.copy();
        finish("undone");
        Follower running = caughtUp();
        String cursor = running.feed.cursor();
        running.seen.clear();
        world.node.bus().restart();
        scene.storage.restore();
        List<String> expected = new ArrayList<>(List.of("RESTORED", "saved"));
        for (int i = 0; i < newJobs; i++) {
            finish("new" + i);
            expected.add("new" + i);
        }

        assertThat(running.read()).isEqualTo(after(cursor)).isEqualTo(expected);
    }
}
