package io.unibus.client.run;

import io.unibus.client.QueueFaults;
import io.unibus.client.QueueReplay;
import io.unibus.client.QueueWorkload;
import io.unibus.client.SeededScenario;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedRoom;
import io.unibus.client.SimulatedThreads;
import io.unibus.client.SimulatedTime;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.RoomValues;
import io.unibus.protocol.chain.MemberRights;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The faults that one seed chooses for an upgraded queue under a {@link FlowWorkload}, and their judgement. Used once. */
final class FlowScenario implements SeededScenario {
    private static final int STEPS = 40;
    private static final List<Duration> PAUSES =
            List.of(Duration.ofMillis(20), Duration.ofSeconds(1), QueueWorkload.LEASE);

    /** The codes that a plan, a control or a fault explains. */
    private static final Set<String> EXPECTED_ERRORS = Set.of("bad", "cancelled", "abandoned", "not-allowed");

    /** The records, verdicts, waits and faults that have occurred. */
    final Set<String> covered = new TreeSet<>();

    private final SimulatedWorld world;
    private final SimulatedTime time;
    private final SimulatedRoom room;
    private final FlowWorkload load;
    private final QueueFaults faults;
    private final List<String> broken = new ArrayList<>();
    private final Map<String, LedgerJob.Status> ends = new HashMap<>();

    /** The last child of each parent and name, and the children that a retry may replace. */
    private final Map<String, String> children = new HashMap<>();

    private final Set<String> replaceable = new HashSet<>();

    FlowScenario(long seed) {
        this.world = new SimulatedWorld(seed);
        this.time = world.time;
        this.room = world.addQueue(Duration.ofMinutes(2));
        this.load = new FlowWorkload(world, room, broken);
        this.faults = new QueueFaults(world, room, load::work);
        faults.choose(seed % 4 == 0, seed % 4 == 3, seed % 8 < 2 || seed % 16 == 15);
    }

    @Override
    public List<String> trace() {
        return time.trace();
    }

    @Override
    public List<String> play() {
        try (SimulatedThreads threads = time.useThreads()) {
            world.start(List.of(world.alice));
            world.alice.in(room).upgrade();
            if (time.chance(0.4)) {
                world.alice.in(room).allow(world.carol.endpoint(), MemberRights.parse("read,send,serve"));
            }
            load.work(world.alice);
            List.of(world.bob, world.carol).forEach(faults::start);
            for (int step = 0; step < STEPS; step++) {
                act(time.oneOf(faults.members()));
                time.pass(time.upTo(time.oneOf(PAUSES)));
            }
            settle();
            check(threads.stuck() <= load.watched.size(), "a thread still waits");
            judgeValues();
            new QueueReplay(room, world.alice.identity)
                    .run(this::judgeBatch)
                    .jobs()
                    .forEach(job -> check(
                            !job.isOpen(),
                            job.id() + " has not ended: " + job.terms().service() + " "
                                    + job.flow().label()));
            if (faults.restoredAt == 0) { // a restored queue does again what it has lost
                judgePrograms();
            }
            for (SimulatedPeer peer : world.peers) {
                peer.faults.stream()
                        .filter(fault -> !(peer.equals(world.carol) && fault.contains("You lack the right serve:")))
                        .forEach(fault -> broken.add(peer.name + " " + fault));
                check(peer.falseCheckpoints.isEmpty(), peer.name + " calls an honest checkpoint false");
            }
            return broken.stream().distinct().toList();
        }
    }

    private void act(SimulatedPeer peer) {
        if (!peer.isStarted()) {
            faults.start(peer);
        } else if (!peer.canUse(room)) { // a worker that loses its right ends the room
            peer.kill();
        } else if (time.chance(0.35)) {
            covered.add(faults.strike(peer));
        } else if (time.chance(0.5)) {
            load.submit(peer);
        } else if (time.chance(0.45)) {
            load.control(time.chance(0.7) ? world.alice : peer);
        } else if (time.chance(0.6)) {
            faults.members().forEach(load::count);
        } else if (time.chance(0.6)) {
            load.limitCarol(room);
        } else {
            load.flood(peer);
        }
    }

