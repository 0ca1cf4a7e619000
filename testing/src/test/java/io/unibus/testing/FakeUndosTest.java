package io.unibus.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.CallException;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.StepAction;
import io.unibus.client.job.StepOption;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

final class FakeUndosTest {
    private final FakeJob job = new FakeJob("");
    private final List<String> effects = new CopyOnWriteArrayList<>();

    private void reserve(IncomingJob run, String name) throws Exception {
        run.step(name, StepOption.undo(value -> effects.add("-" + value)), () -> {
            effects.add("+" + name);
            return name;
        });
    }

    private static JobFailureException soldOut() {
        return JobFailureException.permanent("sold-out", "nothing is left");
    }

    private void assertEnds(JobHandler handler, String code, String expected) {
        assertThatThrownBy(() -> job.run(handler))
                .extracting(error ->
                        error instanceof CallException call ? call.code() : FakeChildren.codeOf((Exception) error))
                .isEqualTo(code);
        assertThat(String.join(" ", effects)).isEqualTo(expected);
    }

    @Test
    void cancelUndoesTheFallbackOfAStoredErrorAndStartsNothing() {
        JobHandler handler = run -> {
            reserve(run, "a");
            try {
                run.voidStep("card", (StepAction) () -> {
                    effects.add("card");
                    throw new IOException("declined");
                });
            } catch (IOException e) {
                reserve(run, "invoice");
            }
            run.sleep("pause", Duration.ofHours(1));
            try {
                reserve(run, "a");
                run.waitForSignal("confirm");
            } catch (RuntimeException e) {
                reserve(run, "fallback");
            }
        };
        assertThatThrownBy(() -> job.run(handler)).hasMessageContaining("for ever");

        job.cancel();

        assertEnds(handler, "cancelled", "+a card +invoice +a -a -invoice -a");
        assertEnds(handler, "cancelled", "+a card +invoice +a -a -invoice -a");
    }

    @Test
    void cancelLetsAStepWithAnUndoFinish() {
        assertEnds(
                run -> {
                    run.voidStep("a", StepOption.undo(() -> effects.add("-a")), () -> {
                        job.cancel();
                        Thread.sleep(1);
                        effects.add("+a");
                    });
                    effects.add("ship");
                },
                "cancelled",
                "+a -a");
    }

    @Test
    void finalFailureUndoesAllBranches() {
        ExecutorService threads = Executors.newCachedThreadPool();
        JobHandler handler = run -> {
            Future<String> waiting =
                    threads.submit(() -> run.waitForSignal("never").text());
            reserve(run, "a");
            threads.submit(() -> {
                        reserve(run, "b");
                        return waiting.isDone();
                    })
                    .get();
            effects.add("tail");
            throw soldOut();
        };
        try {
            assertEnds(handler, "sold-out", "+a +b tail -b -a");
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void undoHasTheTriesOfItsStepAndTheNextRunGoesOn() {
        StepAction undo = () -> {
            effects.add("try");
            if (Collections.frequency(effects, "try") < 3) {
                throw new CallException("busy", "try again");
            }
        };
        JobHandler handler = run -> {
            reserve(run, "a");
            run.step("b", StepOption.attempts(2, Duration.ofHours(1)).and(StepOption.undo(undo)), () -> "");
            reserve(run, "c");
            throw soldOut();
        };

        assertEnds(handler, "busy", "+a +c -c try try");
        assertEnds(handler, "sold-out", "+a +c -c try try try -a");
    }

    @Test
    void handlerThatSucceedsUndoesNothing() throws Exception {
        job.run(run -> {
            reserve(run, "a");
            assertThatThrownBy(() -> run.voidStep("outer", () -> reserve(run, "inner")))
                    .hasMessageContaining("give the undo to the outer step");
            StepOption undo = StepOption.undo(() -> effects.add("-"));
            assertThatThrownBy(() -> run.step("optional", undo.and(StepOption.INDEPENDENT), () -> ""))
                    .hasMessageContaining("do not make it independent");
            assertThatThrownBy(() -> run.step("slow", undo, () -> {
                        run.sleep("nap", Duration.ofSeconds(30));
                        return "";
                    }))
                    .hasMessageContaining("wait after that step");
        });

        assertThat(effects).containsExactly("+a");
    }

    @Test
    void missingUndoFailsUntilTheHandlerHasItAgain() {
        JobHandler handler = run -> {
            reserve(run, "a");
            reserve(run, "b");
            run.waitForSignal("confirm");
        };
        assertThatThrownBy(() -> job.run(handler)).hasMessageContaining("for ever");
        job.cancel();

        assertEnds(run -> reserve(run, "b"), "undo-missing", "+a +b -b");
        assertEnds(run -> run.step("a", () -> ""), "undo-missing", "+a +b -b");
        assertEnds(
                run -> run.step("a", StepOption.undo(() -> run.step("inner", () -> "")), () -> ""),
                "invalid-undo",
                "+a +b -b");
        assertEnds(handler, "cancelled", "+a +b -b -a");
    }
}
