package io.unibus.testing;

import static io.unibus.client.job.StepOption.INDEPENDENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.CallException;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.StepOption;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a replay and the next attempt do with the errors and the path of earlier runs. */
final class StepReplayTest {
    private static final StepOption PLAIN = StepOption.attempts(1);

    private static final class DeclinedException extends Exception {
        private static final long serialVersionUID = 1L;

        final int reason;

        DeclinedException(int reason) {
            this.reason = reason;
        }
    }

    private static final class HttpException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final transient Thread connection = Thread.currentThread();
    }

    private final FakeJob fake = new FakeJob("");
    private final List<String> effects = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> tries = new ConcurrentHashMap<>();

    /** Returns work that has the effect of its name after some failures. */
    private Callable<String> work(String name, int failures) {
        return () -> {
            if (tries.merge(name, 1, Integer::sum) <= failures) {
                throw new DeclinedException(51);
            }
            effects.add(name);
            return name;
        };
    }

    private String act(IncomingJob job, String name) throws Exception {
        return job.step(name, work(name, 0));
    }

    private static void park(IncomingJob job) {
        job.sleep("nap", Duration.ofDays(1));
    }

    private static <T> T onThread(Callable<T> code) throws Exception {
        FutureTask<T> task = new FutureTask<>(code);
        new Thread(task).start();
        return task.get();
    }

    private String pay(IncomingJob job) throws Exception {
        try {
            return job.step("card", work("card", 1));
        } catch (DeclinedException e) {
            return act(job, "invoice " + e.reason);
        }
    }

    private void assertStuck(JobHandler handler, String... words) {
        assertThatThrownBy(() -> fake.run(handler))
                .isInstanceOfSatisfying(
                        CallException.class, error -> assertThat(error.code()).isEqualTo("replay-diverged"))
                .hasMessageContainingAll(words);
    }

    @ParameterizedTest
    @ValueSource(strings = {"handler", "thread", "race"})
    void caughtErrorComesBackWithItsClassInEachReplayAndAttempt(String place) throws Exception {
        JobHandler handler = job -> {
            Callable<String> payment = () -> {
                String way = pay(job);
                park(job);
                return way;
            };
            job.reply(
                    switch (place) {
                        case "thread" -> onThread(payment);
                        case "race" ->
                            job.first(
                                    "race",
                                    List.of(
                                            payment,
                                            () -> job.waitForSignal("stop").text()));
                        default -> payment.call();
                    });
            if (job.attempt() == 1) {
                throw new IOException("the mail server is down");
            }
        };

        assertThatThrownBy(() -> fake.run(handler)).isInstanceOf(IOException.class);

        assertThat(fake.attempt(2).run(handler).text()).isEqualTo("invoice 51");
        assertThat(effects).containsExactly("invoice 51");
    }

    @Test
    void errorThatPassesIsTriedAgainWhileAnEarlierOneStaysFinal() throws Exception {
        JobHandler handler = job -> {
            pay(job);
            job.step("ship", work("ship", 1));
        };

        assertThatThrownBy(() -> fake.run(handler)).isInstanceOf(DeclinedException.class);
        fake.run(handler);

        assertThat(effects).containsExactly("invoice 51", "ship");
    }

    @Test
    void loopOfThreeTriesWithSleepsMakesThree() throws Exception {
        fake.run(job -> {
            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> job.step("call", work("call", 99))).isInstanceOf(DeclinedException.class);
                park(job);
            }
        });

        assertThat(tries).containsEntry("call", 3);
    }

    private JobHandler saga(StepOption reaction) {
        return job -> {
            try {
                job.step("ship", work("ship", 1));
            } catch (DeclinedException e) {
                job.step("refund", reaction, work("refund", 0));
                throw e;
            }
        };
    }

    @Test
    void undoneOrderNeverShips() {
        for (int attempt = 1; attempt <= 3; attempt++) {
            assertThatThrownBy(() -> fake.run(saga(PLAIN))).isInstanceOf(DeclinedException.class);
        }

        assertThat(effects).containsExactly("refund");
    }

    @Test
    void finalErrorCostsAChildOneAttempt() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        fake.childHandler("order", child -> {
            attempts.incrementAndGet();
            saga(PLAIN).handle(child);
        });

        assertThatThrownBy(() -> fake.run(job -> job.join(List.of(job.spawn("order", JobRequest.to("order"))))))
                .isInstanceOf(JobFailureException.class);

        assertThat(attempts).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void independentStepMakesNoErrorFinal(boolean isMarkedLater) throws Exception {
        assertThatThrownBy(() -> fake.run(saga(isMarkedLater ? PLAIN : INDEPENDENT)))
                .isInstanceOf(DeclinedException.class);

        fake.run(saga(INDEPENDENT));

        assertThat(effects).containsExactly("refund", "ship");
    }

    @Test
    void threadsThatFailTogetherWorkAgainInTheNextAttempt() throws Exception {
        JobHandler handler = job -> {
            List<FutureTask<String>> calls = new ArrayList<>();
            for (String name : List.of("a", "b", "c", "d")) {
                calls.add(new FutureTask<>(() -> job.step(name, work(name, name.equals("d") ? 0 : 1))));
                new Thread(calls.get(calls.size() - 1)).start();
            }
            for (FutureTask<String> call : calls) {
                try {
                    call.get();
                } catch (ExecutionException e) {
                    job.progress("a call has failed");
                }
            }
            for (FutureTask<String> call : calls) {
                call.get();
            }
        };

        assertThatThrownBy(() -> fake.run(handler)).hasCauseInstanceOf(DeclinedException.class);
        fake.run(handler);

        assertThat(effects).containsExactlyInAnyOrder("a", "b", "c", "d");
    }

    @Test
    void errorInsideAFailedStepStaysFinal() throws Exception {
        JobHandler handler = job -> job.step("outer", () -> {
            pay(job);
            park(job);
            return "";
        });
        JobHandler failing = job -> {
            try {
                job.step("outer", () -> {
                    pay(job);
                    throw new IOException("not now");
                });
            } catch (IOException e) {
                throw new IllegalStateException();
            }
        };

        assertThatThrownBy(() -> fake.run(failing)).isInstanceOf(IllegalStateException.class);

        fake.run(handler);
        assertThat(effects).containsExactly("invoice 51");
    }

    @Test
    void otherPathIsStuckWithoutWorkOrAPacedReplayUntilItIsCorrected() throws Exception {
        AtomicInteger runs = new AtomicInteger();

        assertStuck(
                job -> {
                    act(job, runs.incrementAndGet() == 1 ? "express" : "standard");
                    park(job);
                },
                "'standard'",
                "'express'",
                "independent");

        assertThat(runs).hasValue(2);
        fake.run(job -> {
            act(job, "express");
            park(job);
            act(job, "receipt");
        });
        assertThat(effects).containsExactly("express", "receipt");
    }

    @Test
    void noCatchGetsPastADivergence() throws Exception {
        fake.run(job -> act(job, "express"));

        assertStuck(
                job -> {
                    try {
                        act(job, "standard");
                    } catch (RuntimeException e) {
                        act(job, "pigeon");
                    }
                },
                "'standard'");

        assertThat(effects).containsExactly("express");
    }

    @Test
    void branchesOfARaceBind() {
        AtomicInteger runs = new AtomicInteger();

        assertStuck(
                job -> {
                    String name = runs.incrementAndGet() == 1 ? "express" : "standard";
                    Callable<String> sending = () -> {
                        act(job, name);
                        park(job);
                        return name;
                    };
                    job.first(
                            "race",
                            List.of(sending, () -> job.waitForSignal("stop").text()));
                },
                "'express'");

        assertThat(effects).containsExactly("express");
    }

    @Test
    void addedStepGoesOnOnceItIsIndependentAndKeepsTheNet() throws Exception {
        fake.run(job -> act(job, "charge"));
        assertStuck(job -> act(job, "audit"), "'audit'", "'charge'");

        fake.run(job -> {
            job.voidStep("audit", INDEPENDENT, work("audit", 0));
            act(job, "charge");
            act(job, "receipt");
        });

        assertStuck(
                job -> {
                    job.voidStep("audit", INDEPENDENT, work("audit", 0));
                    act(job, "charge again");
                },
                "'charge'");
        assertThat(effects).containsExactly("charge", "audit", "receipt");
    }

    @Test
    void removedStepIsLeftOutBeforeAStoredOne() throws Exception {
        fake.run(job -> {
            act(job, "removed");
            act(job, "kept");
        });

        fake.run(job -> {
            act(job, "kept");
            act(job, "new");
        });

        assertThat(effects).containsExactly("removed", "kept", "new");
    }

    private JobHandler sendingUnsent(StepOption option) {
        return job -> {
            for (String mail : List.of("a", "b", "c")) {
                if (!effects.contains(mail)) {
                    job.step(mail, option, work(mail, 0));
                }
                if (job.attempt() == 1) {
                    throw new IOException("the database is down");
                }
            }
            act(job, "report");
        };
    }

    @Test
    void stuckLoopOverUnsentRowsGoesOnOnceItsStepsAreIndependent() throws Exception {
        assertThatThrownBy(() -> fake.run(sendingUnsent(PLAIN))).isInstanceOf(IOException.class);
        fake.attempt(2);
        assertStuck(sendingUnsent(PLAIN), "'a'");

        fake.run(sendingUnsent(INDEPENDENT));

        assertThat(effects).containsExactly("a", "b", "c", "report");
    }

    @Test
    void fieldThatAStoredErrorLacksMakesTheJobStuck() {
        assertStuck(
                job -> {
                    try {
                        job.step("update", () -> {
                            throw new HttpException();
                        });
                    } catch (HttpException e) {
                        job.progress(e.connection.getName());
                        act(job, "create");
                    }
                    park(job);
                },
                "'update'",
                "connection");

        assertThat(effects).containsExactly("create");
    }
}
