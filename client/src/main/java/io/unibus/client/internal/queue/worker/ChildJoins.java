package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueRecord;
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
    /** Children, and the job's arrivals at the same moment. A threshold that counts from there loses no wake-up. */
    private record Seen(List<JoinedChild> children, int arrivals) {}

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

    List<ChildOutcome> join(String name, List<String> names, Optional<Duration> timeout) {
        waits.requireFlows("child jobs");
        JoinFailures decided = timeout.isPresent() ? decisions.allFinalFailures() : decisions.finalFailures();
        Seen seen = waits.look(job -> new Seen(
                names.stream()
                        .map(child -> JoinedChild.find(job, child, decided).orElseThrow(() -> unknown(child)))
                        .toList(),
                job.flow().arrivals()));
        // A final time-out must hold in any order of the children, as of those that a hash map has named.
        List<String> sorted = names.stream().sorted().toList();
        BinaryOutput out =
                new BinaryOutput().text(names.isEmpty() ? name : name.replace(WaitSteps.JOIN + names.get(0), ""));
        BinaryId ofChildren = BinaryId.digestOf(out.list(sorted, out::text).toBytes());
        BinaryId join = firstNames.computeIfAbsent(ofChildren, first -> name).equals(name)
                ? ofChildren
                : BinaryId.digestOf(out.text(name).toBytes());
        BitSet late = decided.timeOutOf(join)
                .map(bits -> reordered(bits, sorted, names))
                .orElseGet(() -> awaitEnds(name, seen, timeout));
        List<ChildOutcome> outcomes = new ChildResults(log, waits).outcomesOf(seen.children(), late);
        decisions.joined(seen.children(), late);
        if (!late.isEmpty()) {
            decisions.joinTimedOut(join, reordered(late, names, sorted));
        }
        return outcomes;
    }

    private static BitSet reordered(BitSet bits, List<String> from, List<String> to) {
        Set<String> chosen = bits.stream().mapToObj(from::get).collect(Collectors.toSet());
        BitSet moved = new BitSet();
        IntStream.range(0, to.size()).filter(i -> chosen.contains(to.get(i))).forEach(moved::set);
        return moved;
    }

    /** Returns the indexes of the children that were open at the time-out. */
    private BitSet awaitEnds(String name, Seen seen, Optional<Duration> timeout) {
        List<JoinedChild> children = seen.children();
        BitSet open = new BitSet();
        IntStream.range(0, children.size())
                .filter(i -> children.get(i).isOpen())
                .forEach(open::set);
        String step = stepOf(name, children);
        Optional<byte[]> late = steps.find(step);
        if (late.isEmpty() && !open.isEmpty()) {
            int lacking = (int) children.stream()
                    .filter(JoinedChild::isOpen)
                    .map(JoinedChild::id)
                    .distinct()
                    .count();
            steps.leaveUnlessLate(step, timeout, "its children", seen.arrivals() + lacking, QueueRecord.Wait.CHILDREN);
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
