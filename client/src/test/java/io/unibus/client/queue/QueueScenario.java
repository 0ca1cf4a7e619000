package io.unibus.client.queue;

import io.unibus.client.CallException;
import io.unibus.client.QueueFaults;
import io.unibus.client.QueueReplay;
import io.unibus.client.QueueWorkload;
import io.unibus.client.SeededScenario;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedQueue;
import io.unibus.client.SimulatedRoom;
import io.unibus.client.SimulatedThreads;
import io.unibus.client.SimulatedTime;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The faults that one seed chooses for a queue under a {@link QueueWorkload}, and the judgement of what its programs saw. Used once. */
final class QueueScenario implements SeededScenario {
    private static final int STEPS = 50;
    private static final Duration MOMENT = Duration.ofMillis(20);
    private static final Duration LONGEST_FAULT = QueueFaults.LONGEST_FAULT;

    /** Short, so that sweeps make a cut every half minute. */
    private static final Duration MAX_AGE = Duration.ofMinutes(2);

    private final SimulatedWorld world;
    private final SimulatedTime time;
    private final SimulatedRoom room;
    private final SimulatedQueue storage;
    private final QueueWorkload load;
    private final List<String> broken = new ArrayList<>();
    private final QueueJudge judge = new QueueJudge(MAX_AGE, broken);
    private final QueueFaults faults;

    /** True if no fault can cost a lease or delay a take, so that each job must follow its plan. */
    private final boolean isMild;

    /** The oldest position of the log when all waits had ended. */
    private long firstKept;

    QueueScenario(long seed) {
        this.world = new SimulatedWorld(seed);
        this.time = world.time;
        this.room = world.addQueue(MAX_AGE);
        this.storage = world.node.queue(room);
        this.load = new QueueWorkload(time, room);
        this.isMild = seed % 4 == 0;
        this.faults = new QueueFaults(world, room, load::work);
        faults.choose(isMild, seed % 4 == 3, seed % 8 < 2 || seed % 16 == 15);
    }

    @Override
    public List<String> trace() {
        return time.trace();
    }

    /** Returns the records, verdicts and faults that have occurred. */
    Set<String> covered() {
        return judge.covered;
    }

    @Override
    public List<String> play() {
        try (SimulatedThreads threads = time.useThreads()) {
            world.peers.forEach(faults::start);
            String patient = queueOf(world.carol)
                    .submit(JobRequest.to("limited").text("next month").delay(Duration.ofDays(30)))
                    .id();
            load.schedule(world.bob);
            for (int step = 0; step < STEPS; step++) {
                act(time.oneOf(faults.members()));
                time.pass(time.upTo(time.oneOf(List.of(MOMENT, MOMENT, Duration.ofSeconds(1), QueueWorkload.LEASE))));
            }
            settle();
            check(threads.stuck() == 0, "a thread still waits");
            judgeReaders(patient);
            new QueueReplay(room, world.alice.identity).run(judge);
            judge.courses.forEach((id, course) ->
                    check(course.isOpen == id.toString().equals(patient), id + " has not ended, or too early"));
            load.accepted.forEach(this::judgeOutcome);
            judgeHandlers();
            return broken.stream().distinct().toList();
        }
    }

    private JobQueue queueOf(SimulatedPeer peer) {
        return peer.in(room).jobs();
    }

    private void act(SimulatedPeer peer) {
        if (!peer.isStarted()) {
            faults.start(peer);
        } else if (time.chance(0.45)) {
            covered().add(faults.strike(peer));
        } else if (time.chance(0.6)) {
            load.submit(peer);
        } else if (time.chance(0.8)) {
            load.control(peer);
        } else if (time.chance(0.7)) {
            load.schedule(peer);
        } else {
            load.flood(peer);
        }
    }

    private void settle() {
        time.pass(LONGEST_FAULT);
        faults.members().stream().filter(peer -> !peer.isStarted()).forEach(faults::start);
        world.settle();
        queueOf(world.alice).unschedule("clock");
        for (int round = 0; round < 20 && openJobsOf(world.alice).size() > 1; round++) {
            time.pass(LONGEST_FAULT);
        }
        time.pass(QueueWorkload.LEASE);
    }

    private List<String> openJobsOf(SimulatedPeer peer) {
        return queueOf(peer).list().stream()
                .filter(job -> job.state() != JobInfo.State.FAILED)
                .map(JobInfo::id)
                .toList();
    }

