package io.unibus.store.snapshot;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * The kinds of lines that follow the manifest of the records: each history with its messages after it, each stored file with its
 * chunks, then the
 * histories that could not be read, and last their manifest.
 */
enum HistoryLine {
    HISTORY("history"),
    /** Stands between the history of a queue and its messages. */
    ENTRY("queue_entry"),
    MESSAGE("message"),
    FILE("stored_file"),
    CHUNK("file_chunk"),
    FAILURE("incomplete_history"),
    MANIFEST("history_manifest");

    /**
     * The maximum length of a line. Files may have oversized messages: a trace takes 6 MiB for 1 MiB of escaped
     * headers, and a third more in base64.
     */
    static final int MAX_BYTES = 12 << 20;

    private final String field;

    HistoryLine(String field) {
        this.field = field;
    }

    /** Returns the kind of a line, judging by its first bytes. */
    static HistoryLine of(byte[] line) {
        for (HistoryLine kind : values()) {
            byte[] start = ("{\"" + kind.field + "\":").getBytes(StandardCharsets.US_ASCII);
            if (Arrays.equals(line, 0, Math.min(line.length, start.length), start, 0, start.length)) {
                return kind;
            }
        }
        throw new SnapshotException("the line is not a history, a message or their manifest");
    }

    /** Returns a line of this kind, without its line feed. */
    byte[] with(Consumer<JsonWriter> fields) {
        return JsonWriter.object(json -> json.object(field, fields));
    }

    /** Returns the fields in a line of this kind. */
    JsonObject fieldsOf(byte[] line) {
        JsonObject json = JsonObject.parse(line);
        JsonObject fields =
                json.object(field).orElseThrow(() -> new MalformedException("snapshot", "the line holds nothing"));
        json.refuseUnknownFields();
        return fields;
    }
}
