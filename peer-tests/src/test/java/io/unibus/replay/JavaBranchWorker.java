package io.unibus.replay;

import io.unibus.client.CallException;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.SignalWait;
import io.unibus.client.job.StepOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** Runs handlers with branches with the Java client, in this process. */
final class JavaBranchWorker implements BranchWorker {
    private static final Logger LOG = Logger.getLogger(UnibusClient.class.getName());

    private final UnibusClient client;
    private final Interpreter.World world;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, Run> latestRuns = new ConcurrentHashMap<>();
    private final PaceListener paces = new PaceListener();
    private List<ServiceHandle> services = List.of();

    JavaBranchWorker(UnibusClient client, Interpreter.World world) {
        this.client = client;
        this.world = world;
        LOG.addHandler(paces);
    }

    @Override
    public void work(String room) {
        JobQueue queue = client.room(room).jobs();
        services = List.of(
                queue.work(ServiceOffer.named("handler").concurrency(128), this::handle),
                queue.work("child", job -> job.reply(job.text())));
    }

    @Override
    public void stop() {
        services.forEach(ServiceHandle::close);
    }

    private void handle(IncomingJob job) throws Exception {
        Content content = Content.parse(job.text());
        Run run = new Run(job, content.key(), Integer.parseInt(world.report(content.key(), 0, "run", 0, "-")));
        latestRuns.put(job.id(), run);
        try {
            job.reply(run.play(content.handler()));
        } finally {
            run.report("over", 0, "-");
        }
    }

    /** Returns the outcome for an error, with the delay of one that asks for a retry. */
    private static String outcomeOf(Exception error) {
        String delay = error instanceof JobFailureException failure
                ? failure.delay().map(time -> "-" + time.toMillis()).orElse("")
                : "";
        return JavaInterpreter.outcomeOf(error) + delay;
    }

    private static Exception causeOf(ExecutionException error) {
        return error.getCause() instanceof Exception cause ? cause : error;
    }

    @Override
    public void close() {
        client.close();
        threads.shutdownNow();
        LOG.removeHandler(paces);
    }

    /** The error that the handlers catch by its class. */
    private static final class DeclinedException extends Exception {
        private static final long serialVersionUID = 1L;

        final int id;

        DeclinedException(int id) {
            super("as planned");
            this.id = id;
        }
    }

