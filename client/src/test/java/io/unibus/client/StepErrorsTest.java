package io.unibus.client;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.LiveOutput;
import io.unibus.client.job.OutputPart;
import io.unibus.client.job.StepOption;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests in simulated time what follows when a handler meets a limit of unibus. */
final class StepErrorsTest {
    private final QueueScene scene = new QueueScene();
    private final AtomicInteger runs = new AtomicInteger();

    @AfterEach
    void close() {
        scene.close();
    }

    private String tooLargeAtFirst() {
        return "x".repeat(runs.incrementAndGet() == 1 ? (16 << 20) + 1 : 1);
    }

    @SuppressWarnings("NullAway") // the mistake that a handler makes
    private String nullAtFirst() {
        return runs.incrementAndGet() == 1 ? null : "x";
    }

    @Test
    void handlerDoesWithoutARefusedValueInEachRun() {
        scene.work(scene.world.bob, job -> {
            job.reply(assertThrows(CallException.class, () -> job.step("large", this::tooLargeAtFirst))
                    .code());
            job.sleep("nap", MOMENT);
        });

        assertThat(scene.submit(JOB).await(LONG).text()).isEqualTo("too-large");
        assertThat(runs).hasValue(1);
    }

    @Test
    void hiddenRefusalFailsTheJobAndOnlyARetryRunsTheStep() {
        scene.work(scene.world.bob, job -> {
            try {
                job.reply(job.step("large", this::tooLargeAtFirst));
            } catch (CallException e) {
                throw new IOException("no output", e);
            }
        });
        JobHandle job = scene.submit(JOB);

        assertFails("too-large", job);
        assertThat(job.retry()).isTrue();
        assertThat(job.await(LONG).text()).isEqualTo("x");
    }

    @Test
    void handlerDoesWithoutAnInvalidValueInEachRun() {
        scene.work(scene.world.bob, job -> {
            String code = assertThrows(JobFailureException.class, () -> job.step("notify", this::nullAtFirst))
                    .code();
            job.sleep("nap", MOMENT);
            job.reply(code + " " + job.step("ship", () -> "shipped"));
        });

        assertThat(scene.submit(JOB).await(LONG).text()).isEqualTo("invalid-value shipped");
        assertThat(runs).hasValue(1);
    }

    @Test
    void uncaughtInvalidValueFailsTheJobAndOnlyARetryRunsTheStep() {
        scene.work(scene.world.bob, job -> job.reply(job.step("notify", this::nullAtFirst)));
        JobHandle job = scene.submit(JOB);

        assertFails("invalid-value", job);
        assertThat(runs).hasValue(1);
        assertThat(job.retry()).isTrue();
        assertThat(job.await(LONG).text()).isEqualTo("x");
    }

    private static Exception unprintable() {
        return new IOException() {
            private static final long serialVersionUID = 1L;

            @Override
            public String getLocalizedMessage() {
                throw new IllegalStateException("the response is closed");
            }
        };
    }

    @Test
    void stepKeepsAFailureThatCannotBePrinted() {
        Callable<String> charge = () -> {
            runs.incrementAndGet();
            throw unprintable();
        };
        scene.work(scene.world.bob, job -> {
            job.reply(assertThrows(CallException.class, () -> job.step("card", StepOption.KEEP_FAILURE, charge))
                    .code());
            job.sleep("nap", QueueScene.PARKED);
        });

        assertThat(scene.submit(JOB).await(LONG).text()).isEqualTo("failed");
        assertThat(runs).hasValue(1);
    }

    @Test
    void causeThatCannotBePrintedFailsOnlyItsJob() {
        scene.jobs(scene.world.bob).work(ServiceOffer.named("work").errorDetails(true), job -> {
            throw new IOException("no answer", unprintable());
        });

        for (int i = 0; i < 2; i++) {
            assertFails("failed", scene.submit(JOB.attempts(1)));
            assertThat(scene.world.bob.faults.remove(0)).contains("no answer");
        }
    }

    @Test
    void wrongArgumentCostsOneAttempt() {
        scene.work(scene.world.bob, job -> job.progress("x".repeat(300)));
        JobHandle job = scene.submit(JOB);

        assertFails("failed", job);
        assertThat(job.details().errors()).hasSize(1);
        assertThat(scene.world.bob.faults.remove(0)).contains("malformed progress");
    }

    @Test
    void workerWithTheMostServicesEmits() {
        for (int i = 1; i < 32; i++) {
            scene.jobs(scene.world.bob).work("other-" + i, job -> {});
        }
        scene.work(scene.world.bob, job -> job.emit("shown"));

        for (int i = 0; i < 2; i++) {
            try (LiveOutput output = scene.submit(JOB).output()) {
                assertThat(output.next(LONG).map(OutputPart::text)).contains("shown");
            }
        }
    }
}
