package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.run.RunHost;
import io.unibus.client.internal.run.StepNames;
import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The joins of one attempt. Thread-safe. */
final class ChildJoins {
    private final QueueLog log;
    private final AttemptWaits waits;
    private final WaitSteps steps;
    private final JobDecisions decisions;

    /** The name of the first join with each digest. A second one joins the same children in another order. */
    private final Map<BinaryId, String> firstNames = new ConcurrentHashMap<>();

    ChildJoins(QueueLog log, AttemptWaits waits, IncomingJob job, JobDecisions decisions) {
        this.log = log;
        this.waits = waits;
        this.steps = new WaitSteps(waits, job);
        this.decisions = decisions;
    }

    RunHost.Ended<List<ChildOutcome>> join(String name, List<String> names, Optional<Duration> timeout) {
        waits.requireFlows("child jobs");
        JoinFailures decided = timeout.isPresent() ? decisions.allFinalFailures() : decisions.finalFailures();
        List<JoinedChild> children = waits.query(job -> names.stream()
                .map(child -> JoinedChild.find(job, child, decided).orElseThrow(() -> unknown(child)))
                .toList());
        decisions.joined.add(names);
        // A final time-out must hold in any order of the children, as of those that a hash map has named.
        List<String> sorted = names.stream().sorted().toList();
        BinaryOutput out = new BinaryOutput().text(useIn(name, names));
        BinaryId ofChildren = BinaryId.digestOf(out.list(sorted, out::text).toBytes());
        BinaryId join = firstNames.computeIfAbsent(ofChildren, first -> name).equals(name)
                ? ofChildren
                : BinaryId.digestOf(out.text(name).toBytes());
        BitSet late = decided.timeOutOf(join)
                .map(bits -> reordered(bits, sorted, names))
                .orElseGet(() -> awaitEnds(name, children, timeout));
        ChildResults results = new ChildResults(log, waits);
        List<ChildOutcome> outcomes = results.outcomesOf(children, late);
        decisions.joined(children, late);
        if (!late.isEmpty()) {
            decisions.joinTimedOut(join, reordered(late, names, sorted));
        }
        return new RunHost.Ended<>(
                outcomes,
                late.isEmpty()
                        ? results.lastEnd()
                        : steps.deadlineOf(stepOf(name, children)).orElse(0L));
    }

    /** Returns the name of a join without the child after which it is named. In a replay, that need not be the first one. */
    private static String useIn(String name, List<String> children) {
        String base = StepNames.withoutUse(name);
        return children.stream()
                .map(child -> WaitSteps.JOIN + child)
                .filter(base::equals)
                .findFirst()
                .or(() -> children.stream().findFirst().map(child -> WaitSteps.JOIN + child))
                .map(own -> name.replace(own, ""))
                .orElse(name);
    }

    private static BitSet reordered(BitSet bits, List<String> from, List<String> to) {
        Set<String> chosen = bits.stream().mapToObj(from::get).collect(Collectors.toSet());
        BitSet moved = new BitSet();
        IntStream.range(0, to.size()).filter(i -> chosen.contains(to.get(i))).forEach(moved::set);
        return moved;
    }

    /** Returns the indexes of the children that were open at the time-out. */
    private BitSet awaitEnds(String name, List<JoinedChild> children, Optional<Duration> timeout) {
        BitSet open = new BitSet();
        IntStream.range(0, children.size())
                .filter(i -> children.get(i).isOpen())
                .forEach(open::set);
        String step = stepOf(name, children);
        Optional<byte[]> late = steps.find(step);
        if (late.isEmpty() && !open.isEmpty()) {
            Set<String> awaited = children.stream()
                    .filter(JoinedChild::isOpen)
                    .map(JoinedChild::name)
                    .collect(Collectors.toSet());
            steps.leaveUnlessLate(step, timeout, "its children", new OpenChildren(awaited), QueueRecord.Wait.CHILDREN);
            late = Optional.of(steps.store(step, open.toByteArray()));
        }
        return late.map(BitSet::valueOf).orElse(open);
    }

    private static JobFailureException unknown(String name) {
        return JobFailureException.permanent(
                "child-unknown",
                "this job has no child '" + name
                        + "': spawn it before the join, and not inside a step that a replay skips");
    }

    /** Returns a name that changes with each retry by hand, after which a join that is not final gets its whole time-out again. */
    private static String stepOf(String name, List<JoinedChild> children) {
        BinaryOutput out = new BinaryOutput().text(name);
        return WaitSteps.JOIN
                + BinaryId.digestOf(
                        out.list(children, child -> out.id(child.id()).number(child.retries()))
                                .toBytes());
    }
}
