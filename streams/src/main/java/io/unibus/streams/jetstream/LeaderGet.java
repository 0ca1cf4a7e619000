package io.unibus.streams.jetstream;

import io.nats.client.Message;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.nats.AnswerCode;
import io.unibus.store.nats.ApiAnswer;
import io.unibus.store.nats.ApiSubjects;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Gets a message from the current leader of a stream in a cluster. The answer to a get names no server, so the state of the stream is
 * asked for at the same time, and {@link LeaderAnswer} judges that. Each method throws {@link IOException} if it must be repeated.
 *
 * @param message the first answer to the get
 * @param state the answer of the current leader, or that there is no stream
 */
record LeaderGet(ApiAnswer message, ApiAnswer state) {
    private static final int MESSAGE = 0;
    private static final int STATE = 1;

    /** Returns a message. Just after a partition has healed, the deposed leader may have answered first, and lack the newest ones. */
    static Optional<LeaderMessage> find(StreamReplies replies, String stream, MessageQuery query)
            throws IOException, InterruptedException {
        return ask(replies, stream, query, new byte[0]).found();
    }

    /** Returns the last message of a subject. While two leaders may answer, a replica with the current one's last sequence decides. */
    static Optional<LeaderMessage> last(StreamReplies replies, String stream, String subject)
            throws IOException, InterruptedException {
        byte[] counting = JsonWriter.object(json -> json.field("subjects_filter", subject));
        LeaderGet get = ask(replies, stream, MessageQuery.lastOf(subject), counting);
        if (!LeaderAnswer.mayHaveRival(get.state)) {
            return get.found();
        }
        return LeaderAnswer.hasSubject(get.state) ? get.confirmLast(replies, stream, subject) : Optional.empty();
    }

    private static LeaderGet ask(StreamReplies replies, String stream, MessageQuery query, byte[] stateOptions)
            throws IOException, InterruptedException {
        replies.send(STATE, ApiSubjects.INFO + stream, null, stateOptions);
        replies.send(MESSAGE, ApiSubjects.LEADER_GET + stream, null, query.toBytes());
        ApiAnswer message = null;
        ApiAnswer state = null;
        while (message == null || state == null) {
            Message reply = replies.next();
            ApiAnswer answer = ApiAnswer.of(reply);
            answer.unlessAbsent(); // throws if the answer is an error
            if (replies.requestOf(reply) == MESSAGE) {
                message = message == null ? answer : message;
            } else if (LeaderAnswer.isCurrent(answer)) {
                state = answer;
            } else if (LeaderAnswer.claimsLead(answer)) {
                throw new IOException("the leader of " + stream + " has no quorum");
            }
        }
        if ((message.code() == AnswerCode.NO_STREAM) != (state.code() == AnswerCode.NO_STREAM)) {
            throw new IOException("not all servers know " + stream);
        }
        replies.ignoreReplies(STATE);
        return new LeaderGet(message, state);
    }

    private Optional<LeaderMessage> found() throws IOException {
        return message.unlessAbsent().map(LeaderMessage::of);
    }

    private Optional<LeaderMessage> confirmLast(StreamReplies replies, String stream, String subject)
            throws IOException, InterruptedException {
        Optional<LeaderMessage> found = found();
        long sequence = found.map(LeaderMessage::sequence).orElse(0L);
        long end = StreamStatus.of(state.json()).last();
        if (sequence >= end) {
            return found;
        }
        DirectGet batch = DirectGet.send(replies, stream, MessageQuery.lastOfEach(List.of(subject)));
        if (!batch.advance()) {
            throw new IOException(stream + " cannot be read: " + batch.end().getMessage());
        }
        StreamRecord last = batch.recordWithoutGap();
        if (batch.advance() || batch.lastSequenceOfReplica() < end) {
            throw new IOException("the replica of " + stream + " lags");
        }
        return last.sequence() > sequence ? Optional.of(new LeaderMessage(last.sequence(), last.data())) : found;
    }
}
