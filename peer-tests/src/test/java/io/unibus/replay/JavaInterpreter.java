package io.unibus.replay;

import io.unibus.client.CallException;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.JobSleepException;
import io.unibus.client.job.JsonCodec;
import io.unibus.client.job.SignalWait;
import io.unibus.client.job.StepOption;
import io.unibus.protocol.Endpoint;
import io.unibus.testing.FakeJob;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs generated handlers with the Java client, in this process. */
final class JavaInterpreter implements Interpreter {
    /** Writes the texts of the scripts, which need no escapes. */
    private static final JsonCodec<String> WORDS = JsonCodec.of(
            text -> ('"' + Objects.requireNonNull(text) + '"').getBytes(StandardCharsets.UTF_8),
            json -> new String(json, 1, json.length - 2, StandardCharsets.UTF_8));

    private final UnibusClient client;
    private final World world;
    private final ExecutorService branches = Executors.newCachedThreadPool();
    private final Map<Long, FakeJob> fakes = new ConcurrentHashMap<>();

    JavaInterpreter(UnibusClient client, World world) {
        this.client = client;
        this.world = world;
    }

    @Override
    public void work(String room) {
        JobQueue queue = client.room(room).jobs();
        queue.work("child", this::child);
        queue.work("twin", this::child);
        queue.work(ServiceOffer.named("handler").concurrency(64), this::handle);
    }

    @Override
    public String runFake(Script script) {
        FakeJob fake = fakes.computeIfAbsent(script.seed(), first -> fakeOf(script));
        try {
            return fake.run(this::handle).text();
        } catch (Exception e) {
            return outcomeOf(e);
        }
    }

    private FakeJob fakeOf(Script script) {
        FakeJob fake = new FakeJob(script.toJson()).childHandler("child", this::child);
        script.signals().forEach(name -> fake.signal(name, "yes"));
        script.answers().forEach(answer -> fake.answer(answer.name(), answer.text(), answer.comment()));
        return fake;
    }

    private void handle(IncomingJob job) throws Exception {
        Script script = Script.parse(job.text());
        String answer = world.report(script.seed(), 0, "run", 0, "-");
        Run run = new Run(
                job,
                script,
                Stream.of(answer.split(" ", -1)).map(Integer::valueOf).toList());
        try {
            job.reply(run.block(script.handler()));
        } finally {
            run.report("over", 0, "-");
        }
    }

    private void child(IncomingJob job) {
        String[] words = job.text().split(" ", -1);
        job.reply(String.valueOf(
                meet(job, world.report(Long.parseLong(words[0]), 0, "work", Integer.parseInt(words[1]), "-"))));
    }

    private static @Nullable String meet(IncomingJob job, String fate) {
        String[] words = fate.split(" ", 2);
        return switch (Op.Fate.valueOf(words[0])) {
            case OK -> words[1];
            case INVALID -> null;
            case LARGE -> "x".repeat(17 << 20);
            case THROW -> throw new CallException(words[1], "as planned");
            case FAIL -> throw JobFailureException.permanent(words[1], "as planned");
            case LOSE -> {
                job.giveUp();
                throw new CallException(words[1], "as planned");
            }
        };
    }

    static String outcomeOf(Exception error) {
        if (error instanceof JobFailureException failure) {
            return "!" + failure.code();
        }
        if (error instanceof CallException failure) {
            return "!" + failure.code();
        }
        return error instanceof JobSleepException ? "!asleep" : "!" + error;
    }

    @Override
    public boolean usesThreads() {
        return true;
    }

    @Override
    public void close() {
        client.close();
        branches.shutdownNow();
    }

    /** One run of a handler. */
    private final class Run {
        private final IncomingJob job;
        private final Script script;
        private final int number;
        private final List<Integer> changes;
        private final Map<Integer, String> outcomes = new ConcurrentHashMap<>();
        private final Map<Integer, List<ChildJob>> children = new ConcurrentHashMap<>();

        Run(IncomingJob job, Script script, List<Integer> answer) {
            this.job = job;
            this.script = script;
            this.number = answer.get(0);
            this.changes = answer.subList(1, answer.size());
        }

        String report(String event, int id, String outcome) {
            return world.report(script.seed(), number, event, id, outcome);
        }

        String block(List<Op> block) throws Exception {
            for (Op op : block) {
                if (op instanceof Op.If choice) {
                    block(
                            outcomes.getOrDefault(choice.call(), "").contains(choice.contains())
                                    ? choice.body()
                                    : choice.otherwise());
                } else if (op instanceof Op.Try guarded) {
                    guard(guarded);
                } else if (op instanceof Op.Added added) {
                    block(changes.contains(added.step().id()) ? List.of(added.step()) : List.of());
                } else if (op instanceof Op.All all) {
                    branch(all);
                } else {
                    observe((Op.Call) op);
                }
            }
            return "done";
        }

