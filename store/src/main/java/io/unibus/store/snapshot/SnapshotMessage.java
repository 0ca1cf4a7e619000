package io.unibus.store.snapshot;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A message of a history, with all that readers learn of it.
 *
 * @param storedAt when it was first stored, in milliseconds; its age counts from then
 * @param id the id that its publisher gave it
 * @param data not copied
 */
@SuppressWarnings("ArrayRecordComponent") // compared by isSameAs
public record SnapshotMessage(long position, Instant storedAt, Optional<String> id, byte[] data) {
    /** The most bytes of headers and data that nats-server restores: its {@code max_payload}. */
    public static final int MAX_BYTES = 1 << 20;

    private static final String VERSION_LINE = "NATS/1.0";
    private static final Pattern ID = Pattern.compile("[!-~]{1,1024}");

    /** The last time that nats-server can store, which counts nanoseconds in 63 bits. */
    private static final Instant LATEST = Instant.EPOCH.plusNanos(Long.MAX_VALUE);

    /** Returns whether readers cannot tell the two messages apart. */
    public boolean isSameAs(SnapshotMessage other) {
        return position == other.position
                && storedAt.equals(other.storedAt)
                && id.equals(other.id)
                && Arrays.equals(data, other.data);
    }

    /**
     * Returns whether the message is too large to be restored. No client can publish such a message, but the server
     * stores its own report of any size in a history that a member names in {@code Nats-Trace-Dest}.
     */
    public boolean isOversized() {
        return headerBlock().length() + data.length > MAX_BYTES;
    }

    /**
     * Returns the NATS headers with which the message is restored. Their first line is empty if the usual one does not
     * fit: its publisher may have shortened that line too, and readers repair it.
     */
    public String headerBlock() {
        if (id.isEmpty()) {
            return "";
        }
        String shortest = "\r\nNats-Msg-Id:" + id.get() + "\r\n\r\n";
        boolean fits = VERSION_LINE.length() + shortest.length() + data.length <= MAX_BYTES;
        return fits ? VERSION_LINE + shortest : shortest;
    }

    void writeFields(JsonWriter json) {
        json.field("position", position);
        json.field("stored_at", storedAt);
        id.ifPresent(text -> json.field("id", text));
        json.field("data", Base64.getUrlEncoder().withoutPadding().encodeToString(data));
    }

    static SnapshotMessage fromJson(JsonObject json) {
        SnapshotMessage message = new SnapshotMessage(
                json.requiredLong("position"),
                json.requiredInstant("stored_at"),
                json.string("id"),
                decode(json.requiredString("data")));
        json.refuseUnknownFields();
        if (message.id.filter(ID.asMatchPredicate().negate()).isPresent()) {
            throw new MalformedException("snapshot", "the id of the message is not 1 to 1,024 printable characters");
        }
        if (!message.storedAt.isAfter(Instant.EPOCH) || message.storedAt.isAfter(LATEST)) {
            throw new MalformedException("snapshot", "no message can have been stored at " + message.storedAt);
        }
        return message;
    }

    static byte[] decode(String text) {
        try {
            return Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new MalformedException("snapshot", "the data of the message is not base64url");
        }
    }
}
