package io.unibus.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.call.CallPart;
import io.unibus.client.internal.run.RunSteps;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JsonCodec;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rules for steps, which the fake shares with a queue. */
final class StepRunTest {
    private final FakeJob fake = new FakeJob("");
    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void eachUseOfANameIsAStepWithTheNameThatAllLanguagesDerive() throws Exception {
        String wide = "😀".repeat(127);

        fake.run(job -> {
            for (String name : List.of("send", "send", "send ↻2", wide, wide)) {
                job.step(name, () -> "run " + runs.incrementAndGet());
            }
            job.sleep("send", Duration.ofHours(1));
        });

        assertThat(runs).hasValue(5);
        assertThat(fake.steps().keySet())
                .containsExactly(
                        "send",
                        "send ↻2",
                        "send ↻2 ↻1",
                        wide,
                        "35323b225209c5017e00a05f4ad5e9be85d9a373b1367d697f23ee2f6538797c ↻02");
        assertThat(fake.sleeps()).containsOnlyKeys("send ↻3");
    }

    @Test
    void innerStepsAreNeitherSkippedByAReplayNorRepeatedByAnotherTry() throws Exception {
        fake.run(job -> {
            Callable<String> send = () -> job.step("send", () -> "run " + runs.incrementAndGet());
            job.step("a", send);
            job.sleep("nap", Duration.ofHours(1));
            Callable<String> sendAndFail = () -> {
                throw new IOException(send.call());
            };
            assertThatThrownBy(() -> job.step("b", sendAndFail)).hasMessage("run 2");
            assertThatThrownBy(() -> job.step("c", sendAndFail)).hasMessage("run 3");
            assertThat(job.step("c", send)).isEqualTo("run 3");
        });

        assertThat(fake.findStep("c ↻0").orElseThrow().text()).isEqualTo("73656e64 3");
    }

    @Test
    void overlapAndInvalidValueFailPermanentlyAndLeaveTheNameFree() throws Exception {
        assertThatThrownBy(() -> fake.step("a", () -> fake.step("a", () -> "inner")))
                .isInstanceOf(JobFailureException.class)
                .hasMessageContaining("overlap");
        JsonCodec<String> oneWay = JsonCodec.of(text -> new byte[] {'1'}, json -> {
            throw new IllegalArgumentException("no text");
        });
        assertThatThrownBy(() -> fake.jsonStep("a", oneWay, () -> "x"))
                .isInstanceOf(JobFailureException.class)
                .hasMessageContaining("cannot read the value: java.lang.IllegalArgumentException: no text");

        fake.step("a", () -> "at last");

        assertThat(fake.steps()).containsOnlyKeys("a");
    }

    @Test
    void stepFinishesBesideAFailure() {
        assertThatThrownBy(() -> fake.run(job -> {
                    beginPayment(job);
                    throw new IOException("429");
                }))
                .hasMessage("429");

        assertThat(fake.steps()).containsOnlyKeys("pay");
    }

    @Test
    void stepThatContainsAFinishedSleepFinishesBesideAFailure() throws Exception {
        fake.run(job -> job.sleep("nap", Duration.ofHours(1)));
        Callable<String> nap = () -> {
            fake.sleep("nap", Duration.ofHours(1));
            return "";
        };
        assertThatThrownBy(() -> fake.run(job -> {
                    beginPayment(job, nap);
                    throw new IOException("429");
                }))
                .hasMessage("429");

        assertThat(fake.steps()).containsKey("pay");
    }

