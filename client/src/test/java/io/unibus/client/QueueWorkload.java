package io.unibus.client;

import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.job.BulkSubmitException;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The programs of a {@code QueueScenario}: they submit, control and run jobs, and note what they see. */
public final class QueueWorkload {
    public static final Duration LEASE = Duration.ofSeconds(15);
    public static final Duration TICK = Duration.ofSeconds(20);
    public static final int STARTS = 2;
    public static final Duration PERIOD = Duration.ofSeconds(10);

    private static final Duration MOMENT = Duration.ofMillis(20);

    /** The behaviour of a handler, with the outcome and the last attempt that it has if no fault interferes. */
    public enum Plan {
        QUICK("done", 1),
        SLOW("done", 1),
        STEPS("done", 1),
        FLAKY("done", 2),
        BAD("bad", 1),
        STUCK("time-limit", 2);

        public final String outcome;
        public final int attempts;

        Plan(String outcome, int attempts) {
            this.outcome = outcome;
            this.attempts = attempts;
        }
    }

    /** A submission that has succeeded. Its outcome is a result's text or an error's code, or empty if the wait has failed. */
    public record Accepted(JobHandle job, long at, SimulatedProcess run, CompletableFuture<String> outcome) {}

    /** One run of a handler. */
    public record Start(IncomingJob job, long at, SimulatedProcess run, CompletableFuture<Long> end) {
        public Plan plan() {
            return Plan.valueOf(job.text().strip());
        }

        public Optional<String> group() {
            return Optional.ofNullable(job.headers().get("group"));
        }
    }

    public final List<Accepted> accepted = new ArrayList<>();
    public final List<Start> starts = new ArrayList<>();
    public final List<Start> interrupted = new ArrayList<>();
    public final Map<String, Set<String>> stepValues = new HashMap<>();

    /** The jobs that somebody has tried to cancel, retry or forget. */
    public final Set<String> controlled = new HashSet<>();

    private final SimulatedTime time;
    private final SimulatedRoom room;

    public QueueWorkload(SimulatedTime time, SimulatedRoom room) {
        this.time = time;
        this.room = room;
    }

    /** Uses the queue on a thread of a peer, so that faults and other requests can come in between. */
    public void use(SimulatedPeer peer, Consumer<JobQueue> request) {
        peer.process().executor(ClientRuntime.Work.CALLS).execute(() -> {
            try {
                if (peer.canUse(room)) {
                    request.accept(peer.in(room).jobs());
                }
            } catch (ClientException e) {
                peer.note("fails with " + e.getClass().getSimpleName());
            }
        });
    }

    public void work(SimulatedPeer peer) {
        SimulatedProcess run = peer.process();
        JobHandler handler = job -> handle(peer, new Start(job, time.nanos(), run, new CompletableFuture<>()));
        use(peer, queue -> {
            queue.work(ServiceOffer.named("work").concurrency(1 + time.random().nextInt(4)), handler);
            queue.work(ServiceOffer.named("limited").rateLimit(STARTS, PERIOD), handler);
        });
    }

    private void handle(SimulatedPeer peer, Start start) throws Exception {
        peer.note("begins " + start.plan() + " " + start.job());
        starts.add(start);
        try {
            follow(start, start.job(), start.job().id() + " in start " + starts.size());
        } catch (ClientClosedException e) {
            peer.note("is interrupted in " + start.job());
            interrupted.add(start);
            throw e;
        } finally {
            start.end().complete(time.nanos());
        }
    }

    private void follow(Start start, IncomingJob job, String value) throws Exception {
        Plan plan = start.plan();
        if (plan == Plan.STEPS) {
            String stored = job.step("first", () -> value);
            stepValues.computeIfAbsent(job.id(), first -> new HashSet<>()).add(stored);
            job.progress("half");
            job.sleep("nap", time.upTo(LEASE.multipliedBy(3)));
        }
        Duration length = time.upTo(plan == Plan.SLOW ? LEASE.multipliedBy(3) : MOMENT);
        start.run().await(() -> false, plan == Plan.STUCK ? Duration.ofDays(1) : length);
        if (plan == Plan.BAD) {
            throw JobFailureException.permanent("bad", value);
        }
        if (plan == Plan.FLAKY && job.attempt() == 1) {
            throw new CallException("flaky", value);
        }
        job.reply("done " + value);
    }

    public void submit(SimulatedPeer peer) {
        boolean isLimited = time.chance(0.2);
        List<JobRequest> requests = Stream.generate(() -> isLimited ? request("limited", Plan.QUICK) : randomRequest())
                .limit(1 + time.random().nextInt(4))
                .toList();
        submit(peer, requests);
    }

    /** Submits more than the queue can hold at once. */
    public void flood(SimulatedPeer peer) {
        submit(
                peer,
                Collections.nCopies(
                        3,
                        request("work", Plan.QUICK)
                                .text(Plan.QUICK + " ".repeat(300_000))
                                .delay(LEASE)));
    }

    private void submit(SimulatedPeer peer, List<JobRequest> requests) {
        SimulatedProcess run = peer.process();
        Consumer<JobHandle> await = job -> {
            peer.note("has submitted " + job.id());
            accepted.add(new Accepted(job, time.nanos(), run, job.result().handle(QueueWorkload::outcomeOf)));
        };
        use(peer, queue -> {
            try {
                queue.submitAll(requests).forEach(await);
            } catch (BulkSubmitException e) {
                e.accepted().forEach(await);
            }
        });
    }

    private static String outcomeOf(JobResult result, Throwable failure) {
        if (failure instanceof CallException error) {
            return error.code();
        }
        return failure == null ? result.text() : "";
    }

    private static JobRequest request(String service, Plan plan) {
        JobRequest request =
                JobRequest.to(service).text(plan.name()).lease(LEASE).attempts(2);
        return plan == Plan.STUCK ? request.timeLimit(Duration.ofSeconds(2)) : request;
    }

    private JobRequest randomRequest() {
        String name = time.oneOf(List.of("a", "b"));
        JobRequest request = request("work", time.oneOf(List.of(Plan.values())))
                .priority(time.random().nextInt(3));
        request = time.chance(0.3) ? request.key(name) : request;
        request = time.chance(0.2) ? request.delay(time.upTo(Duration.ofMinutes(1))) : request;
        return time.chance(0.35) ? request.group(name).header("group", name) : request;
    }

    public void control(SimulatedPeer peer) {
        use(peer, queue -> {
            List<JobInfo> jobs = queue.list().stream()
                    .filter(job -> job.service().equals("work"))
                    .toList();
            if (!jobs.isEmpty()) {
                JobInfo job = time.oneOf(jobs);
                controlled.add(job.id());
                Consumer<JobHandle> ofFailed = time.chance(0.5) ? JobHandle::retry : JobHandle::forget;
                queue.find(job.id()).ifPresent(job.state() == JobInfo.State.FAILED ? ofFailed : JobHandle::cancel);
            }
        });
    }

    /** Stores the one schedule again, as a program does at each start. */
    public void schedule(SimulatedPeer peer) {
        use(
                peer,
                queue -> queue.schedule(
                        "clock",
                        "*/" + TICK.toSeconds() + " * * * * *",
                        ZoneId.of("UTC"),
                        request("work", Plan.QUICK)));
    }
}
