package io.unibus.client.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.unibus.client.CallException;
import io.unibus.client.SimulatedThreads;
import io.unibus.client.SimulatedTime;
import io.unibus.client.call.CallPart;
import io.unibus.client.internal.run.RunAdvice;
import io.unibus.client.internal.run.RunEvent;
import io.unibus.client.internal.run.RunSteps;
import io.unibus.client.internal.run.StepValue;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.StepOption;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Plays the vectors that all three engines share, in simulated time. The head of {@code sdk/run-vectors.json} explains them. */
final class RunVectorsTest {
    private static final Duration DAY = Duration.ofDays(1);

    @TestFactory
    Stream<DynamicTest> eachRunDoesWhatItsVectorSays() throws IOException {
        return JsonObject.parseAnswer(Files.readAllBytes(Path.of("../sdk/run-vectors.json")))
                .objects("vectors")
                .stream()
                .filter(vector -> vector.strings("languages").isEmpty()
                        || vector.strings("languages").contains("java"))
                .map(vector -> dynamicTest(
                        vector.requiredString("name"),
                        () -> assertThat(tracesOf(vector))
                                .as(vector.requiredString("name"))
                                .isEqualTo(vector.objects("runs").stream()
                                        .map(run ->
                                                run.strings(run.strings("java").isEmpty() ? "does" : "java"))
                                        .toList())));
    }

    private static List<List<String>> tracesOf(JsonObject vector) {
        SimulatedTime time = new SimulatedTime(1);
        VectorHost.Queue queue = new VectorHost.Queue();
        List<List<String>> traces = new ArrayList<>();
        SimulatedThreads threads = time.useThreads();
        try (threads) {
            for (JsonObject run : vector.objects("runs")) {
                run.strings("steps")
                        .forEach(name -> queue.steps.put(
                                name, new CallPart(MessageType.TEXT, name.getBytes(StandardCharsets.UTF_8))));
                run.objects("past").forEach(event -> queue.events.add(eventOf(event)));
                queue.mayDiverge = run.bool("accepted").orElse(false);
                VectorHost host = new VectorHost(time, queue);
                int number = traces.size() + 1;
                FutureTask<?> task =
                        new FutureTask<>(() -> new Run(time, host, number).handle(vector.objects("handler")), true);
                host.start(task);
                assertThat(time.passUntil(task::isDone, DAY))
                        .as("the end of the run after %s", host.trace)
                        .isTrue();
                traces.add(List.copyOf(host.trace));
                time.pass(Duration.ofMillis(Math.max(0, queue.due - host.millis())));
            }
        }
        return traces;
    }

    private static RunEvent eventOf(JsonObject event) {
        return new RunEvent(
                RunEvent.Kind.valueOf(event.requiredString("kind").toUpperCase(Locale.ROOT)),
                event.requiredString("use"),
                event.requiredLong("age_ms"),
                event.string("outer").orElse(""),
                event.bool("loose").orElse(false),
                RunEvent.Role.valueOf(event.string("role").orElse("unknown").toUpperCase(Locale.ROOT)),
                event.bool("prompt").orElse(false),
                event.string("counts").orElse(""),
                event.string("error").orElse(""));
    }

    /** An error of the handler's own class. */
    private static final class OwnException extends Exception {
        private static final long serialVersionUID = 1L;

        final String code;

        OwnException(String step) {
            this.code = "own-" + step;
        }
    }

    /** Returns empty for an error that only ends a run or a branch. */
    private static Optional<String> codeOf(Exception error) {
        if (error instanceof OwnException own) {
            return Optional.of(own.code);
        } else if (error instanceof JobFailureException failure) {
            return Optional.of(failure.code());
        } else if (error instanceof CallException failure) {
            return Optional.of(failure.code())
                    .filter(code -> !List.of(CallException.CANCELLED, CallException.ENDED)
                            .contains(code));
        }
        return Optional.empty();
    }

    /** One run of a vector's handler. */
    private static final class Run {
        private final SimulatedTime time;
        private final VectorHost host;
        private final int number;
        private final RunSteps steps;

        /** The errors of the branches that have failed, in their order. */
        private final List<Exception> errors = new ArrayList<>();

        private boolean isLocked;

        Run(SimulatedTime time, VectorHost host, int number) {
            this.time = time;
            this.host = host;
            this.number = number;
            this.steps = new RunSteps(host.job(), host);
        }

        void handle(List<JsonObject> handler) {
            try {
                steps.run(job -> block(handler));
                host.end("is done");
            } catch (Exception e) {
                boolean isFinal = steps.advice().filter(RunAdvice::isFinal).isPresent()
                        || (e instanceof JobFailureException failure
                                && failure.delay().isEmpty());
                host.end((isFinal ? "fails for good with " : "fails with ")
                        + codeOf(e).orElse(e.toString()));
            }
        }

