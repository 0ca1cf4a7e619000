package io.unibus.replay;

import io.unibus.client.BusRoom;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testing.TestBus;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Takes generated handlers to their ends, in real queues or as fake jobs. The interpreter works as the user {@code worker}. */
final class ReplayDriver implements Interpreter.World, AutoCloseable {
    private static final int JOBS_OF_A_QUEUE = 1_000;
    private static final RoomPolicy QUEUE =
            RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofHours(1), 64 << 20));
    private static final JobRequest REQUEST =
            JobRequest.to("handler").attempts(100).backoff(Duration.ofMillis(1));

    private final TestBus bus;
    private final Map<Long, Trial> trials = new ConcurrentHashMap<>();
    private final ExecutorService people = Executors.newFixedThreadPool(64);

    ReplayDriver(TestBus bus) {
        this.bus = bus;
    }

    @Override
    public String report(long seed, int run, String event, int id, String outcome) {
        return Objects.requireNonNull(trials.get(seed)).report(run, event, id, outcome);
    }

    List<Trial> runAsFakes(Interpreter interpreter, List<Long> seeds) {
        List<CompletableFuture<Trial>> running = seeds.stream()
                .map(seed -> CompletableFuture.supplyAsync(() -> runAsFake(interpreter, seed), people))
                .toList();
        return running.stream()
                .map(trial -> trial.orTimeout(2L * HangLimit.SECONDS, TimeUnit.SECONDS)
                        .join())
                .toList();
    }

    private Trial runAsFake(Interpreter interpreter, long seed) {
        AtomicLong time = new AtomicLong(); // a fake's time-out passes at once
        Trial trial = new Trial(
                "a fake", seed, HandlerGenerator.forFake(seed), interpreter.usesThreads(), () -> time.addAndGet(1_000));
        trials.put(seed, trial);
        List<Op.Wait> heard = trial.waits().stream()
                .filter(wait -> wait.sending() == Op.Sending.BEFORE_START)
                .toList();
        heard.forEach(wait -> trial.tell(wait.name() + " is stored", model -> {
            model.timesOf(wait).sending(0);
            model.timesOf(wait).stored(0);
        }));
        Interpreter.Script script = new Interpreter.Script(
                seed, List.of(), heard.stream().map(Op.Wait::name).toList(), answersOf(trial), trial.handler);
        boolean goesOn = true;
        while (goesOn) {
            goesOn = goesOnAfter(interpreter.runFake(script), trial) && !trial.hasFailed();
        }
        return trial;
    }

    private static List<Interpreter.Answer> answersOf(Trial trial) {
        return Op.find(Op.Ask.class, trial.handler)
                .filter(ask -> !ask.course().timesOut())
                .flatMap(ask -> Stream.of("v0", "v1").map(shown -> new Interpreter.Answer(ask.name(), " yes", shown)))
                .toList();
    }

    private static boolean goesOnAfter(String outcome, Trial trial) {
        if (outcome.equals("done")) {
            trial.tell("the fake job is done", ReplayModel::done);
            return false;
        }
        String event = "the fake job throws " + outcome;
        trial.tell(event, model -> model.attemptFailed(outcome));
        if (trial.ask(model -> model.isFinal(outcome))) {
            // The second run may be a probe, and the third one a retry, at which a fake reopens each failed child.
            return trial.countOf(event) < 3 && !trial.ask(ReplayModel::hasFailedChild);
        }
        if (outcome.startsWith("!flaky") || outcome.equals("!abandoned")) {
            return true;
        }
        // A fake reopens each failed child, whatever has followed its join.
        if (!trial.ask(model -> model.failed(outcome) && !model.hasFinalFailureOfChild())) {
            return false;
        }
        trial.tell("the fake job is retried", ReplayModel::retry);
        return true;
    }

    List<Trial> runInQueues(Interpreter interpreter, List<Long> seeds) {
        List<Trial> all = seeds.stream()
                .map(seed -> new Trial(
                        "a queue",
                        seed,
                        HandlerGenerator.forQueue(seed, parks(seed)),
                        interpreter.usesThreads(),
                        System::currentTimeMillis))
                .toList();
        all.forEach(trial -> trials.put(trial.seed, trial));
        for (int from = 0; from < all.size(); from += JOBS_OF_A_QUEUE) {
            try (UnibusClient owner = bus.connect("owner", UnibusClientBuilder::stateless)) {
                BusRoom room = owner.createRoom(Optional.empty(), QUEUE);
                room.invite(bus.profile("worker").identity().endpoint());
                List<JobDriver> jobs = submit(room, all.subList(from, Math.min(from + JOBS_OF_A_QUEUE, all.size())));
                interpreter.work(room.id().value());
                finish(jobs);
            }
        }
        return all;
    }

    /** Returns whether a job is left to park at each signal and question, which takes 5 s each time. */
    private static boolean parks(long seed) {
        return FullTier.isRunning() && seed % 2 == 0;
    }

    /** Fills a queue before its worker comes, which therefore knows each early signal and the removal of the guest. */
    private List<JobDriver> submit(BusRoom room, List<Trial> batch) {
        List<JobDriver> jobs = new ArrayList<>();
        try (UnibusClient guest = bus.connect("guest", UnibusClientBuilder::stateless)) {
            room.invite(guest.endpoint());
            List<JobHandle> handles = room.jobs()
                    .submitAll(batch.stream()
                            .map(trial -> new Interpreter.Script(
                                    trial.seed, List.of(guest.endpoint().nkey()), List.of(), List.of(), trial.handler))
                            .map(script -> REQUEST.text(script.toJson()))
                            .toList());
            JobQueue ofGuest = guest.room(room.id()).jobs();
            for (JobHandle handle : handles) {
                Trial trial = batch.get(jobs.size());
                JobDriver job = new JobDriver(trial, handle, parks(trial.seed));
                job.prepare(() -> ofGuest.find(handle.id()).orElseThrow());
                jobs.add(job);
            }
        }
        room.remove(bus.profile("guest").identity().endpoint());
        return jobs;
    }

    /** Advances all jobs side by side. They hang if none of them ends within the limit. */
    private void finish(List<JobDriver> jobs) {
        Map<JobDriver, CompletableFuture<?>> open = new HashMap<>();
        jobs.forEach(job -> open.put(job, CompletableFuture.completedFuture(true)));
        boolean moves = true;
        while (moves && !open.isEmpty()) {
            moves = Polling.everyMillis(20).holdsWithin(HangLimit.DURATION, () -> {
                open.replaceAll((job, last) ->
                        last.isDone() && job.isDue() ? CompletableFuture.runAsync(job::advance, people) : last);
                return open.entrySet()
                        .removeIf(each ->
                                each.getValue().isDone() && each.getKey().isOver());
            });
        }
        open.keySet().forEach(JobDriver::giveUp);
    }

    @Override
    public void close() {
        people.shutdownNow();
    }
}