    /** Reports the warnings about replays that have diverged. */
    private final class PaceListener extends Handler {
        @Override
        public void publish(LogRecord line) {
            if (line.getMessage().contains(" pace")) {
                Run run = latestRuns.get(String.valueOf(line.getParameters()[0]));
                if (run != null) {
                    run.report(PACE, 0, new SimpleFormatter().formatMessage(line));
                }
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }

    /** One run of a handler. */
    private final class Run {
        private final IncomingJob job;
        private final long key;
        private final int number;
        private final List<Semaphore> locks = List.of(new Semaphore(1, true), new Semaphore(1, true));
        private final Map<Integer, Semaphore> semaphores = new ConcurrentHashMap<>();

        Run(IncomingJob job, long key, int number) {
            this.job = job;
            this.key = key;
            this.number = number;
        }

        String report(String event, int id, String outcome) {
            return world.report(key, number, event, id, outcome);
        }

        String play(BranchOp op) throws Exception {
            if (op instanceof BranchOp.Act act) {
                return act(act);
            } else if (op instanceof BranchOp.Crash crash) {
                return playUntilCrash(crash);
            } else if (op instanceof BranchOp.Reported reported) {
                return observe(reported.id(), () -> call(reported, "n" + reported.id()));
            } else if (op instanceof BranchOp.Catch guarded) {
                return guard(guarded);
            } else if (op instanceof BranchOp.CatchClass guarded) {
                return catchClass(guarded);
            } else if (op instanceof BranchOp.Lock locked) {
                return playWithPermit(locks.get(locked.lock()), locked.body());
            } else if (op instanceof BranchOp.Limit limit) {
                return playWithPermit(
                        semaphores.computeIfAbsent(limit.semaphore(), absent -> new Semaphore(limit.permits())),
                        limit.body());
            } else if (op instanceof BranchOp.Retry retry) {
                return retry(retry);
            } else if (op instanceof BranchOp.Timeout timeout) {
                return limit(timeout);
            } else if (op instanceof BranchOp.First first) {
                return job.first("n" + first.id(), branchesOf(op));
            } else if (op instanceof BranchOp.All all) {
                awaitAll(all);
            } else if (op instanceof BranchOp.Pause pause) {
                Thread.sleep(pause.millis());
            } else if (op instanceof BranchOp.Read) {
                Files.readAllBytes(Path.of("pom.xml"));
            } else {
                for (BranchOp part : op.parts()) {
                    play(part);
                }
            }
            return "-";
        }

        private String act(BranchOp.Act act) throws Exception {
            String side = play(act.body());
            Thread.sleep(act.pause());
            return observe(act.id(), () -> job.step("n" + act.id() + "-" + side, () -> work(act.id(), side)));
        }

        private String guard(BranchOp.Catch guarded) throws Exception {
            try {
                return play(guarded.body());
            } catch (CallException | JobFailureException e) {
                if (!outcomeOf(e).equals("!" + guarded.error())) {
                    throw e;
                }
                return guarded.error();
            }
        }

        private String catchClass(BranchOp.CatchClass guarded) throws Exception {
            try {
                return play(guarded.body());
            } catch (DeclinedException e) {
                return "declined" + e.id;
            }
        }

        private String playUntilCrash(BranchOp.Crash crash) throws Exception {
            CompletableFuture<Boolean> hasLeft = new CompletableFuture<>();
            var unused = hasLeft.completeOnTimeout(false, crash.millis(), TimeUnit.MILLISECONDS)
                    .thenAcceptAsync(
                            isOver -> {
                                if (!isOver && report("work", crash.id(), "-").startsWith("LOSE")) {
                                    job.giveUp();
                                }
                            },
                            threads);
            try {
                return play(crash.body());
            } finally {
                hasLeft.complete(true);
            }
        }

        private String playWithPermit(Semaphore semaphore, BranchOp body) throws Exception {
            semaphore.acquire();
            try {
                return play(body);
            } finally {
                semaphore.release();
            }
        }

        private String retry(BranchOp.Retry retry) throws Exception {
            String outcome = guard(new BranchOp.Catch("planned", retry.body()));
            if (!outcome.equals("planned")) {
                return outcome;
            }
            Thread.sleep(retry.pause());
            return play(retry.body());
        }

        private String limit(BranchOp.Timeout timeout) throws Exception {
            Future<String> body = threads.submit(() -> play(timeout.body()));
            try {
                body.get(timeout.millis(), TimeUnit.MILLISECONDS);
                return "timely";
            } catch (TimeoutException e) {
                report("late", 0, String.valueOf(timeout.millis()));
                return "late";
            } catch (ExecutionException e) {
                throw causeOf(e);
            } finally {
                if (timeout.cancels()) {
                    body.cancel(true);
                }
            }
        }

        /** Throws the first error at once, since another branch may wait for what the failed one would have caused. */
        private void awaitAll(BranchOp.All all) throws Exception {
            CompletionService<String> ends = new ExecutorCompletionService<>(threads);
            List<Future<String>> branches =
                    branchesOf(all).stream().map(ends::submit).toList();
            try {
                for (int i = 0; i < branches.size(); i++) {
                    ends.take().get();
                }
            } catch (ExecutionException e) {
                throw causeOf(e);
            } catch (InterruptedException e) {
                branches.forEach(branch -> branch.cancel(true));
                throw e;
            }
        }

        private List<Callable<String>> branchesOf(BranchOp op) {
            List<Callable<String>> branches = new ArrayList<>();
            for (BranchOp part : op.parts()) {
                String index = String.valueOf(branches.size());
                branches.add(() -> {
                    play(part);
                    return index;
                });
            }
            return branches;
        }

        private String observe(int id, Callable<String> call) throws Exception {
            report("begin", id, Long.toString(System.currentTimeMillis()));
            try {
                String outcome = call.call();
                report("end", id, outcome);
                return outcome;
            } catch (Exception e) {
                report("end", id, outcomeOf(e));
                throw e;
            }
        }

        private String call(BranchOp.Reported op, String name) throws Exception {
            if (op instanceof BranchOp.Step step) {
                return step(step);
            } else if (op instanceof BranchOp.Tried tried) {
                StepOption tries = StepOption.attempts(tried.attempts(), Duration.ofMillis(tried.backoff()));
                return job.step(name, tries, () -> work(tried.id(), "-"));
            } else if (op instanceof BranchOp.Outer outer) {
                return job.step(name, () -> play(outer.body()));
            } else if (op instanceof BranchOp.Join join) {
                JobRequest child = JobRequest.to("child").text("v" + op.id()).delay(Duration.ofMillis(join.millis()));
                return job.join(List.of(job.spawn(name, child))).get(0).text();
            } else if (op instanceof BranchOp.Signal signal) {
                SignalWait wait = SignalWait.named(name);
                return job.waitForSignal(signal.limit()
                                .map(Duration::ofMillis)
                                .map(wait::timeout)
                                .orElse(wait))
                        .map(JobSignal::text)
                        .orElse("none");
            } else if (op instanceof BranchOp.Ask ask) {
                JobQuestion question = JobQuestion.of(name, "Well?");
                return job.ask(ask.limit()
                                .map(Duration::ofMillis)
                                .map(question::timeout)
                                .orElse(question))
                        .map(answer -> answer.text())
                        .orElse("none");
            } else if (op instanceof BranchOp.Sleep sleep) {
                job.sleep(name, Duration.ofMillis(sleep.millis()));
                return "-";
            } else if (op instanceof BranchOp.Withdraw withdraw) {
                job.withdraw("n" + withdraw.question());
                return "-";
            }
            return work(op.id(), "-");
        }

        private String step(BranchOp.Step step) throws Exception {
            Callable<String> work = () -> work(step.id(), "-");
            if (step.limit().isPresent()) {
                return job.step(step.name(), Duration.ofMillis(step.limit().get()), work);
            }
            return step.keepsFailure()
                    ? job.step(step.name(), StepOption.KEEP_FAILURE, work)
                    : job.step(step.name(), work);
        }

        private String work(int id, String side) throws InterruptedException, DeclinedException {
            String[] words = report("work", id, side).split(" ", 2);
            Thread.sleep(Long.parseLong(words[1]));
            return switch (BranchOp.Fate.valueOf(words[0])) {
                case OK -> "v" + id;
                case THROW, THROW_ALWAYS -> throw new CallException("planned", "as planned");
                case DECLINE -> throw new DeclinedException(id);
                case BUSY -> throw JobFailureException.retryAfter(Duration.ofMillis(250), "busy", "as planned");
                case LOSE -> {
                    job.giveUp();
                    throw new CallException("abandoned", "as planned");
                }
            };
        }
    }
}
