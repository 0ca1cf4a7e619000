package io.unibus.store.snapshot;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import java.util.Base64;
import java.util.regex.Pattern;

/**
 * A value that a node keeps beside the log of a queue: its list of checkpoints, a part of one, or a pinned frame.
 *
 * @param data not copied
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record QueueEntry(String key, byte[] data) {
    private static final Pattern KEY = Pattern.compile("[a-z]{1,16}(\\.[0-9a-f]{1,32}){0,3}");

    void writeFields(JsonWriter json) {
        json.field("key", key);
        json.field("data", Base64.getUrlEncoder().withoutPadding().encodeToString(data));
    }

    static QueueEntry fromJson(JsonObject json) {
        QueueEntry entry =
                new QueueEntry(json.requiredString("key"), SnapshotMessage.decode(json.requiredString("data")));
        json.refuseUnknownFields();
        if (!KEY.matcher(entry.key).matches() || entry.data.length > SnapshotMessage.MAX_BYTES) {
            throw new MalformedException("snapshot", "no queue can have an entry of this key or size");
        }
        return entry;
    }
}
