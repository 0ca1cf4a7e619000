package io.unibus.client.run;

import io.unibus.client.QueueWorkload;
import io.unibus.client.SimulatedPeer;
import io.unibus.client.SimulatedProcess;
import io.unibus.client.SimulatedRoom;
import io.unibus.client.SimulatedTime;
import io.unibus.client.SimulatedWorld;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.RoomValues;
import io.unibus.client.job.SharedValue;
import io.unibus.client.job.SignalWait;
import io.unibus.client.job.ValueWatch;
import io.unibus.protocol.chain.MemberRights;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The programs of a {@link FlowScenario}: parents, their children, approvers and the users of a counter. */
final class FlowWorkload {
    private static final Duration LEASE = QueueWorkload.LEASE;
    private static final Duration MOMENT = Duration.ofMillis(20);

    /** The behaviour of a parent. */
    enum Plan {
        FAN_OUT,
        NESTED,
        FAILING_CHILD,
        LATE_CHILD,
        ORPHANS,
        APPROVAL,
        TIMED_APPROVAL
    }

    final List<JobHandle> accepted = new ArrayList<>();
    final List<Long> numbers = new ArrayList<>();
    final List<Long> versions = new ArrayList<>();

    /** The answers that the runs of a handler have got from each wait. */
    final Map<String, Set<String>> answers = new HashMap<>();

    /** The versions that the watch of each run has seen last. */
    final Map<SimulatedProcess, Map<String, Long>> watched = new HashMap<>();

    int staleReads;

    private final SimulatedWorld world;
    private final SimulatedTime time;
    private final QueueWorkload programs;
    private final List<String> broken;

    FlowWorkload(SimulatedWorld world, SimulatedRoom room, List<String> broken) {
        this.world = world;
        this.time = world.time;
        this.programs = new QueueWorkload(time, room);
        this.broken = broken;
    }

    void work(SimulatedPeer peer) {
        SimulatedProcess run = peer.process();
        programs.use(peer, queue -> {
            queue.work(
                    ServiceOffer.named("parent").concurrency(1 + time.random().nextInt(3)), job -> {
                        peer.note("begins " + job.text().strip() + " " + job);
                        try {
                            runParent(job);
                        } finally { // a clean-up, during which the awaited signal or result may arrive
                            run.await(() -> false, time.upTo(MOMENT.multipliedBy(5)));
                        }
                    });
            queue.work(
                    ServiceOffer.named("child").concurrency(1 + time.random().nextInt(4)), job -> runChild(job, run));
            try (ValueWatch watch = queue.values().watch("")) {
                Map<String, Long> seen = watched.computeIfAbsent(run, first -> new HashMap<>());
                while (run.isRunning()) {
                    ValueWatch.ValueChange change =
                            watch.next(Duration.ofDays(1)).orElseThrow();
                    seen.compute(
                            change.name(),
                            (name, old) ->
                                    change.value().map(SharedValue::version).orElse(null));
                }
            } finally {
                watched.remove(run);
            }
        });
    }

    private static JobRequest request(String service, String text) {
        return JobRequest.to(service).text(text).lease(LEASE).attempts(3);
    }

    private void runParent(IncomingJob job) {
        switch (Plan.valueOf(job.text().strip())) {
            case FAN_OUT -> fanOut(job);
            case NESTED ->
                job.join(job.spawnAll(
                        "inner", List.of(request("parent", "FAN_OUT"), request("parent", "FAILING_CHILD"))));
            case FAILING_CHILD ->
                job.join(job.spawnAll("part", List.of(request("child", "fine"), request("child", "bad"))));
            case LATE_CHILD -> {
                ChildJob child = job.spawn("slow", request("child", "slow"));
                boolean isDone = job.joinOutcomes(List.of(child), Optional.of(LEASE))
                        .get(0)
                        .result()
                        .isPresent();
                answered(job, child.id() + " in attempt " + job.attempt(), isDone);
            }
            case ORPHANS -> {
                job.spawn("unjoined", request("child", "slow"));
                job.spawnAll(
                        "orphan",
                        List.of(
                                request("child", "endless").delay(MOMENT),
                                request("nobody", "").delay(MOMENT)));
                job.sleep("nap", time.upTo(LEASE));
            }
            case APPROVAL -> awaitApproval(job, SignalWait.named("approve"));
            case TIMED_APPROVAL ->
                awaitApproval(job, SignalWait.named("approve").timeout(MOMENT));
        }
    }

