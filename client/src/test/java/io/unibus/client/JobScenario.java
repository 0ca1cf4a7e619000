package io.unibus.client;

import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The jobs and faults that one seed chooses for a {@link SimulatedWorld}, in which everybody submits and works. Used once. */
final class JobScenario implements SeededScenario {
    private static final int STEPS = 30;
    private static final int ATTEMPTS = 3;
    private static final Duration MOMENT = Duration.ofMillis(20);
    private static final Duration LEASE = Duration.ofSeconds(10);
    private static final Duration LONGEST_FAULT = Duration.ofSeconds(40);

    /** The wait of one run of a peer for a job. */
    private record Wait(SimulatedPeer peer, SimulatedProcess run, JobHandle job, CompletableFuture<String> outcome) {}

    private final SimulatedWorld world;
    private final SimulatedTime time;
    private final SimulatedRoom room;
    /** True if no fault can cost a lease, so that each job must run once. */
    private final boolean isMild;
    /** True if the history expires or goes back, so that jobs may vanish or run anew. Waits must end and readers agree even so. */
    private final boolean losesRecords;

    private final List<Consumer<SimulatedPeer>> faults = new ArrayList<>();
    private final Map<String, SimulatedPeer> submitters = new LinkedHashMap<>();
    private final Map<String, Long> submittedAt = new HashMap<>();
    private final List<Wait> waits = new ArrayList<>();
    private final Set<String> begun = new HashSet<>();
    private final Set<String> produced = new HashSet<>();
    private final List<String> broken = new ArrayList<>();
    private List<JobInfo> jobs = List.of();

    JobScenario(long seed) {
        this.world = new SimulatedWorld(seed);
        this.time = world.time;
        this.room = world.addRoom(SimulatedWorld.withHistory(true));
        this.isMild = time.chance(0.25);
        this.losesRecords = !isMild && time.chance(0.3);
    }

    @Override
    public List<String> trace() {
        return time.trace();
    }

    /** Returns the jobs as they were in the end. */
    List<JobInfo> jobs() {
        return jobs;
    }

    @Override
    public List<String> play() {
        try (SimulatedThreads threads = time.useThreads()) {
            chooseFaults();
            world.peers.forEach(this::start);
            for (int step = 0; step < STEPS; step++) {
                act(time.oneOf(world.peers));
                time.pass(time.upTo(time.oneOf(List.of(MOMENT, MOMENT, Duration.ofSeconds(1), LEASE))));
            }
            time.pass(LONGEST_FAULT);
            world.peers.stream().filter(peer -> !peer.isStarted()).forEach(this::start);
            world.settle();
            submitters.forEach((key, peer) -> submit(peer, key));
            for (int round = 0; round < 10 && !areAllOver(); round++) {
                time.pass(LONGEST_FAULT);
            }
            judge();
            check(threads.stuck() == 0, "a thread still waits");
            return List.copyOf(broken);
        }
    }

    private void chooseFaults() {
        if (!isMild) {
            faults.addAll(
                    List.of(this::pause, this::restart, this::restart, this::disturb, this::isolate, this::remove));
            faults.removeIf(fault -> time.chance(0.3));
        }
        if (losesRecords) {
            faults.addAll(List.of(
                    peer -> room.history().trimTo(time.random().nextInt(12)),
                    peer -> room.history().copy(),
                    peer -> world.restore(room)));
        }
        faults.addAll(List.of(
                peer -> time.after(time.upTo(MOMENT), () -> world.cut(peer)),
                peer -> world.rekey(room),
                peer -> peer.process().keepBusy(time.upTo(LONGEST_FAULT)),
                peer -> peer.process()
                        .setClockError(time.upTo(Duration.ofHours(2)).minusHours(1))));
    }

    private void act(SimulatedPeer peer) {
        if (!peer.isStarted()) {
            start(peer);
        } else if (time.chance(0.5)) {
            time.oneOf(faults).accept(peer);
        } else {
            do {
                String key = "job " + submitters.size();
                submitters.put(key, peer);
                submittedAt.put(key, time.nanos());
                submit(peer, key);
            } while (time.chance(0.3));
        }
    }

    private void start(SimulatedPeer peer) {
        peer.network.heal();
        peer.start();
        time.pass(Duration.ofSeconds(1));
        SimulatedProcess run = peer.process();
        ServiceOffer offer =
                ServiceOffer.named("work").concurrency(1 + time.random().nextInt(3));
        queueOf(peer).ifPresent(queue -> queue.work(offer, job -> handle(peer, run, job)));
    }

    private Optional<JobQueue> queueOf(SimulatedPeer peer) {
        return peer.canUse(room) && room.hasMember(peer.endpoint())
                ? Optional.of(peer.in(room).jobs())
                : Optional.empty();
    }

    private void handle(SimulatedPeer peer, SimulatedProcess run, IncomingJob job) {
        String attempt = job.text() + ", attempt " + job.attempt();
        peer.note("begins " + attempt);
        check(begun.add(job.id() + " " + job.attempt()) || losesRecords, attempt + " has run twice");
        long age = time.nanos() - submittedAt.getOrDefault(job.text(), Long.MAX_VALUE);
        check(age >= (job.attempt() - 1) * LEASE.toNanos(), attempt + " has not waited for the leases before it");
        run.await(() -> false, time.upTo(time.chance(0.4) ? LEASE.multipliedBy(2) : MOMENT));
        String outcome = attempt + " by " + peer.name;
        produced.add(outcome);
        if (time.chance(0.1)) {
            throw new CallException("refused", outcome);
        }
        job.reply(outcome);
    }

