package io.unibus.client.internal.queue.question;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.client.internal.queue.ledger.MemberRoles;
import io.unibus.client.internal.queue.log.FrameCache;
import io.unibus.client.internal.queue.log.QueueMembers;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobQuestion;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.frame.MessageType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A question as a step holds it. {@code docs/internals/queue-flows.md} specifies its bytes and names.
 *
 * @param operation the stored name of the handler's {@code ask}
 * @param number counts from 1 how often that operation was asked
 * @param changes how often in a row it has changed
 * @param heard the endpoints of the allowed members when it was asked
 */
public record StoredQuestion(
        BinaryId job,
        String operation,
        int number,
        int attempt,
        int changes,
        JobQuestion terms,
        List<Endpoint> heard,
        long asked,
        long deadline) {
    public static final MessageType TYPE = new MessageType("unibus/question");

    /** Begins the names of the steps that hold the deadline of a wait. */
    public static final String DEADLINE = "deadline of ";

    private static final String SIGNAL = "answer ";
    private static final String RENEWAL = "ask again ";
    private static final String MARK = " ↻";

    /** Returns the question in a step; empty unless it has the digest in the step's name. */
    public static Optional<StoredQuestion> of(BinaryId job, String step, MessageType type, byte[] bytes) {
        try {
            return Optional.of(type)
                    .filter(TYPE::equals)
                    .map(known -> read(new BinaryInput(ByteBuffer.wrap(bytes))))
                    .filter(question ->
                            question.job.equals(job) && question.step().equals(step));
        } catch (MalformedException | JobFailureException e) {
            return Optional.empty();
        }
    }

    private static StoredQuestion read(BinaryInput in) {
        return new StoredQuestion(
                in.id(),
                in.text(),
                in.count(),
                in.count(),
                in.count(),
                readTerms(in),
                in.list(in::endpoint),
                in.time(),
                in.time());
    }

    private static JobQuestion readTerms(BinaryInput in) {
        JobQuestion terms = JobQuestion.of(in.text(), in.text()).choices(in.list(in::text));
        List<String> allowed = in.list(in::text);
        return allowed.isEmpty() ? terms : terms.allow(allowed);
    }

    public byte[] toBytes() {
        BinaryOutput out = new BinaryOutput();
        return out.id(job)
                .text(operation)
                .number(number)
                .number(attempt)
                .number(changes)
                .text(terms.name())
                .text(terms.text())
                .list(terms.choices(), out::text)
                .list(terms.allowed(), out::text)
                .list(heard, out::endpoint)
                .number(asked)
                .number(deadline)
                .toBytes();
    }

    public String id() {
        return BinaryId.digestOf(toBytes()).toString();
    }

    public String step() {
        return operation + MARK + id();
    }

    /** Returns the id in the name of a step, if that has the form of a question's. */
    public static Optional<String> idIn(String step) {
        int start = step.length() - BinaryId.DIGITS;
        return step.startsWith(MARK, start - MARK.length()) ? Optional.of(step.substring(start)) : Optional.empty();
    }

    public static boolean isStepOf(String operation, String step) {
        return step.startsWith(operation)
                && idIn(step).filter(id -> step.equals(operation + MARK + id)).isPresent();
    }

    /** Returns the name of the step with its {@link QuestionDecision}. */
    public String decisionStep() {
        return decisionStep(operation, number);
    }

    public static String decisionStep(String operation, int number) {
        return number == 1 ? operation : operation + MARK + "answer " + number;
    }

    /** Returns the name of the step that replaces its deadline, if its time-out begins only after other questions. */
    public String deadlineStep() {
        return DEADLINE + decisionStep();
    }

    /** Returns those steps that are the last question of their operation, and have no decision. The oldest is the first. */
    public static List<String> undecidedAmong(List<String> steps) {
        Map<String, Integer> numbers = new HashMap<>();
        Map<String, String> byDecision = new LinkedHashMap<>();
        for (String step : steps) {
            byDecision.remove(step);
            if (idIn(step).isPresent()) {
                String operation = step.substring(0, step.length() - BinaryId.DIGITS - MARK.length());
                int number = numbers.merge(operation, 1, Integer::sum);
                byDecision.remove(decisionStep(operation, number - 1));
                byDecision.put(decisionStep(operation, number), step);
            }
        }
        return List.copyOf(byDecision.values());
    }

    /** Returns the beginning of the names of the signals that answer a question. */
    public static String signalOf(String id) {
        return SIGNAL + id;
    }

    /** Returns the signals for this question whose senders it hears after a link. */
    public List<LedgerSignal> heardOf(List<LedgerSignal> signals, MemberRoles members, long link) {
        String prefix = signalOf(id());
        return signals.stream()
                .filter(signal -> signal.name().startsWith(prefix)
                        && hears(signal.sender(), members.roleOf(signal.sender(), link)))
                .toList();
    }

    /** Returns the beginning of the names of the signals that have it asked anew. */
    public String renewalSignal() {
        return RENEWAL + id();
    }

    /** Returns the signals with which an owner after a link has it asked anew. */
    public List<LedgerSignal> renewalsOf(List<LedgerSignal> signals, MemberRoles members, long link) {
        String prefix = renewalSignal();
        return signals.stream()
                .filter(signal -> signal.name().startsWith(prefix)
                        && members.roleOf(signal.sender(), link).equals(Optional.of(MemberRole.OWNER)))
                .toList();
    }

    boolean hears(Endpoint sender, Optional<MemberRole> role) {
        return role.isPresent()
                && (terms.allowed().isEmpty() ? role.get() == MemberRole.OWNER : heard.contains(sender));
    }

    /** Returns the first name for an answer that none of these signals has. The ledger takes a name only once from each sender. */
    public String signalAfter(List<LedgerSignal> invalid) {
        Set<String> used = invalid.stream().map(LedgerSignal::name).collect(Collectors.toSet());
        String first = signalOf(id());
        String name = first;
        for (int round = 2; used.contains(name); round++) {
            name = first + "-" + round;
        }
        return name;
    }

    /** Returns the answer in a signal; empty if it is late or invalid. A comment follows the line with the choice. */
    public Optional<JobAnswer> answerIn(FrameCache.SignedRecord signed, QueueMembers members, long latest) {
        if (!(signed.record() instanceof QueueRecord.Signal signal) || signed.time() > latest) {
            return Optional.empty();
        }
        String[] parts = new String(signal.content().bytes(), StandardCharsets.UTF_8)
                .strip()
                .split("\n", terms.choices().isEmpty() ? 1 : 2);
        Optional<String> comment = parts.length == 2 ? Optional.of(parts[1].strip()) : Optional.empty();
        return terms.match(parts[0])
                .map(text -> new JobAnswer(text, comment, signed.sender(), members.nameOf(signed.sender())));
    }
}