        private void guard(Op.Try guarded) throws Exception {
            try {
                block(guarded.body());
            } catch (Exception e) {
                block(guarded.recovery());
                if (guarded.rethrows()) {
                    throw e;
                }
            }
        }

        private void branch(Op.All all) throws Exception {
            List<Callable<String>> tasks = new ArrayList<>();
            all.blocks().forEach(block -> tasks.add(() -> block(block)));
            try {
                for (Future<String> task : branches.invokeAll(tasks)) {
                    task.get();
                }
            } catch (ExecutionException e) {
                throw e.getCause() instanceof Exception cause ? cause : e;
            }
        }

        private void observe(Op.Call op) throws Exception {
            report("begin", op.id(), "-");
            try {
                String outcome = call(op);
                outcomes.put(op.id(), outcome);
                report("end", op.id(), outcome);
            } catch (Exception e) {
                report("end", op.id(), outcomeOf(e));
                throw e;
            }
        }

        private String call(Op.Call op) throws Exception {
            if (op instanceof Op.Step step) {
                return step(step);
            } else if (op instanceof Op.Join join) {
                return join(join).collect(Collectors.joining(",", "[", "]"));
            } else if (op instanceof Op.Wait wait) {
                return waitFor(wait);
            } else if (op instanceof Op.Ask ask) {
                return ask(ask);
            } else if (op instanceof Op.Spawn spawn) {
                children.put(spawn.id(), spawn(spawn));
            } else if (op instanceof Op.Sleep sleep) {
                job.sleep(sleep.name(), Duration.ofMillis(sleep.millis()));
            } else if (op instanceof Op.Misuse) {
                job.progress("x".repeat(300));
            } else {
                meet(job, report("work", op.id(), "-"));
            }
            return "-";
        }

        @SuppressWarnings("NullAway") // null is the value that the codec refuses
        private String step(Op.Step step) throws Exception {
            Callable<String> work = () -> {
                if (step.emits()) {
                    job.emit("<" + step.id());
                }
                block(step.body());
                String value = meet(job, report("work", step.id(), "-"));
                if (step.emits()) {
                    job.emit(step.id() + ">");
                }
                return value;
            };
            if (step.attempts() > 1) {
                return job.jsonStep(
                        step.name(), WORDS, StepOption.attempts(step.attempts(), Duration.ofMillis(1)), work);
            }
            return step.keepsFailure()
                    ? job.jsonStep(step.name(), WORDS, StepOption.KEEP_FAILURE, work)
                    : job.jsonStep(step.name(), WORDS, work);
        }

        private List<ChildJob> spawn(Op.Spawn spawn) {
            Map<String, JobRequest> requests = new LinkedHashMap<>();
            for (Op.Child child : changes.contains(spawn.id()) ? spawn.later() : spawn.children()) {
                String content = script.seed() + " " + child.id() + " " + child.stamp();
                requests.put(
                        "k" + child.id(),
                        JobRequest.to(child.service()).text(content).backoff(Duration.ofMillis(1)));
            }
            return switch (spawn.naming()) {
                case SINGLE ->
                    List.of(job.spawn(spawn.name(), requests.values().iterator().next()));
                case BY_INDEX -> job.spawnAll(spawn.name(), List.copyOf(requests.values()));
                case BY_KEY -> job.spawnAll(spawn.name(), requests);
            };
        }

        private Stream<String> join(Op.Join join) {
            List<ChildJob> joined = Objects.requireNonNull(children.get(join.spawn()));
            return join.raises()
                    ? job.join(joined).stream().map(JobResult::text)
                    : job.joinOutcomes(joined, join.millis().map(Duration::ofMillis)).stream()
                            .map(each -> each.error()
                                    .map(JavaInterpreter::outcomeOf)
                                    .orElseGet(() -> each.orThrow().text()));
        }

        private String ask(Op.Ask op) {
            int version = Collections.frequency(changes, op.id());
            JobQuestion question = JobQuestion.of(op.name(), "v" + version).choices(List.of("Yes"));
            if (version == 0) {
                question = op.millis()
                        .map(Duration::ofMillis)
                        .map(question::timeout)
                        .orElse(question);
            }
            return job.ask(question)
                    .map(answer -> answer.text() + "-" + answer.comment().orElse(""))
                    .orElse("none");
        }

        private String waitFor(Op.Wait op) {
            SignalWait wait = SignalWait.named(op.name());
            if (op.sending() == Op.Sending.BY_FORMER_MEMBER) {
                wait = wait.allow(script.allow().stream().map(Endpoint::parse).toList());
            }
            wait = op.millis().map(Duration::ofMillis).map(wait::timeout).orElse(wait);
            return job.waitForSignal(wait).map(JobSignal::text).orElse("none");
        }
    }
}