    @Test
    void repeatedStepGetsNoEarlierValueThroughAnotherThread() {
        assertThatThrownBy(() -> fake.run(job -> {
                    for (int order = 0; order < 2; order++) {
                        job.step("order", () -> sendOnAnotherThread(job, "send"));
                        job.sleep("nap", Duration.ofHours(1));
                    }
                }))
                .hasMessageContaining("'send' runs on another thread");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void handlerGetsNoValueThatAnotherThreadHadInsideASkippedStep(boolean napsBetween) {
        assertThatThrownBy(() -> fake.run(job -> {
                    job.step("order", () -> sendOnAnotherThread(job, "send"));
                    if (napsBetween) {
                        job.sleep("nap", Duration.ofHours(1));
                    }
                    assertThat(job.step("send", () -> "reminder")).isEqualTo("reminder");
                    job.sleep("night", Duration.ofHours(1));
                }))
                .hasMessageContaining("'send' on the handler's thread");
    }

    @Test
    void handlerMayTakeOverAStepThatAnotherThreadHadBesideItsOwn() throws Exception {
        fake.run(job -> {
            boolean isReplay = runs.get() > 0;
            job.step("order", () -> sendOnAnotherThread(job, "send"));
            if (isReplay) {
                job.step("send", () -> "run " + runs.incrementAndGet());
            }
            job.sleep("nap", Duration.ofHours(1));
        });

        assertThat(runs).hasValue(1);
    }

    @Test
    void stepsOfAnotherThreadWithTheirOwnNamesRunOnce() throws Exception {
        fake.run(job -> {
            for (String name : List.of("send 1", "send 2")) {
                job.step("order", () -> sendOnAnotherThread(job, name));
                job.sleep("nap", Duration.ofHours(1));
            }
        });

        assertThat(runs).hasValue(2);
    }

    /** A replay sees the same calls in the same order as if each of the two outer steps had begun its own payment. */
    @Test
    void stepBesideOthersKeepsItsValueHoweverLateItsThreadIs() throws Exception {
        fake.run(job -> {
            FutureTask<String> pay = new FutureTask<>(() -> job.step("pay", () -> "run " + runs.incrementAndGet()));
            Callable<String> awaitPayment = () -> {
                new Thread(pay).start();
                return pay.get();
            };
            job.step("confirm", awaitPayment);
            job.sleep("nap", Duration.ofHours(1));
            assertThat(job.step("ship", awaitPayment)).isEqualTo("run 1");
        });

        assertThat(runs).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void raceIsWonByWhatTheTestHasProvidedOrElseByTheShortestSleep(boolean answers) throws Exception {
        if (answers) {
            fake.answer("refund", "yes");
        }

        CallPart result = fake.run(job -> {
            Callable<String> ask = () ->
                    job.ask(JobQuestion.of("refund", "Refund?")).orElseThrow().text();
            job.reply(job.first("race", List.of(() -> sleep(job, 7), ask, () -> sleep(job, 2))));
            sleep(job, 30);
        });

        assertThat(result.text()).isEqualTo(answers ? "yes" : "2 days");
    }

    @Test
    @Timeout(30)
    void runThatAStepEndsDoesNotWaitForThatStep() throws Exception {
        RunSteps steps = new RunSteps(fake, new FakeHost(fake, new FakeChildren(), awaited -> {}, reason -> {}));

        CallPart value = steps.step("pay", MessageType.TEXT, () -> {
            steps.finish(/* hasSucceeded= */ true);
            return "paid".getBytes(UTF_8);
        });

        assertThat(value.text()).isEqualTo("paid");
    }

    private static String sleep(IncomingJob job, int days) {
        job.sleep(days + " days", Duration.ofDays(days));
        return days + " days";
    }

    private String sendOnAnotherThread(IncomingJob job, String name) throws Exception {
        FutureTask<String> send = new FutureTask<>(() -> job.step(name, () -> "run " + runs.incrementAndGet()));
        new Thread(send).start();
        return send.get();
    }

    private void beginPayment(IncomingJob job) throws InterruptedException {
        beginPayment(job, () -> "");
    }

    private void beginPayment(IncomingJob job, Callable<String> first) throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        new Thread(new FutureTask<>(() -> job.step("pay", () -> {
                    first.call();
                    runs.incrementAndGet();
                    begun.countDown();
                    Thread.sleep(50);
                    return "paid";
                })))
                .start();
        begun.await();
    }
}
