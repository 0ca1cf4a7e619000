package io.unibus.client;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.internal.inspect.StoryFeed;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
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
