package io.unibus.store.snapshot;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;

/**
 * The counts and the digest of the histories in a snapshot.
 *
 * @param sha256 the digest of their lines, each with its line feed, in lower-case hexadecimal
 */
public record HistoryManifest(long histories, long messages, String sha256) {
    /** The manifest of a snapshot without histories. */
    public static final HistoryManifest EMPTY = new HistoryManifest(0, 0, SnapshotManifest.Part.EMPTY.sha256());

    public void writeFields(JsonWriter json) {
        json.field("histories", histories);
        json.field("messages", messages);
        json.field("sha256", sha256);
    }

    static HistoryManifest fromJson(JsonObject json) {
        HistoryManifest manifest = new HistoryManifest(
                json.requiredLong("histories"), json.requiredLong("messages"), json.requiredString("sha256"));
        json.refuseUnknownFields();
        return manifest;
    }
}
