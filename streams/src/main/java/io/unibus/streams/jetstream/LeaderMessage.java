package io.unibus.streams.jetstream;

import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.util.Base64;

/** A message as the leader of its stream has it. The gets of jnats would ask any replica. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record LeaderMessage(long sequence, byte[] data) {
    static final String API = "$JS.API.STREAM.MSG.GET.";

    /** Returns the first answer, which may be that of a deposed leader. */
    static ApiAnswer ask(StreamReplies replies, String stream, MessageQuery query)
            throws IOException, InterruptedException {
        return replies.ask(API + stream, query.toBytes());
    }

    static LeaderMessage of(JsonValue answer) {
        JsonValue message = JsonValueUtils.readObject(answer, "message");
        return new LeaderMessage(
                JsonValueUtils.readLong(message, "seq", 0),
                Base64.getDecoder().decode(JsonValueUtils.readString(message, "data", "")));
    }
}
