package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Alice uses the queue rarely, while Bob keeps it busy. */
final class IdleQueueTest {
    private static final int JOB_BYTES = 50_000;
    private static final JobRequest OTHER = JobRequest.to("other");

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;
    private final SimulatedPeer alice = world.alice;
    private final JobQueue bobs = scene.jobs(world.bob);

    @BeforeEach
    void useOnce() {
        scene.work(world.bob, job -> job.reply("done"));
        scene.submit(JOB).await(LONG);
    }

    @AfterEach
    void close() {
        scene.close();
    }

    @Test
    void idleClientSkipsTheJobsOfOthersAndSubmitsAgain() {
        assertThat(followsBusyQueue()).isFalse();
        assertThat(followsBusyQueue()).isFalse();
        AtomicLong read = new AtomicLong();
        world.node.onPage = read::addAndGet;

        assertThat(scene.submit(JOB).await(MOMENT).text()).isEqualTo("done");

        assertThat(read.get()).isLessThan(15 * JOB_BYTES);
        assertThat(follows()).isTrue();
    }

    @Test
    void quietQueueIsFollowed() {
        world.time.pass(Duration.ofMinutes(3));
        bobs.submit(JOB).await(LONG);

        assertThat(follows()).isTrue();
    }

    @Test
    void queueIsFollowedUntilTheOwnJobsHaveEnded() {
        JobHandle open = scene.submit(OTHER);
        assertThat(followsBusyQueue()).isTrue();
        bobs.work("other", job -> job.reply("late"));
        world.time.pass(MOMENT);

        assertThat(followsBusyQueue()).isFalse();
        assertThat(open.await(MOMENT).text()).isEqualTo("late");
    }

    @Test
    void failedJobIsRetriedAfterAPause() {
        AtomicLong runs = new AtomicLong();
        bobs.work("other", job -> {
            if (runs.incrementAndGet() == 1) {
                throw JobFailureException.permanent("bad", "input");
            }
        });
        JobHandle job = scene.submit(OTHER);
        QueueScene.assertFails("bad", job);
        assertThat(followsBusyQueue()).isFalse();
        assertThat(job.info().state()).isEqualTo(JobInfo.State.FAILED);
        assertThat(followsBusyQueue()).isFalse();

        assertThat(job.retry()).isTrue();
        assertThat(job.await(MOMENT).text()).isEmpty();
    }

    @Test
    void messageEndsThePauseAlsoOnANewLinkWithANewKey() {
        assertThat(followsBusyQueue()).isFalse();
        world.cut(alice);
        alice.rekey(scene.room);
        world.time.pass(MOMENT);

        var receipt = alice.publish(scene.room, "hello");
        world.time.pass(MOMENT);

        assertThat(receipt).isCompleted();
    }

    @Test
    void workerEndsThePauseForGood() {
        assertThat(followsBusyQueue()).isFalse();
        scene.jobs(alice).work("other", job -> job.reply("awake"));

        assertThat(bobs.submit(OTHER).await(MOMENT).text()).isEqualTo("awake");
        assertThat(followsBusyQueue()).isTrue();
    }

    @Test
    void readerOfMessagesPreventsAPause() {
        alice.in(scene.room).subscribe(message -> {});

        assertThat(followsBusyQueue()).isTrue();
    }

    private boolean followsBusyQueue() {
        for (int i = 0; i < 25; i++) {
            bobs.submit(JOB.text("x".repeat(JOB_BYTES))).await(LONG);
            world.time.pass(MOMENT);
        }
        return follows();
    }

    private boolean follows() {
        return world.node.bus().isSubscribed(alice.endpoint(), scene.room);
    }
}
