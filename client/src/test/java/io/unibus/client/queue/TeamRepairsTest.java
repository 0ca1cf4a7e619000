package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.PARKED;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.inspect.JobChange;
import io.unibus.client.internal.inspect.JobSelection;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.StepOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the order of undos in a family, and the acceptance of new paths, in simulated time. */
final class TeamRepairsTest {
    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;
    private final List<String> effects = new ArrayList<>();

    @BeforeEach
    void upgrade() {
        world.alice.in(scene.room).upgrade();
    }

    @AfterEach
    void close() {
        scene.close();
    }

    private void takeTime(Duration length) {
        world.bob.process().await(() -> false, length);
    }

    /** Only the first and the last of four levels have undos. The second one fails if it gets a signal. */
    @ParameterizedTest
    @ValueSource(strings = {"cancelled", "broken"})
    void undosRunFromTheDeepestJobUpThroughJobsThatHaveNone(String code) {
        scene.jobs(world.bob).work(ServiceOffer.named("work").concurrency(4), job -> {
            int level = Integer.parseInt(job.text());
            if (level % 3 == 0) {
                StepOption undo = StepOption.undo(() -> {
                    takeTime(MOMENT.multipliedBy(level));
                    effects.add("undo " + level);
                });
                job.step("reserve", undo, () -> "");
            }
            if (level == 3) {
                job.waitForSignal("never");
            }
            ChildJob child = job.spawn("next", JOB.text(String.valueOf(level + 1)));
            if (level == 1) {
                job.waitForSignal("fail");
                throw JobFailureException.permanent("broken", "it was told to fail");
            }
            job.join(List.of(child));
        });
        JobHandle root = scene.submit(JOB.text("0"));
        world.time.pass(PARKED.plus(PARKED));

        if (code.equals("cancelled")) {
            root.cancel();
        } else {
            scene.jobs(world.alice)
                    .find(root.details().children().get(0).id())
                    .orElseThrow()
                    .signal("fail", "");
        }

        assertFails(code, root);
        assertThat(effects).containsExactly("undo 3", "undo 0");
    }

    private void passUntil(BooleanSupplier condition) {
        for (int second = 0; !condition.getAsBoolean(); second++) {
            assertThat(second).isLessThan(60);
            world.time.pass(Duration.ofSeconds(1));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void bulkChangeReachesAStuckJobThatAWorkerTriesAgain(int retries) {
        scene.work(world.bob, job -> {
            takeTime(MOMENT);
            String name = job.attempt() == 1 ? "old" : "new";
            job.step(name, () -> String.valueOf(effects.add(name)));
            if (job.attempt() == 1) {
                throw JobFailureException.retryAfter(MOMENT, "again", "the handler changes before the next attempt");
            }
        });
        JobHandle job = scene.submit(JOB);
        for (int retry = 0; retry < retries; retry++) {
            passUntil(() -> job.details().stuck().isPresent());
            passUntil(() -> job.details().phase() == JobPhase.RUNNING);
        }

        JobSelection stuck = QueueAdmin.of(scene.jobs(world.alice))
                .select(JobChange.ACCEPT_NEW_PATH, JobChange.ACCEPT_NEW_PATH.phases(), Optional.of("work"));

        assertThat(stuck.apply(changed -> {})).isEqualTo(1);
        job.await(PARKED);
        assertThat(effects).containsExactly("old", "new");
    }
}