    /** Ends all faults, and repeats the approvals that they have kept from the log. */
    private void settle() {
        time.pass(QueueFaults.LONGEST_FAULT);
        faults.members().stream().filter(peer -> !peer.isStarted()).forEach(faults::start);
        world.settle();
        JobQueue queue = world.alice.in(room).jobs();
        for (int round = 0; round < 10; round++) {
            List<JobDetails> open = queue.list(Set.of(JobPhase.WAITING, JobPhase.DELAYED, JobPhase.RUNNING), 1_000);
            open.stream()
                    .filter(job -> job.awaitedSignal().isPresent() && job.due().isEmpty())
                    .forEach(job -> queue.find(job.info().id()).ifPresent(FlowWorkload::approve));
            time.pass(open.isEmpty() ? Duration.ZERO : QueueFaults.LONGEST_FAULT);
        }
    }

    /** Compares the watches and the counter with a newcomer, who starts from a checkpoint in a new epoch. */
    private void judgeValues() {
        world.node.queue(room).trim(0);
        world.rekey(room);
        SimulatedPeer newcomer = world.invite(room, "erin");
        world.start(List.of(newcomer));
        RoomValues values = newcomer.in(room).values();
        Map<String, Long> stored = values.list("").stream()
                .collect(Collectors.toMap(RoomValues.ValueInfo::name, RoomValues.ValueInfo::version));
        load.watched.forEach(
                (run, seen) -> check(!run.isRunning() || seen.equals(stored), "a watch has missed a change"));
        long last =
                values.get("counter").map(value -> Long.parseLong(value.text())).orElse(0L);
        check(
                faults.restoredAt > 0 || load.numbers.stream().allMatch(number -> number <= last),
                "the counter has gone back");
        check(Set.copyOf(load.versions).size() == load.versions.size(), "a version was used again");
    }

    private void judgeBatch(StoredFrame frame, QueueBatch batch, QueueLedger.FrameEffect effect) {
        for (int i = 0; i < batch.records().size(); i++) {
            QueueRecord record = batch.records().get(i);
            RecordVerdict verdict = effect.verdicts().get(i);
            covered.add(record.getClass().getSimpleName() + " " + verdict.kind());
            if (verdict.kind() != RecordVerdict.Kind.APPLIED) {
                continue;
            }
            if (record instanceof QueueRecord.Spawn spawn) {
                String earlier = children.put(
                        spawn.job() + spawn.name(), verdict.jobs().get(0).toString());
                check(
                        earlier == null || replaceable.contains(earlier),
                        "the name of " + earlier + " has a second child");
            } else if (record instanceof QueueRecord.Retry) {
                children.values().stream()
                        .filter(child -> ends.get(child) != LedgerJob.Status.DONE)
                        .forEach(replaceable::add);
            } else if (record instanceof QueueRecord.Wait wait) {
                covered.add(wait.label());
            } else if (record instanceof QueueRecord.Fail fail) {
                covered.add(fail.code());
                check(EXPECTED_ERRORS.contains(fail.code()), "a job has failed as " + fail.code() + ": " + fail.text());
            }
        }
        effect.ended().forEach(job -> ends.put(job.id().toString(), job.status()));
    }

    private void judgePrograms() {
        load.accepted.forEach(job -> check(ends.containsKey(job.id()), job + " was accepted and is lost"));
        load.answers.forEach((wait, answers) -> check(answers.size() == 1, "a replay has changed the wait of " + wait));
        load.answers.values().forEach(covered::addAll);
        check(Set.copyOf(load.numbers).size() == load.numbers.size(), "a number was taken twice");
        check(load.staleReads == 0, "a get has missed an acknowledged put");
    }

    private void check(boolean holds, String otherwise) {
        if (!holds) {
            broken.add(otherwise);
        }
    }
}