        private void block(List<JsonObject> ops) throws Exception {
            for (JsonObject op : ops) {
                if (op.number("from").orElse(1L) <= number
                        && number <= op.number("to").orElse(Long.MAX_VALUE)) {
                    play(op);
                }
            }
        }

        private void play(JsonObject op) throws Exception {
            if (op.string("step").isPresent()) {
                step(op.requiredString("step"), op);
            } else if (op.string("sleep").isPresent()) {
                steps.sleep(op.requiredString("sleep"), Duration.ofMillis(op.requiredLong("ms")));
            } else if (op.number("pause").isPresent()) {
                time.pass(Duration.ofMillis(op.requiredLong("pause")));
            } else if (op.string("throw").isPresent()) {
                throw new CallException(op.requiredString("throw"), "as planned");
            } else if (!op.objects("try").isEmpty()) {
                guard(op);
            } else if (!op.objects("all").isEmpty()) {
                List<FutureTask<String>> branches = op.objects("all").stream()
                        .map(each -> start(List.of(each)))
                        .toList();
                await(branches, op.bool("settles").orElse(false), DAY);
            } else if (!op.objects("race").isEmpty()) {
                steps.first(
                        "race",
                        StepValue.TEXT,
                        op.objects("race").stream()
                                .map(each -> branchOf(List.of(each)))
                                .toList());
            } else if (op.number("within").isPresent()) {
                limit(op);
            } else if (!op.objects("locked").isEmpty()) {
                time.passUntil(() -> !isLocked, DAY);
                isLocked = true;
                try {
                    block(op.objects("locked"));
                } finally {
                    isLocked = false;
                }
            } else {
                block(op.objects("do"));
            }
        }

        private void guard(JsonObject op) throws Exception {
            try {
                block(op.objects("try"));
            } catch (Exception e) {
                if (codeOf(e).isPresent()) {
                    block(op.objects("catch"));
                }
                if (codeOf(e).isEmpty() || op.bool("rethrow").orElse(false)) {
                    throw e;
                }
            }
        }

        private void limit(JsonObject op) throws Exception {
            FutureTask<String> body = start(op.objects("do"));
            await(List.of(body), false, Duration.ofMillis(op.requiredLong("within")));
            if (!body.isDone()) {
                if (op.bool("cancels").orElse(false)) {
                    body.cancel(true);
                    time.pass(Duration.ofMillis(1));
                    errors.clear();
                }
                block(op.objects("late"));
            }
        }

        private Callable<String> branchOf(List<JsonObject> ops) {
            return () -> {
                block(ops);
                return "won";
            };
        }

        private FutureTask<String> start(List<JsonObject> ops) {
            FutureTask<String> task = new FutureTask<>(() -> {
                try {
                    return branchOf(ops).call();
                } catch (Exception e) {
                    errors.add(e);
                    throw e;
                }
            });
            host.start(task);
            return task;
        }

        private void await(List<FutureTask<String>> branches, boolean settles, Duration limit) throws Exception {
            time.passUntil(
                    () -> branches.stream().allMatch(FutureTask::isDone) || !(settles || errors.isEmpty()), limit);
            if (!errors.isEmpty()) {
                throw errors.get(0);
            }
        }

        private void step(String name, JsonObject op) throws Exception {
            StepOption option = StepOption.attempts(
                    op.number("attempts").orElse(1L).intValue(),
                    Duration.ofMillis(op.number("backoff").orElse(1_000L)));
            option = op.bool("independent").orElse(false) ? option.and(StepOption.INDEPENDENT) : option;
            option = op.bool("keep").orElse(false) ? option.and(StepOption.KEEP_FAILURE) : option;
            try {
                steps.step(
                        name,
                        StepValue.TEXT,
                        Optional.of(option),
                        op.number("timeout").map(Duration::ofMillis),
                        () -> work(name, op));
                host.trace.add("gets " + name);
            } catch (Exception e) {
                codeOf(e).ifPresent(code -> host.trace.add("gets " + code + " from " + name));
                throw e;
            }
        }

        private String work(String name, JsonObject op) throws Exception {
            host.trace.add("works on " + name);
            int earlier = host.queue.tries.merge(name, 1, Integer::sum) - 1;
            String fate = op.strings("fails").stream().skip(earlier).findFirst().orElse("");
            block(op.objects("do"));
            time.pass(Duration.ofMillis(op.number("ms").orElse(0L)));
            return switch (fate) {
                case "" -> name;
                case "crash" -> {
                    host.end("crashes");
                    throw new CallException(CallException.CANCELLED, "as planned");
                }
                case "own" -> throw new OwnException(name);
                case "permanent" -> throw JobFailureException.permanent(fate, "as planned");
                case "busy" -> throw JobFailureException.retryAfter(Duration.ofSeconds(30), fate, "as planned");
                default -> throw new CallException(fate, "as planned");
            };
        }
    }
}
