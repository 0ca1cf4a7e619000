package io.unibus.client.internal.queue.worker;

import io.unibus.client.call.CallPart;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.ledger.LedgerChild;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.client.internal.queue.log.FrameCache;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.SignalWait;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.frame.MessageType;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * The joins and the waits for signals of one attempt. The ledger only counts arrivals. So this class stores each deadline and each
 * decision as a step, and a late arrival cannot change a replay. Thread-safe.
 */
final class ArrivalWaits {
    private static final MessageType STORED = new MessageType("unibus/wait");

    /** Entries of the job, and its arrivals at the same moment. A threshold that counts from there loses no wake-up. */
    private record Seen<T>(List<T> entries, int arrivals) {}

    private final QueueLog log;
    private final AttemptWaits waits;
    private final IncomingJob steps;

    /** The names of the waits that have got a signal. */
    private final Map<LedgerSignal, String> receivers = new ConcurrentHashMap<>();

    ArrivalWaits(QueueLog log, AttemptWaits waits, IncomingJob steps) {
        this.log = log;
        this.waits = waits;
        this.steps = steps;
    }

    List<ChildOutcome> join(String name, List<String> names, Optional<Duration> timeout) {
        waits.requireFlows("child jobs");
        Seen<LedgerChild> seen = waits.look(job -> new Seen<>(
                names.stream().map(child -> entryOf(job, child)).toList(),
                job.flow().arrivals()));
        List<LedgerChild> children = seen.entries();
        BitSet open = new BitSet();
        IntStream.range(0, children.size())
                .filter(i -> children.get(i).isOpen())
                .forEach(open::set);
        String step = stepOfJoin(name, children);
        Optional<byte[]> late = find(step);
        if (late.isEmpty() && !open.isEmpty()) {
            int lacking = (int) children.stream()
                    .filter(LedgerChild::isOpen)
                    .map(LedgerChild::id)
                    .distinct()
                    .count();
            leaveUnlessLate(step, timeout, "its children", seen.arrivals() + lacking, QueueRecord.Wait.CHILDREN);
            late = Optional.of(store(step, open.toByteArray()));
        }
        return new ChildResults(log, waits)
                .outcomesOf(children, late.map(BitSet::valueOf).orElse(open));
    }

    private static LedgerChild entryOf(LedgerJob job, String name) {
        return job.flow()
                .child(name)
                .orElseThrow(() -> JobFailureException.permanent(
                        "child-unknown",
                        "this job has no child '" + name
                                + "': spawn it before the join, and not inside a step that a replay skips"));
    }

    /** Returns a name that changes with each retry by hand, after which the join gets its whole time-out again. */
    private static String stepOfJoin(String name, List<LedgerChild> children) {
        BinaryOutput out = new BinaryOutput().text(name);
        return "join "
                + BinaryId.digestOf(
                        out.list(children, child -> out.id(child.id()).number(child.retries()))
                                .toBytes());
    }

    Optional<JobSignal> signal(String name, SignalWait wait) {
        waits.requireFlows("signals");
        Seen<LedgerSignal> seen = waits.look(job -> new Seen<>(
                job.flow().signals().stream()
                        .filter(signal -> signal.name().equals(wait.name()))
                        .toList(),
                job.flow().arrivals()));
        BinaryInput decision = new BinaryInput(ByteBuffer.wrap(find(name).orElseGet(() -> decide(name, wait, seen))));
        return decision.optional(decision::endpoint).map(sender -> {
            LedgerSignal signal = seen.entries().stream()
                    .filter(one -> one.sender().equals(sender))
                    .findFirst()
                    .orElseThrow(() -> waits.notShown("a signal"));
            if (!receivers.computeIfAbsent(signal, first -> name).equals(name)) {
                throw JobFailureException.permanent(
                        "signal-name-reused",
                        "an earlier wait has got the signal '" + wait.name() + "': number the names, such as '"
                                + wait.name() + "-2'");
            }
            return fetch(signal);
        });
    }

    private byte[] decide(String step, SignalWait wait, Seen<LedgerSignal> seen) {
        Optional<Endpoint> sender = seen.entries().stream()
                .map(LedgerSignal::sender)
                .filter(one -> hears(wait, one))
                .findFirst();
        if (sender.isEmpty()) {
            leaveUnlessLate(
                    step,
                    wait.timeout(),
                    "the signal '" + wait.name() + "'",
                    seen.arrivals() + 1,
                    QueueRecord.Wait.SIGNAL_PREFIX + wait.name());
        }
        BinaryOutput out = new BinaryOutput();
        return store(step, out.optional(sender, out::endpoint).toBytes());
    }

    private boolean hears(SignalWait wait, Endpoint sender) {
        if (!wait.allowed().isEmpty()) {
            return wait.allowed().contains(sender);
        }
        long link = waits.look(job -> log.live().state().link());
        return log.members().roleOf(sender, link).equals(Optional.of(MemberRole.OWNER)) || isTopSubmitter(sender);
    }

    /** Returns whether a member has signed the topmost job, whatever a checkpoint says. The ids of its descendants derive from it. */
    private boolean isTopSubmitter(Endpoint member) {
        List<LedgerJob> line = waits.look(job -> log.live().state().lineOf(job));
        LedgerJob top = line.get(line.size() - 1);
        if (top.origin().isPresent() || !top.source().submitter().equals(member)) {
            return false;
        }
        var unused = waits.await(waits.read(top.source().record()))
                .flatMap(signed -> QueueLog.submissionOf(top, signed))
                .orElseThrow(() -> waits.notShown("the topmost ancestor"));
        return true;
    }

    /** Returns a signal only as its sender has signed it for this job. */
    private JobSignal fetch(LedgerSignal signal) {
        QueueRecord found = waits.await(waits.read(signal.record()))
                .filter(signed -> signed.sender().equals(signal.sender())
                        && signed.rights().mayCall(steps.service()))
                .map(FrameCache.SignedRecord::record)
                .orElse(null);
        if (found instanceof QueueRecord.Signal record
                && record.job().toString().equals(steps.id())
                && record.name().equals(signal.name())) {
            return new JobSignal(
                    signal.name(),
                    signal.sender(),
                    log.members().nameOf(signal.sender()),
                    log.files().contentOf(record.content(), BoundedWaits.FOR_EVER));
        }
        throw waits.notShown("a signal");
    }

    private void leaveUnlessLate(String step, Optional<Duration> timeout, String awaited, int threshold, String label) {
        long now = waits.now();
        long deadline = QueueRecord.Wait.ENDLESS;
        if (timeout.isPresent()) {
            byte[] planned = new BinaryOutput()
                    .number(now + QueueLimits.requireDelay(timeout.get()).toMillis())
                    .toBytes();
            deadline = new BinaryInput(ByteBuffer.wrap(store("deadline of " + step, planned))).time();
        }
        if (deadline > now) {
            throw waits.leave(awaited, deadline, threshold, label);
        }
    }

    private Optional<byte[]> find(String step) {
        return steps.findStep(step).map(value -> bytesOf(step, value));
    }

    private byte[] store(String step, byte[] bytes) {
        return bytesOf(step, steps.storeStep(step, STORED, bytes));
    }

    private static byte[] bytesOf(String step, CallPart value) {
        if (!value.type().equals(STORED)) {
            throw JobFailureException.permanent(
                    "step-overlap", "a wait needs the name of the step '" + step + "': rename that step");
        }
        return value.bytes();
    }
}
