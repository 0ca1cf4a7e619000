package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.flow.SignalLabel;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.client.internal.queue.log.FrameCache;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.question.StoredQuestion;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.run.RunHost;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.SignalWait;
import io.unibus.protocol.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The waits for signals of one attempt. Thread-safe. */
final class SignalWaits {
    /** The signals of a name, and the number of all signals at the same moment. A wait that counts from there loses no wake-up. */
    private record Seen(List<LedgerSignal> entries, int signals) {}

    private final QueueLog log;
    private final AttemptWaits waits;
    private final IncomingJob incoming;
    private final WaitSteps steps;
    private final SignalTimeOuts timeOuts;
    private final JobDecisions decisions;

    /** The names of the waits that have got a signal. */
    private final Map<LedgerSignal, String> receivers = new ConcurrentHashMap<>();

    private final Set<String> cancelled = ConcurrentHashMap.newKeySet();

    SignalWaits(
            QueueLog log, AttemptWaits waits, IncomingJob incoming, JobDecisions decisions, SignalTimeOuts timeOuts) {
        this.log = log;
        this.waits = waits;
        this.incoming = incoming;
        this.steps = new WaitSteps(waits, incoming);
        this.timeOuts = timeOuts;
        this.decisions = decisions;
    }

    /** Leaves the signal that a wait has found to a later wait, since the handler has not got it. */
    void cancelled(String name) {
        cancelled.add(name);
    }

    RunHost.Ended<Optional<JobSignal>> signal(String name, SignalWait wait) {
        waits.requireFlows("signals");
        Seen seen = waits.query(job -> new Seen(
                job.flow().signals().stream()
                        .filter(signal -> signal.name().equals(wait.name()))
                        .toList(),
                job.flow().signals().size()));
        RunHost.Ended<Optional<Endpoint>> heard = heardSender(name, wait, seen);
        if (heard.value().isEmpty()) {
            return new RunHost.Ended<>(Optional.empty(), heard.time());
        }
        Endpoint sender = heard.value().get();
        LedgerSignal signal = seen.entries().stream()
                .filter(one -> one.sender().equals(sender))
                .findFirst()
                .orElseThrow(() -> waits.notShown("a signal"));
        if (!name.equals(receivers.merge(signal, name, (first, next) -> cancelled.contains(first) ? next : first))) {
            throw JobFailureException.permanent(
                    "signal-name-reused",
                    "an earlier wait has got the signal '" + wait.name() + "': number the names, such as '"
                            + wait.name() + "-2'");
        }
        FrameCache.SignedRecord signed = waits.fetch(signal);
        JobContent content =
                log.files().contentOf(((QueueRecord.Signal) signed.record()).content(), BoundedWaits.FOR_EVER);
        return new RunHost.Ended<>(
                Optional.of(new JobSignal(signal.name(), sender, log.members().nameOf(sender), content)),
                signed.time());
    }

    /** Returns the decision that counts. A step cannot change, so each retry that voids a time-out decides under a new name. */
    private RunHost.Ended<Optional<Endpoint>> heardSender(String name, SignalWait wait, Seen seen) {
        for (int retries = 0; ; retries++) {
            String step = stepOf(name, retries);
            BinaryInput decision = WaitSteps.read(steps.find(step).orElseGet(() -> decide(step, wait, seen)));
            if (decision.flag()) {
                return new RunHost.Ended<>(Optional.of(decision.endpoint()), 0);
            }
            String next = stepOf(name, retries + 1);
            int attempt = decision.isAtEnd() ? 0 : decision.count(); // 0.4.0 stores none
            if (steps.find(next).isEmpty() && steps.deadlineOf(next).isEmpty() && !timeOuts.isVoid(step, attempt)) {
                if (!timeOuts.isFollowed(step)) {
                    decisions.signalTimedOut();
                }
                return new RunHost.Ended<>(
                        Optional.empty(), steps.deadlineOf(step).orElse(0L));
            }
            timeOuts.replaced(step, next);
        }
    }

    private static String stepOf(String name, int retries) {
        return retries == 0
                ? name
                : "retry " + retries + " of wait "
                        + BinaryId.digestOf(new BinaryOutput().text(name).toBytes());
    }

    private byte[] decide(String step, SignalWait wait, Seen seen) {
        long deadline = wait.timeout().flatMap(limit -> steps.deadlineOf(step)).orElse(QueueRecord.Wait.ENDLESS);
        for (LedgerSignal signal : seen.entries()) {
            if (hears(wait, signal.sender()) && waits.fetch(signal).time() <= deadline) {
                return steps.store(
                        step,
                        new BinaryOutput().flag(true).endpoint(signal.sender()).toBytes());
            }
        }
        steps.leaveUnlessLate(
                step,
                wait.timeout(),
                "the signal '" + wait.name() + "'",
                PendingWait.signalAfter(seen.signals(), wait.name()::equals),
                labelOf(wait).text());
        return steps.store(
                step, new BinaryOutput().flag(false).number(incoming.attempt()).toBytes());
    }

    /** Names the senders, unless members of earlier releases may read the label, or members find a question by it. */
    private SignalLabel labelOf(SignalWait wait) {
        boolean isAnswer = wait.name().startsWith(StoredQuestion.signalOf(""));
        return log.host().hasSecondRules() && !isAnswer ? SignalLabel.of(wait) : new SignalLabel(wait.name(), "");
    }

    private boolean hears(SignalWait wait, Endpoint sender) {
        long link = waits.query(job -> log.live().state().link());
        if (log.members().roleOf(sender, link).isEmpty()) {
            return false;
        }
        return wait.allowed().isEmpty()
                ? log.members().manages(sender, incoming.service(), link) || isTopSubmitter(sender)
                : wait.allowed().contains(sender);
    }

    /** Returns whether a member has signed the root job, whatever a checkpoint says. The ids of its descendants derive from it. */
    private boolean isTopSubmitter(Endpoint member) {
        List<LedgerJob> line = waits.query(job -> log.live().state().lineOf(job));
        LedgerJob top = line.get(line.size() - 1);
        if (top.origin().isPresent() || !top.source().submitter().equals(member)) {
            return false;
        }
        var unused = waits.await(waits.read(top.source().record()))
                .flatMap(signed -> QueueLog.submissionOf(top, signed))
                .orElseThrow(() -> waits.notShown("the root job"));
        return true;
    }
}
