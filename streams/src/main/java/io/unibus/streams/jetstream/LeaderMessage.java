package io.unibus.streams.jetstream;

import io.unibus.store.nats.ApiAnswer;
import io.unibus.store.nats.ApiSubjects;
import io.unibus.store.nats.ServerJson;
import java.io.IOException;

/** A message as the leader of its stream has it. The gets of jnats would ask any replica. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record LeaderMessage(long sequence, byte[] data) {
    /** Returns the first answer, which may be that of a deposed leader. */
    static ApiAnswer ask(StreamReplies replies, String stream, MessageQuery query)
            throws IOException, InterruptedException {
        return replies.ask(ApiSubjects.LEADER_GET + stream, query.toBytes());
    }

    static LeaderMessage of(ServerJson answer) {
        ServerJson message = answer.object("message");
        return new LeaderMessage(message.number("seq"), message.bytes("data"));
    }
}
