package io.unibus.testing;

import static io.unibus.client.job.StepOption.KEEP_FAILURE;
import static io.unibus.client.job.StepOption.attempts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.CallException;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandler;
import io.unibus.protocol.MalformedException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the tries of a step. A fake replays its handler at each of their pauses. */
final class StepTriesTest {
    private final FakeJob fake = new FakeJob("");
    private final AtomicInteger tries = new AtomicInteger();

    private Callable<String> failing(int times) {
        return () -> {
            if (tries.incrementAndGet() <= times) {
                throw new IOException("try " + tries);
            }
            return "shipped";
        };
    }

    @Test
    void handlerSeesNoErrorThatAnotherTryFollows() throws Exception {
        assertThat(fake.run(job -> job.reply(job.step("ship", attempts(12), failing(11))))
                        .text())
                .isEqualTo("shipped");

        assertThat(fake.steps()).containsOnlyKeys("ship");
        assertThat(fake.sleeps()).isEmpty();
    }

    @Test
    void nextAttemptHasAllTriesAgain() {
        JobHandler handler = job -> job.step("ship", attempts(3), failing(99));

        assertThatThrownBy(() -> fake.run(handler)).hasMessage("try 3");
        assertThatThrownBy(() -> fake.run(handler)).hasMessage("try 6");
    }

    @Test
    void caughtLastErrorIsFinal() throws Exception {
        fake.run(job -> {
            assertThatThrownBy(() -> job.step("ship", attempts(3, Duration.ZERO), failing(3)))
                    .hasMessage("try 3");
            job.step("refund", () -> "");
            job.sleep("nap", Duration.ofDays(1));
        });

        assertThat(tries).hasValue(3);
    }

    @Test
    void permanentErrorGetsNoFurtherTry() {
        assertThatThrownBy(() -> fake.run(job -> job.step("ship", attempts(3), () -> {
                    throw JobFailureException.permanent("try " + tries.incrementAndGet());
                })))
                .hasMessage("try 1");
    }

    @Test
    void onlyTheLastErrorIsKept() {
        for (int run = 0; run < 2; run++) {
            assertThatThrownBy(() -> fake.run(job -> job.step("ship", KEEP_FAILURE.and(attempts(3)), failing(3))))
                    .hasMessage("java.io.IOException: try 3");
        }
    }

    @Test
    void timeOutLimitsEachTry() {
        assertThatThrownBy(() -> fake.run(job -> job.step("ship", attempts(2), Duration.ofMillis(1), () -> {
                    new CountDownLatch(1).await();
                    return "";
                })))
                .hasMessageContaining("within its time-out");

        assertThat(fake.steps()).containsOnlyKeys("ship ↻failed");
    }

    /** Three pauses of 10 s, 20 s and 40 s race against a sleep, unless the errors ask for 1 s. */
    @ParameterizedTest
    @CsvSource({"69, false, late", "71, false, shipped", "4, true, shipped"})
    void pausesDoubleUnlessTheErrorGivesItsOwn(int seconds, boolean asks, String winner) throws Exception {
        Callable<String> work = () -> {
            if (tries.incrementAndGet() <= 3) {
                throw asks ? JobFailureException.retryAfter(Duration.ofSeconds(1), "busy") : new CallException("down");
            }
            return "shipped";
        };

        String result = fake.run(job -> {
                    Callable<String> deadline = () -> {
                        job.sleep("deadline", Duration.ofSeconds(seconds));
                        return "late";
                    };
                    Callable<String> shipping = () -> job.step("ship", attempts(4, Duration.ofSeconds(10)), work);
                    job.reply(job.first("race", List.of(shipping, deadline)));
                })
                .text();

        assertThat(result).isEqualTo(winner);
    }

    @Test
    void stepWithAFinalErrorInsideGetsNoFurtherTry() {
        assertThatThrownBy(() -> fake.run(job -> job.step("order", attempts(3), () -> {
                    assertThatThrownBy(() -> job.step("card", failing(1))).hasMessage("try 1");
                    job.step("invoice", () -> "");
                    throw new IOException("no receipt");
                })))
                .hasMessage("no receipt");

        assertThat(tries).hasValue(1);
    }

    @Test
    void wrongTriesAreRefused() {
        assertThatThrownBy(() -> attempts(0)).isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> attempts(1_001)).isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> attempts(2, Duration.ofSeconds(-1))).isInstanceOf(MalformedException.class);
    }
}
