package io.unibus.client.queue;

import static io.unibus.client.QueueScene.JOB;
import static io.unibus.client.QueueScene.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.QueueScene;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests in simulated time what a failed attempt says of whatever its handler has thrown. */
final class FailedAttemptsTest {
    private static final String PLACE = "\n  at FailedAttemptsTest\\.\\S+ \\(FailedAttemptsTest\\.java:\\d+\\)";

    private final QueueScene scene = new QueueScene();

    @AfterEach
    void close() {
        scene.close();
    }

    private String errorOf(JobHandler handler) {
        scene.work(scene.world.bob, handler);
        JobHandle job = scene.submit(JOB.attempts(1));
        assertFails("failed", job);
        scene.world.bob.faults.clear();
        assertThat(job.details().errors()).hasSize(1);
        return job.details().errors().get(0).text();
    }

    @Test
    void errorSaysWhereItsCauseHasHappenedWithoutMessages() {
        assertThat(errorOf(job -> {
                    throw new CompletionException(new IOException("SECRET"));
                }))
                .containsPattern(
                        "^the handler has failed with \\S+CompletionException\nCaused by: java.io.IOException" + PLACE)
                .doesNotContain("SECRET");
    }

    @Test
    void errorOfTheJvmInAStepFailsOnlyItsAttempt() {
        assertThat(errorOf(job -> job.voidStep("parse", () -> {
                    throw new InternalError("SECRET");
                })))
                .containsPattern("^the handler has failed with java.lang.InternalError" + PLACE)
                .endsWith("\nThe step 'parse' has thrown this error.");
    }

    @Test
    void errorWhoseMethodsThrowFailsOnlyItsAttempt() {
        final class BrokenException extends Exception {
            @Override
            public String getMessage() {
                throw new NoClassDefFoundError();
            }

            @Override
            public synchronized Throwable getCause() {
                throw new NoClassDefFoundError();
            }
        }

        assertThat(errorOf(job -> job.voidStep("parse", () -> {
                    throw new BrokenException();
                })))
                .contains("BrokenException");
    }
}
