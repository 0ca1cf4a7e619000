package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.MOMENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.QueueScene;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobRequest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests in simulated time how a job runs again whose key has outlived its result. */
final class RerunTest {
    private static final JobRequest KEYED = JOB.key("😀".repeat(128));
    private static final JobRequest AGAIN = KEYED.rerunExpired(true);

    private final QueueScene scene = new QueueScene();
    private int runs;

    @AfterEach
    void close() {
        scene.close();
    }

    private void dropResults() {
        scene.trim();
        scene.world.alice.stop();
        scene.started(scene.world.alice);
    }

    @Test
    void jobRunsOnceMoreForEachLostResult() {
        scene.work(scene.world.bob, job -> job.reply("run " + ++runs));
        assertThat(scene.submit(AGAIN).await(MOMENT).text()).isEqualTo("run 1");

        for (String next : List.of("run 2", "run 3")) {
            assertThat(scene.submit(AGAIN).isDuplicate()).isTrue();
            dropResults();
            assertThatThrownBy(() -> scene.submit(KEYED).await(MOMENT)).hasMessageContaining("rerunExpired");

            // Both choose their key before either is stored, as two processes may.
            List<JobHandle> both = scene.jobs(scene.world.alice).submitAll(List.of(AGAIN, AGAIN));

            assertThat(both).map(JobHandle::isDuplicate).containsExactly(false, true);
            assertThat(both).map(job -> job.await(MOMENT).text()).containsOnly(next);
        }
    }

    @Test
    void failedJobDoesNotRunAgain() {
        scene.work(scene.world.bob, job -> {
            runs++;
            throw JobFailureException.permanent("no such order");
        });
        QueueScene.assertFails("failed", scene.submit(AGAIN));
        dropResults();

        QueueScene.assertFails("failed", scene.submit(AGAIN));
        assertThat(runs).isOne();
    }
}