    /** Requires that all have the job for next month, also a newcomer who starts from a checkpoint in a new epoch. */
    private void judgeReaders(String patient) {
        firstKept = room.history().first();
        storage.trim(0);
        world.rekey(room);
        SimulatedPeer newcomer = world.invite(room, "erin");
        faults.start(newcomer);
        faults.members()
                .forEach(peer -> check(openJobsOf(peer).equals(List.of(patient)), peer.name + " has other open jobs"));
        check(
                queueOf(newcomer).find(patient).flatMap(JobHandle::request).isPresent(),
                "the waiting job has lost its content");
        for (SimulatedPeer peer : world.peers) {
            peer.faults.forEach(fault -> broken.add(peer.name + " " + fault));
            check(peer.falseCheckpoints.isEmpty(), peer.name + " calls an honest checkpoint false");
        }
    }

    private void judgeOutcome(QueueWorkload.Accepted accepted) {
        String id = accepted.job().id();
        check(accepted.outcome().isDone() || !accepted.run().isRunning(), id + " is still awaited");
        // A client may learn of the restore only when its own fault has ended.
        boolean mayPrecedeRestore =
                faults.restoredAt > 0 && accepted.at() < faults.restoredAt + LONGEST_FAULT.toNanos();
        QueueJudge.Course course = judge.courses.get(BinaryId.parse(id));
        if (course == null) {
            check(mayPrecedeRestore && accepted.at() >= faults.copiedAt, id + " was accepted and is lost");
            return;
        }
        String seen = accepted.outcome().getNow("");
        boolean isExcused = switch (seen) {
            case "" ->
                faults.stopped.contains(accepted.run()) || !accepted.run().isRunning();
            case CallException.EXPIRED -> course.endPosition < firstKept;
            default -> false;
        };
        check(
                course.outcomes.contains(seen) || isExcused || mayPrecedeRestore,
                id + " has the outcomes " + course.outcomes + " and '" + seen + "'");
    }

    private void judgeHandlers() {
        if (faults.restoredAt > 0) {
            return; // a restored queue runs again what it has lost
        }
        load.stepValues.forEach((id, values) -> check(values.size() == 1, "a step of " + id + " has two values"));
        load.interrupted.forEach(start -> check(
                faults.stopped.contains(start.run())
                        || start.plan() == QueueWorkload.Plan.STUCK
                        || load.controlled.contains(start.job().id())
                        || courseOf(start).wasEvicted
                        || (start.group().isPresent() && !isMild),
                start.job() + " was interrupted without a reason"));
        Map<String, QueueWorkload.Start> latest = new HashMap<>();
        for (QueueWorkload.Start start : load.starts) {
            start.group()
                    .filter(group -> !faults.frozen.contains(start.run()))
                    .map(group -> latest.put(group, start))
                    .ifPresent(before -> check(
                            before.end().getNow(0L) <= start.at(), start.job() + " ran beside another of its group"));
        }
        for (int i = 1; i < judge.ticks.size(); i++) {
            long gap = judge.ticks.get(i) - judge.ticks.get(i - 1);
            check(isMild ? gap == QueueWorkload.TICK.toMillis() : gap > 0, "two ticks are " + gap + " ms apart");
        }
        if (isMild) {
            judgePlans();
            judgeRate();
        }
    }

    private void judgePlans() {
        for (QueueWorkload.Start start : load.starts) {
            QueueJudge.Course course = courseOf(start);
            boolean isAsPlanned = start.job().attempt() <= start.plan().attempts
                    && course.outcomes.size() == 1
                    && course.outcomes.get(0).startsWith(start.plan().outcome);
            check(!course.wasEvicted, start.job() + " was evicted, and not handed back");
            check(
                    isAsPlanned || load.controlled.contains(start.job().id()),
                    start.job() + " of " + start.plan() + " has the outcomes " + course.outcomes);
        }
    }

    private void judgeRate() {
        List<Long> times = load.starts.stream()
                .filter(start -> start.job().service().equals("limited"))
                .map(QueueWorkload.Start::at)
                .toList();
        for (int i = QueueWorkload.STARTS; i < times.size(); i++) {
            // The limit counts takes, and a handler begins a little later.
            check(
                    times.get(i) - times.get(i - QueueWorkload.STARTS)
                            > QueueWorkload.PERIOD.minusSeconds(1).toNanos(),
                    "the rate limit was passed");
        }
    }

    private QueueJudge.Course courseOf(QueueWorkload.Start start) {
        return Objects.requireNonNull(
                judge.courses.get(BinaryId.parse(start.job().id())), "a job ran that the log does not have");
    }

    private void check(boolean holds, String otherwise) {
        if (!holds) {
            broken.add(otherwise);
        }
    }
}
