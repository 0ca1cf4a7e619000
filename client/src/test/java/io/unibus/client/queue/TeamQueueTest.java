package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.PARKED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedProcess;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.inspect.JobChange;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.internal.inspect.StartObstacle;
import io.unibus.client.job.IfBusy;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.protocol.MalformedException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests in simulated time what the second rules give to submitters and managers. Only Alice is an owner. */
final class TeamQueueTest {
    private static final JobRequest EDIT = JOB.group("doc").debounce(Duration.ofSeconds(5));

    private final QueueScene scene = new QueueScene();
    private final SimulatedWorld world = scene.world;
    private final List<String> worked = new ArrayList<>();

    @BeforeEach
    void upgrade() {
        world.alice.in(scene.room).upgrade();
        world.time.pass(MOMENT);
    }

    @AfterEach
    void close() {
        scene.close();
    }

    private void echo() {
        scene.work(world.bob, job -> {
            worked.add(job.text());
            job.reply(job.text());
        });
    }

    private JobHandle seenByCarol(JobHandle job) {
        return scene.jobs(world.carol).find(job.id()).orElseThrow();
    }

    @Test
    void boundOfADebounceFollowsTheLastOneUnlessItIsChosen() {
        Duration hour = Duration.ofHours(1);

        assertThat(EDIT.debounce(hour).maxDelay()).contains(hour.multipliedBy(10));
        assertThat(EDIT.maxDelay(hour).debounce(hour).maxDelay()).contains(hour);
    }

    private Optional<StartObstacle> obstacleOf(JobHandle job) {
        world.time.pass(MOMENT);
        return QueueAdmin.of(scene.jobs(world.alice)).obstacleOf(job.id());
    }

    @Test
    void eachEditOfABurstGetsTheResultOfTheLast() {
        echo();
        JobHandle first = scene.submit(EDIT.text("0"));
        CompletableFuture<JobResult> early = first.result();
        for (int edit = 1; edit <= 20; edit++) {
            world.time.pass(Duration.ofSeconds(1));
            scene.jobs(world.carol).submit(EDIT.text(String.valueOf(edit)));
        }

        assertThatThrownBy(() -> first.await(Duration.ofSeconds(1))).hasMessageContaining("has no result yet");
        assertThat(first.await(LONG).text()).isEqualTo("20");
        assertThat(early.join().text()).isEqualTo("20");
        assertThat(worked).containsExactly("20");
        assertThat(first.details().replacedBy()).isPresent();
    }

    @Test
    void endlessEditsRunWithinTheBound() {
        echo();
        for (int edit = 0; edit < 120; edit++) {
            scene.submit(EDIT.text(String.valueOf(edit)));
            world.time.pass(Duration.ofSeconds(1));
        }
        assertThat(worked).hasSize(2);
        assertThat(Integer.parseInt(worked.get(0))).isBetween(45, 50);

        world.time.pass(PARKED);
        assertThat(worked).hasSize(3).endsWith("119");
    }

    @Test
    void debounceNeedsAGroupAndTakesNoKey() {
        assertThatThrownBy(() -> scene.jobs(world.alice).submitAll(List.of(JOB, JOB.debounce(MOMENT))))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining("group");
        assertThatThrownBy(() -> scene.submit(EDIT.key("doc"))).hasMessageContaining("give only the group");
        assertThat(scene.jobs(world.alice).list()).isEmpty();
    }

    @Test
    void newIdentityFindsTheJobOfAKey() {
        echo();
        JobRequest order = JOB.key("order-4711").tenant("acme").tag("order", "4711");
        scene.submit(order.text("first")).await(LONG);
        JobHandle again = scene.jobs(world.carol).submit(order.text("second"));

        assertThat(again.isDuplicate()).isTrue();
        assertThat(again.await(LONG).text()).isEqualTo("first");
        assertThat(again.details().tags()).isEqualTo(Map.of("order", "4711"));
        assertThat(again.request().orElseThrow().tenant()).contains("acme");
    }

    @Test
    void colleagueCancelsAndReplacesAScheduleOfTheOwner() {
        JobHandle job = scene.submit(JOB);
        scene.jobs(world.alice).schedule("nightly", "30 2 * * *", ZoneOffset.UTC, JOB);

        assertThat(seenByCarol(job).cancel()).isTrue();
        world.time.pass(MOMENT);
        assertThat(job.details().cancelledBy()).contains(world.carol.endpoint());
        assertThat(scene.jobs(world.carol)
                        .schedule("nightly", "30 3 * * *", ZoneOffset.UTC, JOB)
                        .cron())
                .isEqualTo("30 3 * * *");
    }

    @Test
    void scheduleSkipsTicksWhileItsJobRuns() {
        scene.work(world.bob, Duration.ofSeconds(150));
        scene.jobs(world.alice).schedule("sync", "* * * * *", ZoneOffset.UTC, JOB.ifBusy(IfBusy.SKIP));
        world.time.pass(Duration.ofSeconds(145));

        assertThat(scene.jobs(world.alice).list()).hasSize(1);
    }

    @Test
    void pausedServiceSaysSoAndGoesOnWhenResumed() {
        echo();
        assertThat(scene.jobs(world.carol).pause("work")).isTrue();
        JobHandle job = scene.submit(JOB.text("held"));

        assertThat(obstacleOf(job).map(StartObstacle::kind)).contains(StartObstacle.Kind.PAUSED);
        assertThat(scene.jobs(world.alice)
                        .stats()
                        .services()
                        .get(0)
                        .pause()
                        .orElseThrow()
                        .member())
                .isEqualTo(world.carol.endpoint());
        assertThat(scene.jobs(world.bob).resume("work")).isTrue();
        assertThat(job.await(MOMENT).text()).isEqualTo("held");
    }

    @Test
    void limitOfATenantIsNamedAsTheReasonOfAWait() {
        SimulatedProcess process = world.bob.process();
        scene.jobs(world.bob)
                .work(ServiceOffer.named("work").tenantConcurrency(1), job -> process.await(() -> false, LONG));
        scene.submit(JOB.tenant("acme"));

        assertThat(obstacleOf(scene.submit(JOB.tenant("acme"))).map(StartObstacle::text))
                .contains("tenant acme has reached the limit of 1 running at once");
    }

    @Test
    void runNowStartsDelaysAndBackoffsButWakesNoSleeper() {
        scene.work(world.bob, job -> {
            if (job.text().equals("sleeps")) {
                job.sleep("nap", LONG);
            } else if (job.text().equals("fails") && job.attempt() == 1) {
                throw new IllegalStateException();
            }
        });
        JobHandle sleeping = scene.submit(JOB.text("sleeps"));
        JobHandle failing = scene.submit(JOB.text("fails").backoff(LONG));
        JobHandle delayed = scene.submit(JOB.delay(LONG));
        world.time.pass(PARKED);
        world.bob.faults.clear();

        assertThat(seenByCarol(sleeping).runNow()).isFalse();
        assertThat(seenByCarol(delayed).runNow()).isTrue();
        assertThat(QueueAdmin.of(scene.jobs(world.carol))
                        .select(JobChange.RUN_NOW, JobChange.RUN_NOW.phases(), Optional.empty())
                        .apply(count -> {}))
                .isOne();
        world.time.pass(MOMENT);
        assertThat(List.of(sleeping, failing, delayed))
                .map(job -> job.details().phase())
                .containsExactly(JobPhase.DELAYED, JobPhase.DONE, JobPhase.DONE);
    }
}
