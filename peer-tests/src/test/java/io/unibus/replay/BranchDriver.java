package io.unibus.replay;

import io.unibus.client.BusRoom;
import io.unibus.client.PlainQueues;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.OpenQuestion;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testing.TestBus;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Takes handlers with branches to their ends, hundreds at a time. Each call has a queue of its own. Workers are the user {@code worker}. */
final class BranchDriver implements Interpreter.World, AutoCloseable {
    /** The time for which no handler reports anything, before the open jobs count as hanging. */
    static final Duration PATIENCE = Duration.ofSeconds(Integer.getInteger("unibus.patience", HangLimit.SECONDS));

    private static final int MAX_OPEN_JOBS = 500;

    /** The first turn of a worker ends while most runs are idle. Each later one is longer, so that they also park. */
    private static final Duration FIRST_TURN = Duration.ofSeconds(2);

    private static final Duration CALM_BEFORE_UPGRADE = Duration.ofSeconds(2);
    private static final Polling POLLING = Polling.everyMillis(50);
    private static final HistoryPolicy LIMITS = new HistoryPolicy(Duration.ofHours(1), 64 << 20);
    private static final JobRequest REQUEST =
            JobRequest.to("handler").attempts(100).backoff(Duration.ofMillis(1));

    private final TestBus bus;
    private final Map<Long, BranchTrial> trialsByKey = new ConcurrentHashMap<>();
    private final ExecutorService people = Executors.newFixedThreadPool(32);
    private final AtomicLong lastKey = new AtomicLong();
    private final WorkerLag lag = new WorkerLag();
    private volatile long lastEvent;
    private boolean hasReleasedQueues;

    BranchDriver(TestBus bus) {
        this.bus = bus;
    }

    @Override
    public String report(long key, int run, String event, int id, String outcome) {
        BranchTrial trial = Objects.requireNonNull(trialsByKey.get(key));
        if (trial.isRight()) {
            lastEvent = System.nanoTime();
        }
        String answer = trial.report(run, event, id, outcome);
        lag.take(new WorkerLag.RunKey(key, run), event, id, answer);
        return answer;
    }

    /** Makes all later queues those of the last release, which its gateway can use. */
    void useReleasedQueues() {
        hasReleasedQueues = true;
    }

    /** Runs trials with workers that follow one another. The last one works to the end. */
    void run(List<BranchTrial> trials, List<BranchWorker> turns, Duration patience) {
        try (UnibusClient owner = bus.connect("owner", UnibusClientBuilder::stateless)) {
            Batch batch = new Batch(createQueue(owner), trials);
            for (int turn = 1; turn < turns.size(); turn++) {
                long end = System.nanoTime() + FIRST_TURN.multipliedBy(turn).toNanos();
                batch.work(turns.get(turn - 1), false, () -> System.nanoTime() - end > 0);
            }
            batch.finish(turns.get(turns.size() - 1), patience);
        }
    }

    /** Runs trials with one worker until all wait, and then with another. Returns those that the second one has continued, since the first may leave a job hanging. */
    List<BranchTrial> upgrade(List<BranchTrial> trials, BranchWorker before, BranchWorker after) {
        try (UnibusClient owner = bus.connect("owner", UnibusClientBuilder::stateless)) {
            Batch batch = new Batch(createQueue(owner), trials);
            batch.work(before, true, () -> isCalmFor(batch.haveAllBegun() ? CALM_BEFORE_UPGRADE : PATIENCE));
            batch.advance(true);
            Map<BranchTrial, Integer> runs = trials.stream()
                    .filter(BranchTrial::isRight)
                    .collect(Collectors.toMap(trial -> trial, trial -> trial.ask(EffectJudge::runs)));
            batch.finish(after, PATIENCE);
            return trials.stream()
                    .filter(trial -> trial.ask(EffectJudge::runs) > runs.getOrDefault(trial, Integer.MAX_VALUE))
                    .toList();
        }
    }

    private BusRoom createQueue(UnibusClient owner) {
        BusRoom room = hasReleasedQueues
                ? PlainQueues.createWithFlows(owner, bus.profile("owner").identity(), LIMITS)
                : owner.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withQueue(LIMITS));
        room.invite(bus.profile("worker").identity().endpoint());
        return room;
    }

    private boolean isCalmFor(Duration time) {
        return System.nanoTime() - lastEvent > time.toNanos();
    }

    @Override
    public void close() {
        people.shutdownNow();
    }

    /** The trials of one queue. */
    private final class Batch {
        private final BusRoom room;
        private final List<BranchTrial> unsubmitted;
        private final List<BranchJob> open = new ArrayList<>();

        Batch(BusRoom room, List<BranchTrial> trials) {
            this.room = room;
            this.unsubmitted = new ArrayList<>(trials);
        }

        void finish(BranchWorker worker, Duration patience) {
            work(worker, false, () -> {
                if (isCalmFor(patience)) {
                    open.forEach(BranchJob::giveUp);
                }
                return false;
            });
        }

        /** Lets a worker work until all trials are over, or its turn is. */
        void work(BranchWorker worker, boolean holdsJobs, BooleanSupplier isTurnOver) {
            worker.work(room.id().value());
            lastEvent = System.nanoTime();
            POLLING.await(
                    "the end of a worker's turn",
                    Duration.ofHours(1),
                    () -> advance(holdsJobs) || isTurnOver.getAsBoolean());
            open.forEach(job -> job.trial.note("the worker stops"));
            worker.stop();
            open.forEach(job -> job.trial.tell("the worker has stopped", EffectJudge::workerStopped));
        }

        /** Does what is due, and returns whether all trials are over. */
        boolean advance(boolean holdsJobs) {
            Map<String, List<OpenQuestion>> questions =
                    room.jobs().questions().stream().collect(Collectors.groupingBy(OpenQuestion::job));
            for (BranchJob job : List.copyOf(open)) {
                if (job.advance(questions.getOrDefault(job.handle.id(), List.of()), holdsJobs)) {
                    open.remove(job);
                    if (!job.trial.isRight()) {
                        job.handle.cancel(); // it may hold a slot
                    }
                }
            }
            if (!unsubmitted.isEmpty() && open.size() < MAX_OPEN_JOBS) {
                submit(unsubmitted.subList(0, Math.min(unsubmitted.size(), MAX_OPEN_JOBS - open.size())));
            }
            return open.isEmpty();
        }

        private void submit(List<BranchTrial> next) {
            List<JobRequest> requests = new ArrayList<>();
            for (BranchTrial trial : next) {
                long key = lastKey.incrementAndGet();
                trialsByKey.put(key, trial);
                trial.excuseTimersIf(lag::isHigh);
                requests.add(REQUEST.text(new BranchWorker.Content(key, trial.handler).toJson()));
            }
            for (JobHandle handle : room.jobs().submitAll(requests)) {
                open.add(new BranchJob(next.remove(0), handle, people));
            }
            lastEvent = System.nanoTime();
        }

        boolean haveAllBegun() {
            return open.stream().allMatch(job -> job.trial.ask(EffectJudge::runs) > 0);
        }
    }
}
