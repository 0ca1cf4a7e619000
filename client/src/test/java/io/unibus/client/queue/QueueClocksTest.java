package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.MOMENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedTime;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a queue under clocks that jump, and with workers that see only a part of a lease. Alice submits. */
final class QueueClocksTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration YEAR = Duration.ofDays(365);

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

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void scheduleAndDelayIgnoreAJump(int years) {
        schedule();
        scene.submit(JOB.delay(Duration.ofDays(30)));
        scene.work(bob, Duration.ZERO);
        bob.process().setClockError(YEAR.multipliedBy(years));
        assertTicks();
        bob.process().setClockError(Duration.ZERO);
        assertTicks();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void delayRetryAndSleepKeepTheirLengths(int years) {
        scene.work(bob, job -> {
            if (job.attempt() == 1) {
                throw JobFailureException.retryAfter(MINUTE, "busy", "later");
            }
            job.sleep("nap", MINUTE);
        });
        alice.process().setClockError(YEAR.multipliedBy(years));
        bob.process().setClockError(YEAR.multipliedBy(years));
        long begun = time.nanos();
        scene.submit(JOB.delay(MINUTE)).await(QueueScene.LONG);

        assertThat(Duration.ofNanos(time.nanos() - begun).toSeconds()).isBetween(179L, 185L);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void failedJobOutlastsAJumpAlsoIfTheNodeSharesIt(int yearsOfNode) {
        scene.work(bob, job -> {
            throw JobFailureException.permanent("bad", "input");
        });
        JobHandle job = scene.submit(JOB);
        QueueScene.assertFails("bad", job);
        jumpForAMinute(YEAR.multipliedBy(yearsOfNode));

        assertThat(job.retry()).isTrue();
    }

    @Test
    void storingAScheduleAgainMendsATickFromTheFuture() {
        schedule();
        scene.work(bob, Duration.ZERO);
        jumpForAMinute(YEAR);
        assertThat(scene.jobs(alice).schedules().get(0).next())
                .isAfter(time.instant().plus(YEAR.dividedBy(2)));
        schedule();
        assertTicks();
    }

    @Test
    void wrongClockOfTheNodeChangesNothing() {
        schedule();
        scene.work(bob, Duration.ZERO);
        world.node.clockError = YEAR;
        assertTicks();
    }

    @Test
    void clientThatNoNodeHasAgreedWithNeitherSubmitsNorTakes() {
        JobHandle job = scene.submit(JOB);
        bob.stop();
        world.node.clockError = YEAR.negated();
        scene.work(scene.started(bob), Duration.ZERO);
        assertThatThrownBy(() -> scene.jobs(bob).submit(JOB)).hasMessageContaining("clocks");
        assertThat(scene.runs).isEmpty();
        bob.process().setClockError(YEAR.negated());

        assertThat(job.await(MINUTE).worker()).isEqualTo(bob.endpoint());
    }

    @Test
    void hostThatHasSleptGoesByTheNewTime() {
        scene.submit(JOB.delay(MINUTE.multipliedBy(9)));
        scene.work(bob, Duration.ZERO);
        bob.process().sleep(QueueScene.LONG);
        scene.jobs(bob).submit(JOB.delay(MINUTE));
        time.pass(MINUTE.minus(MOMENT));
        assertThat(scene.runs).hasSize(1);
        time.pass(MOMENT.multipliedBy(2));
        assertThat(scene.runs).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sleepAndRetryRightAfterTheHostHasSleptKeepTheirLengths(boolean sleeps) {
        List<Long> begins = new ArrayList<>();
        scene.work(bob, job -> {
            begins.add(time.nanos());
            if (begins.size() == 1) {
                bob.process().await(() -> false, MOMENT.multipliedBy(2));
            }
            if (sleeps) {
                job.sleep("nap", MINUTE);
            } else if (begins.size() == 1) {
                throw JobFailureException.retryAfter(MINUTE, "busy", "later");
            }
        });
        JobHandle job = scene.submit(JOB.lease(QueueScene.LONG));
        time.pass(MOMENT);
        bob.process().sleep(MINUTE.multipliedBy(2));
        long woken = time.nanos();
        job.await(QueueScene.LONG);

        assertThat(Duration.ofNanos(begins.get(1) - woken).toSeconds()).isBetween(60L, 70L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shortLivedWorkersEvictOnlyADeadOne(boolean isDead) {
        JobHandle job = scene.submit(JOB.lease(MINUTE.multipliedBy(2)));
        scene.work(bob, QueueScene.LONG);
        if (isDead) {
            bob.kill();
        }
        for (int run = 0; run < 3; run++) {
            carol.stop();
            time.pass(MINUTE);
            scene.work(scene.started(carol), Duration.ZERO);
            time.pass(MOMENT);
        }

        assertThat(job.info().state()).isEqualTo(isDead ? JobInfo.State.DONE : JobInfo.State.RUNNING);
    }

    private void schedule() {
        scene.jobs(alice).schedule("clock", "* * * * *", ZoneId.of("UTC"), JOB);
    }

    private void assertTicks() {
        scene.runs.clear();
        time.pass(MINUTE.multipliedBy(3));
        assertThat(scene.runs).hasSize(3);
    }

    private void jumpForAMinute(Duration errorOfNode) {
        bob.process().setClockError(YEAR);
        world.node.clockError = errorOfNode;
        time.pass(MINUTE);
        bob.process().setClockError(Duration.ZERO);
        world.node.clockError = Duration.ZERO;
    }
}
