package io.unibus.client.run;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.LONG;
import static io.unibus.client.QueueScene.MOMENT;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.unibus.client.CallException;
import io.unibus.client.QueueScene;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobResult;
import io.unibus.client.job.JsonCodec;
import io.unibus.client.job.LiveOutput;
import io.unibus.client.job.OutputPart;
import io.unibus.client.job.StepOption;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests in simulated time what follows when a handler meets a limit of unibus. */
final class StepErrorsTest {
    private static final JsonCodec<Double> NUMBER = JsonCodec.of(
            number -> BigDecimal.valueOf(number).toString().getBytes(StandardCharsets.UTF_8),
            json -> Double.valueOf(new String(json, StandardCharsets.UTF_8)));

    private final QueueScene scene = new QueueScene();
    private final AtomicInteger runs = new AtomicInteger();

    @AfterEach
    void close() {
        scene.close();
    }

    private String unwritableAtFirst(IncomingJob job) throws Exception {
        return job.jsonStep("notify", NUMBER, () -> runs.incrementAndGet() == 1 ? Double.NaN : 1.5)
                .toString();
    }

    @Test
    void uncaughtInvalidValueFailsTheJobAndOnlyARetryRunsTheStep() {
        scene.work(scene.world.bob, job -> job.reply(unwritableAtFirst(job)));
        JobHandle job = scene.submit(JOB);

        assertFails("invalid-value", job);
        assertThat(runs).hasValue(1);
        assertThat(job.retry()).isTrue();
        assertThat(job.await(LONG).text()).isEqualTo("1.5");
    }

    @Test
    void typedAndEmptyStepsRunOnceAndComeBackInAReplay() {
        scene.work(scene.world.bob, job -> {
            double price = job.jsonStep("price", NUMBER, () -> job.json(NUMBER) * runs.incrementAndGet());
            job.voidStep("mail", runs::incrementAndGet);
            String nothing = job.step("post", MOMENT, () -> null);
            double tax = job.jsonFirst("tax", NUMBER, List.of(() -> price / 10 + runs.getAndIncrement()));
            job.sleep("nap", QueueScene.PARKED.multipliedBy(2));
            job.replyJson(NUMBER, nothing == null ? price + tax : 0);
        });

        JobResult result = scene.submit(JOB.json(NUMBER, 20.0)).await(LONG);

        assertThat(result.type()).isEqualTo(MessageType.JSON);
        assertThat(result.json(NUMBER)).isEqualTo(24.0);
        assertThat(runs).hasValue(3);
    }

    @Test
    void errorOfAnAttemptNamesTheInnermostStepThatHasThrown() {
        IOException thrown = new IOException("no route");
        scene.work(scene.world.bob, job -> {
            IOException caught = assertThrows(
                    IOException.class,
                    () -> job.voidStep(
                            "order",
                            () -> job.voidStep("charge", () -> {
                                throw thrown;
                            })));
            assertThat(caught).isSameAs(thrown).hasNoSuppressedExceptions();
            throw job.attempt() == 1 ? new IllegalStateException(caught) : new IllegalStateException();
        });
        JobHandle job = scene.submit(JOB.attempts(2));

        assertFails("failed", job);
        assertThat(job.details().errors())
                .map(JobDetails.AttemptError::text)
                .map(text -> text.replaceAll("\n  at .*", ""))
                .containsExactly(
                        "the handler has failed with java.lang.IllegalStateException\nCaused by: java.io.IOException\nThe step 'charge' has thrown this error.",
                        "the handler has failed with java.lang.IllegalStateException");
        scene.world.bob.faults.clear();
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
