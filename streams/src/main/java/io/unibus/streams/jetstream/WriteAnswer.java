package io.unibus.streams.jetstream;

import io.nats.client.Message;
import io.unibus.store.nats.AnswerCode;
import io.unibus.store.nats.ApiAnswer;

/**
 * The answer of a stream to a message, or to an atomic batch.
 *
 * @param sequence that of the last message, if they were stored
 * @param problem the server's description of an error
 */
public record WriteAnswer(AnswerCode code, long sequence, String problem) {
    public static WriteAnswer of(Message reply) {
        ApiAnswer answer = ApiAnswer.of(reply);
        long sequence = answer.json().number("seq");
        if (!answer.isSuccess()) {
            return new WriteAnswer(answer.code(), sequence, answer.problem());
        }
        if (answer.json().flag("duplicate")) {
            return new WriteAnswer(AnswerCode.DUPLICATE, sequence, "");
        }
        return sequence > 0
                ? new WriteAnswer(AnswerCode.SUCCESS, sequence, "")
                : new WriteAnswer(AnswerCode.OTHER_ERROR, 0, "the answer has no sequence");
    }

    /** Returns whether it is useless to send the same write again. */
    boolean isFinal() {
        return code == AnswerCode.SUCCESS || code == AnswerCode.DUPLICATE || code == AnswerCode.WRONG_LAST_SEQUENCE;
    }
}
