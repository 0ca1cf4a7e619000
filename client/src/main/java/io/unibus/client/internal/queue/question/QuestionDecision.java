package io.unibus.client.internal.queue.question;

import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.MessageType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** The outcome of a question as a step holds it. It begins as the decision of a wait for a signal does. */
public sealed interface QuestionDecision {
    /** The type of the steps of all waits. */
    MessageType TYPE = new MessageType("unibus/wait");

    /** The signal that counts. */
    record Answered(Endpoint sender, String signal) implements QuestionDecision {
        public Optional<LedgerSignal> among(List<LedgerSignal> signals) {
            return signals.stream()
                    .filter(one -> one.sender().equals(sender) && one.name().equals(signal))
                    .findFirst();
        }

        @Override
        public byte[] toBytes() {
            return new BinaryOutput().flag(true).endpoint(sender).text(signal).toBytes();
        }
    }

    /** A time-out, and the attempt that has noticed it. */
    record TimedOut(int attempt) implements QuestionDecision {
        @Override
        public byte[] toBytes() {
            return new BinaryOutput().flag(false).number(attempt).toBytes();
        }
    }

    /** The end of a question for which the handler no longer waits. */
    record Withdrawn(int attempt) implements QuestionDecision {
        @Override
        public byte[] toBytes() {
            return new BinaryOutput().flag(false).number(attempt).flag(true).toBytes();
        }
    }

    static QuestionDecision of(byte[] bytes) {
        BinaryInput in = new BinaryInput(ByteBuffer.wrap(bytes));
        if (in.flag()) {
            return new Answered(in.endpoint(), in.text());
        }
        int attempt = in.count();
        return !in.isAtEnd() && in.flag() ? new Withdrawn(attempt) : new TimedOut(attempt);
    }

    byte[] toBytes();
}