    private void fanOut(IncomingJob job) {
        List<String> texts = IntStream.range(0, 4).mapToObj(i -> job.id() + i).toList();
        String padding = " ".repeat(job.text().length() / 4);
        List<ChildJob> children = job.spawnAll(
                "part",
                texts.stream().map(text -> request("child", text + padding)).toList());
        if (!job.join(children).stream().map(JobResult::text).toList().equals(texts)) {
            broken.add(job + " has got other results");
        }
    }

    /** Waits for Alice, whose signal races with the wait. Bob answers too, and must not be heard. */
    private void awaitApproval(IncomingJob job, SignalWait wait) {
        programs.use(world.alice, queue -> queue.find(job.id()).ifPresent(FlowWorkload::approve));
        time.after(
                time.upTo(MOMENT),
                () -> programs.use(
                        world.bob, queue -> queue.find(job.id()).ifPresent(same -> same.signal("approve", "no"))));
        Optional<JobSignal> signal = job.waitForSignal(wait.allow(List.of(world.alice.endpoint())));
        if (signal.isPresent()
                && !(signal.get().text().equals(job.id())
                        && signal.get().sender().equals(world.alice.endpoint()))) {
            broken.add(job + " has heard another signal");
        }
        answered(job, job.id(), signal.isPresent());
    }

    static void approve(JobHandle job) {
        job.signal("approve", job.id());
    }

    private void answered(IncomingJob job, String wait, boolean isInTime) {
        answers.computeIfAbsent(wait, first -> new HashSet<>()).add(isInTime ? "in time" : "timed out");
        job.sleep("replay", LEASE);
    }

    private void runChild(IncomingJob job, SimulatedProcess run) {
        String text = job.text().strip();
        if (text.equals("endless")) {
            job.join(List.of(job.spawn("grandchild", request("nobody", ""))));
        }
        run.await(() -> false, time.upTo(text.equals("slow") ? LEASE.multipliedBy(2) : MOMENT));
        if (text.equals("bad") && job.attempt() == 1) {
            throw JobFailureException.permanent("bad", "only a retry helps");
        }
        job.reply(text);
    }

    void submit(SimulatedPeer peer) {
        submit(
                peer,
                List.of(request("parent", time.oneOf(List.of(Plan.values())).name())));
    }

    /** Fills the queue with parents whose children need as much space again. */
    void flood(SimulatedPeer peer) {
        submit(
                peer,
                Collections.nCopies(
                        6, request("parent", Plan.FAN_OUT + " ".repeat(150_000)).delay(LEASE)));
    }

    private void submit(SimulatedPeer peer, List<JobRequest> requests) {
        programs.use(peer, queue -> requests.forEach(request -> accepted.add(queue.submit(request))));
    }

    void control(SimulatedPeer peer) {
        programs.use(peer, queue -> {
            List<JobInfo> jobs = queue.list();
            if (!jobs.isEmpty()) {
                JobInfo job = time.oneOf(jobs);
                Consumer<JobHandle> ofFailed = time.chance(0.8) ? JobHandle::retry : JobHandle::forget;
                queue.find(job.id()).ifPresent(job.state() == JobInfo.State.FAILED ? ofFailed : JobHandle::cancel);
            }
        });
    }

    /** Tries to take the next number, and adds or deletes a note. */
    void count(SimulatedPeer peer) {
        programs.use(peer, queue -> {
            RoomValues values = queue.values();
            long acknowledged = numbers.stream().max(Long::compare).orElse(0L);
            Optional<SharedValue> last = values.get("counter");
            long next = last.map(value -> Long.parseLong(value.text())).orElse(0L) + 1;
            staleReads += next <= acknowledged ? 1 : 0;
            versions.add(values.put(
                    "counter",
                    String.valueOf(next),
                    last.map(SharedValue::version).orElse(RoomValues.ABSENT)));
            numbers.add(next);
            if (!values.delete("note")) {
                versions.add(values.put("note", peer.name));
            }
        });
    }

    /** Has Alice change the rights of Carol. */
    void limitCarol(SimulatedRoom room) {
        MemberRights rights = MemberRights.parse(
                time.oneOf(List.of("read,call", "read,serve", "read,send,serve", "call,send,serve")));
        programs.use(world.alice, queue -> world.alice.in(room).allow(world.carol.endpoint(), rights));
    }
}
