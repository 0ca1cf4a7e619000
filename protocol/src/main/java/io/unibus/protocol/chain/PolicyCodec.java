package io.unibus.protocol.chain;

import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import java.time.Duration;

/**
 * Encodes a policy in a link: a field of one byte, 0 not encrypted, 1 encrypted, 2 encrypted and with history, 3 a queue.
 * After 2 and 3 follow two fields of 8 bytes each, the maximum age in seconds and the maximum size in bytes. An
 * unencrypted room with history has no encoding, since unencrypted rooms have no links.
 */
final class PolicyCodec {
    private static final int PLAIN = 0;
    private static final int ENCRYPTED = 1;
    private static final int ENCRYPTED_WITH_HISTORY = 2;
    private static final int QUEUE = 3;

    private PolicyCodec() {}

    /** Returns whether a link can hold this policy. */
    static boolean isEncodable(RoomPolicy policy) {
        return policy.encrypted() || policy.history().isEmpty();
    }

    static void write(RoomPolicy policy, FieldWriter fields) {
        if (policy.history().isEmpty()) {
            fields.number8(policy.encrypted() ? ENCRYPTED : PLAIN);
            return;
        }
        HistoryPolicy history = policy.history().get();
        fields.number8(policy.isQueue() ? QUEUE : ENCRYPTED_WITH_HISTORY)
                .number64(history.maxAge().toSeconds())
                .number64(history.maxBytes());
    }

    static RoomPolicy read(FieldReader fields) {
        return switch (fields.number8("policy")) {
            case PLAIN -> new RoomPolicy(false);
            case ENCRYPTED -> new RoomPolicy(true);
            case ENCRYPTED_WITH_HISTORY -> new RoomPolicy(true).withHistory(readHistory(fields));
            case QUEUE -> new RoomPolicy(true).withQueue(readHistory(fields));
            default -> throw fields.malformed("its policy is not known to this version: use a newer unibus");
        };
    }

    private static HistoryPolicy readHistory(FieldReader fields) {
        long seconds = fields.number64("age of the history");
        return new HistoryPolicy(Duration.ofSeconds(seconds), fields.number64("bytes of the history"));
    }
}
