package io.unibus.client.run;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.unibus.client.QueueScene;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JsonCodec;
import io.unibus.client.job.StepOption;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests in simulated time that a step which has done its work never looks like one that has failed. */
final class StepValuesTest {
    private static final JsonCodec<Object> NEW = JsonCodec.of(StepValuesTest::bytesOf, json -> "read");
    private static final JsonCodec<Object> OLD = JsonCodec.of(StepValuesTest::bytesOf, json -> {
        throw new IOException("unknown field currency");
    });

    private final QueueScene scene = new QueueScene();
    private final List<String> effects = new ArrayList<>();

    @AfterEach
    void close() {
        scene.close();
    }

    private static byte[] bytesOf(Object value) {
        return value.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Returns a handler that falls back after any error, and ends as a success. */
    private JobHandler orInvoice(JobHandler payment) {
        return job -> {
            try {
                payment.handle(job);
            } catch (Exception | Error declined) {
                try {
                    job.voidStep("invoice", () -> effects.add("invoice"));
                } catch (RuntimeException e) {
                    job.reply("unpaid");
                }
            }
        };
    }

    private Object charge(Object receipt) {
        effects.add("card");
        return receipt;
    }

    private static List<String> errorsOf(JobHandle job) {
        return job.details().errors().stream()
                .map(JobDetails.AttemptError::code)
                .toList();
    }

    @Test
    @SuppressWarnings("NullAway") // as an encoder without annotations may return
    void valueThatCanNeverBeStoredEndsTheJobWhateverItsCodecThrows() {
        JsonCodec.Encoder<Object> overflowing = value -> {
            throw new StackOverflowError();
        };
        Map<String, JsonCodec<Object>> codecs = Map.of(
                "unreadable", OLD,
                "overflow", JsonCodec.of(overflowing, NEW::decode),
                "null", JsonCodec.of(value -> null, NEW::decode));
        scene.work(
                scene.world.bob,
                orInvoice(job -> job.jsonStep(
                        "card",
                        codecs.get(job.text()),
                        StepOption.KEEP_FAILURE.and(StepOption.attempts(3)),
                        () -> charge("r1"))));

        for (String codec : codecs.keySet()) {
            JobHandle job = scene.submit(JOB.text(codec));
            assertFails("invalid-value", job);
            assertThat(errorsOf(job)).hasSize(1);
        }
        assertThat(effects).containsExactly("card", "card", "card");
    }

    @Test
    void valueThatIsTooLargeEndsTheJobAndOnlyARetryRunsTheStep() {
        scene.work(
                scene.world.bob,
                orInvoice(job -> job.reply(job.step(
                        "card", () -> "" + charge("x".repeat(effects.isEmpty() ? (16 << 20) + 1 : 1))))));
        JobHandle job = scene.submit(JOB);

        assertFails("too-large", job);
        assertThat(effects).containsExactly("card");
        assertThat(job.retry()).isTrue();
        assertThat(job.await(LONG).text()).isEqualTo("x");
    }

    @Test
    void refusedResultEndsTheJob() {
        JsonCodec.Encoder<Object> failing = value -> {
            throw new NoSuchMethodError();
        };
        scene.work(scene.world.bob, orInvoice(job -> job.replyJson(JsonCodec.of(failing, NEW::decode), charge("r1"))));

        assertFails("invalid-value", scene.submit(JOB));
        assertThat(effects).containsExactly("card");
    }

    @Test
    void stepWhoseWorkHasCaughtARefusalStoresNothing() {
        scene.work(
                scene.world.bob,
                job -> job.step(
                        "order",
                        () -> assertThrows(
                                        JobFailureException.class, () -> job.jsonStep("card", OLD, () -> charge("r1")))
                                .code()));
        JobHandle job = scene.submit(JOB);

        assertFails("invalid-value", job);
        assertThat(job.stepValue("order")).isEmpty();
    }

    @Test
    void refusalThatAnEarlierReleaseHasKeptIsReplayed() {
        scene.work(scene.world.bob, job -> {
            if (job.attempt() == 1) {
                job.storeStep("card ↻failed", MessageType.TEXT, bytesOf("invalid-value\nno constructor fits"));
                throw JobFailureException.retryAfter(MOMENT, "the worker is upgraded");
            }
            orInvoice(same -> job.jsonStep("card", OLD, () -> charge("r1"))).handle(job);
        });

        scene.submit(JOB).await(LONG);

        assertThat(effects).containsExactly("invoice");
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // the step awaits it
    void voidStepFailsWithTheErrorOfItsFuture() {
        IOException bounced = new IOException("no such mailbox");
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            throw bounced;
        });
        task.run();
        CompletionStage<Boolean> stage = CompletableFuture.failedStage(bounced);
        scene.work(scene.world.bob, job -> {
            assertThat(assertThrows(IOException.class, () -> job.voidStep("task", () -> task)))
                    .isSameAs(bounced);
            assertThat(assertThrows(IOException.class, () -> job.voidStep("stage", () -> stage)))
                    .isSameAs(bounced);
            job.voidStep("sent", () -> CompletableFuture.completedFuture(true));
        });
        JobHandle job = scene.submit(JOB);

        job.await(LONG);

        assertThat(errorsOf(job)).isEmpty();
    }