    private void submit(SimulatedPeer peer, String key) {
        peer.note("submits " + key);
        JobRequest request =
                JobRequest.to("work").text(key).key(key).lease(LEASE).attempts(ATTEMPTS);
        try {
            queueOf(peer).ifPresent(queue -> await(peer, queue.submit(request)));
        } catch (UnreachableException | OutcomeUnknownException e) {
            peer.note("fails with " + e.getClass().getSimpleName());
        }
    }

    private void await(SimulatedPeer peer, JobHandle job) {
        CompletableFuture<String> outcome = job.result().handle(JobScenario::outcomeOf);
        waits.add(new Wait(peer, peer.process(), job, outcome));
    }

    /** Returns what the handler has produced, or the code of another end; empty text when the wait itself has failed. */
    private static String outcomeOf(JobResult result, Throwable failure) {
        if (failure instanceof CallException error) {
            return error.code().equals("refused") ? String.valueOf(error.getMessage()) : error.code();
        }
        return failure == null ? result.text() : "";
    }

    private void pause(SimulatedPeer peer) {
        peer.note("is paused");
        peer.process().pause();
        time.after(time.upTo(LONGEST_FAULT), peer.process()::resume);
    }

    private void restart(SimulatedPeer peer) {
        if (time.chance(0.7)) {
            peer.kill();
        } else {
            peer.stop();
        }
    }

    private void isolate(SimulatedPeer peer) {
        world.cut(peer);
        peer.network.reachesBus = false;
        time.after(time.upTo(LONGEST_FAULT), peer.network::heal);
    }

    private void disturb(SimulatedPeer peer) {
        List<Double> shares = List.of(0.0, 0.3, 1.0);
        peer.note("has a bad network");
        peer.network.storageLoss = time.oneOf(shares);
        peer.network.deliveryLoss = time.oneOf(shares);
        peer.network.repetition = time.oneOf(shares);
        peer.network.requestFailure = time.oneOf(shares);
        peer.network.longestDelay = time.upTo(time.chance(0.3) ? Duration.ofSeconds(1) : MOMENT);
        time.after(time.upTo(LONGEST_FAULT), peer.network::heal);
    }

    private void remove(SimulatedPeer peer) {
        if (peer.equals(world.carol) && room.hasMember(peer.endpoint())) {
            world.remove(room, peer);
        }
    }

    private boolean areAllOver() {
        return queueOf(world.alice).orElseThrow().list().stream()
                .allMatch(job -> job.state() != JobInfo.State.WAITING && job.state() != JobInfo.State.RUNNING);
    }

    /** Compares what the peers have seen all along with what one reads that starts afterwards. */
    private void judge() {
        check(areAllOver(), "a job is still open");
        List<List<JobInfo>> views = world.peers.stream()
                .flatMap(peer -> queueOf(peer).stream())
                .map(JobQueue::list)
                .toList();
        time.pass(LEASE);
        waits.stream()
                .filter(wait -> wait.run().isRunning())
                .forEach(wait -> check(wait.outcome().isDone(), wait.peer().name + " still waits for a result"));
        world.bob.kill();
        start(world.bob);
        JobQueue fresh = queueOf(world.bob).orElseThrow();
        jobs = fresh.list();
        views.forEach(view -> check(withoutNames(view).equals(withoutNames(jobs)), "the readers disagree"));
        world.peers.forEach(peer -> peer.faults.forEach(fault -> broken.add(peer.name + " " + fault)));
        if (!losesRecords) {
            judgeKeys();
            jobs.forEach(job -> judge(job, fresh.find(job.id()).orElseThrow()));
        }
    }

    private void judgeKeys() {
        submitters.forEach((key, peer) -> {
            long count = jobs.stream()
                    .filter(job -> job.key().equals(Optional.of(key)))
                    .count();
            check(count == 1 || (count == 0 && !room.hasMember(peer.endpoint())), key + " exists " + count + " times");
        });
    }

    private void judge(JobInfo job, JobHandle handle) {
        String key = job.key().orElseThrow();
        CompletableFuture<String> read = handle.result().handle(JobScenario::outcomeOf);
        time.passUntil(read::isDone, LEASE);
        String outcome = read.getNow("none");
        check(
                outcome.equals(CallException.ABANDONED)
                        ? job.attempts() == ATTEMPTS
                        : produced.contains(outcome) && outcome.startsWith(key + ", attempt " + job.attempts()),
                key + " has after " + job.attempts() + " attempts the outcome " + outcome);
        check(!isMild || job.attempts() == 1, key + " has needed " + job.attempts() + " attempts");
        waits.stream()
                .filter(wait -> wait.job().id().equals(job.id()))
                .map(wait -> wait.outcome().getNow(""))
                .forEach(seen -> check(seen.isEmpty() || seen.equals(outcome), key + " also has the outcome " + seen));
    }

    /** Returns what readers must agree on. The name of a member who was removed meanwhile is not part of it. */
    private static List<List<Object>> withoutNames(List<JobInfo> view) {
        return view.stream()
                .map(job -> List.<Object>of(job.id(), job.state(), job.attempts(), job.worker(), job.error()))
                .toList();
    }

    private void check(boolean holds, String otherwise) {
        if (!holds) {
            broken.add(otherwise);
        }
    }
}