    @Test
    void futureIsRefusedAsAValue() {
        scene.work(
                scene.world.bob, orInvoice(job -> job.jsonStep("card", NEW, () -> charge(new CompletableFuture<>()))));

        assertFails("invalid-value", scene.submit(JOB));
        assertThat(effects).containsExactly("card");
    }

    @Test
    void storedValueThatAWorkerCannotReadCostsOneAttempt() {
        scene.work(scene.world.bob, job -> {
            orInvoice(same -> job.jsonStep("card", job.attempt() == 2 ? OLD : NEW, () -> charge("r1")))
                    .handle(job);
            if (job.attempt() == 1) {
                throw JobFailureException.retryAfter(MOMENT, "busy", "the bank is busy");
            }
        });
        JobHandle job = scene.submit(JOB);

        job.await(LONG);

        assertThat(errorsOf(job)).containsExactly("busy", "invalid-value");
        assertThat(effects).containsExactly("card");
    }

    private void work(SimulatedPeer peer, int slots, JsonCodec<Object> codec) {
        scene.jobs(peer).work(ServiceOffer.named("work").concurrency(slots), orInvoice(job -> bill(job, codec)));
        scene.world.time.pass(MOMENT);
    }

    private static void bill(IncomingJob job, JsonCodec<Object> codec) {
        job.reply(job.json(codec).toString());
    }

    @Test
    void oldWorkersThatStayNeverUseUpTheAttemptsOfANewJob() {
        work(scene.world.alice, 64, OLD);
        work(scene.world.bob, 64, OLD);
        work(scene.world.carol, 1, NEW);

        for (JobHandle job : scene.jobs(scene.world.alice).submitAll(Collections.nCopies(20, JOB.attempts(2)))) {
            assertThat(job.await(Duration.ofMinutes(1)).text()).isEqualTo("read");
        }
        assertThat(effects).isEmpty();
    }

    @Test
    void onlyAttemptOfAJobWaitsForAWorkerThatCanReadIt() {
        work(scene.world.bob, 64, OLD);
        work(scene.world.carol, 1, NEW);

        for (JobHandle job : scene.jobs(scene.world.alice).submitAll(Collections.nCopies(20, JOB.attempts(1)))) {
            assertThat(job.await(Duration.ofMinutes(1)).text()).isEqualTo("read");
        }
    }

    @Test
    void onlyAttemptThatNoWorkerCanReadFailsInTheEnd() {
        work(scene.world.bob, 1, OLD);
        work(scene.world.carol, 1, OLD);
        JobHandle job = scene.submit(JOB.attempts(1));

        scene.world.time.pass(Duration.ofMinutes(12));

        assertThat(errorsOf(job)).containsExactly("invalid-input");
    }

    @Test
    void inputThatNoWorkerCanReadSoonFailsItsJob() {
        work(scene.world.bob, 16, OLD);
        work(scene.world.carol, 1, OLD);
        JobHandle job = scene.submit(JOB);

        scene.world.time.pass(Duration.ofMinutes(1));

        assertThat(job.details().errors())
                .hasSize(5)
                .allSatisfy(error -> assertThat(error.text()).contains("cannot read", "unknown field currency"));
        assertFails("invalid-input", job);
        assertThat(effects).isEmpty();
    }
}
