package io.unibus.store.snapshot;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.digest.Sha256Digest;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.Map;

/**
 * The counts and digests of the sections of a snapshot. Two control planes are equal if their manifests are equal.
 *
 * @param sections one entry for each section
 */
public record SnapshotManifest(Map<SnapshotSection, Part> sections) {
    /** The one version whose manifest always has the invitations. Later ones leave out an empty section. */
    private static final int VERSION_WITH_REQUIRED_INVITATIONS = 5;

    private static final String FIELD = "manifest";

    /**
     * The count and the digest of a section.
     *
     * @param sha256 the digest of its lines, each with its line feed, in lower-case hexadecimal
     */
    public record Part(long count, String sha256) {
        static final Part EMPTY =
                new Part(0, HexFormat.of().formatHex(Sha256Digest.create().digest()));
    }

    public SnapshotManifest {
        sections = Collections.unmodifiableMap(new EnumMap<>(sections));
    }

    /** Computes the manifest of {@code source} by reading all its records. */
    public static SnapshotManifest of(SnapshotSource source, ProgressListener progress, ProgressListener.Step step) {
        ManifestBuilder manifest = new ManifestBuilder();
        long total = source.count();
        long done = 0;
        try (SnapshotCursor cursor = source.all()) {
            for (var record = cursor.next(); record.isPresent(); record = cursor.next()) {
                manifest.add(record.get().section(), record.get().line());
                progress.at(step, ++done, total);
            }
        }
        return manifest.manifest();
    }

    public Part part(SnapshotSection section) {
        Part part = sections.get(section);
        if (part == null) {
            throw new IllegalStateException("a manifest has all sections");
        }
        return part;
    }

    public long count() {
        return sections.values().stream().mapToLong(Part::count).sum();
    }

    /** Returns one digest for the whole snapshot, in lower-case hexadecimal. */
    public String digest() {
        return HexFormat.of().formatHex(Sha256Digest.create().digest(line()));
    }

    byte[] line() {
        return JsonWriter.object(json -> json.object(FIELD, this::writeFields));
    }

    /** Writes the sections, but the invitations only if there are any: without them, line and digest are those of 0.1. */
    public void writeFields(JsonWriter json) {
        sections.forEach((section, part) -> {
            if (section != SnapshotSection.INVITATIONS || part.count() > 0) {
                json.object(section.toString(), fields -> {
                    fields.field("count", part.count());
                    fields.field("sha256", part.sha256());
                });
            }
        });
    }

    /** Parses the manifest of a snapshot of the given version. Sections that the version does not have are empty. */
    static SnapshotManifest ofLine(byte[] line, long version) {
        JsonObject json = JsonObject.parse(line);
        JsonObject fields =
                json.object(FIELD).orElseThrow(() -> new MalformedException("manifest", "it has no field " + FIELD));
        Map<SnapshotSection, Part> sections = new EnumMap<>(SnapshotSection.class);
        for (SnapshotSection section : SnapshotSection.values()) {
            boolean isLeftOut = version > VERSION_WITH_REQUIRED_INVITATIONS
                    && section == SnapshotSection.INVITATIONS
                    && fields.object(section.toString()).isEmpty();
            if (!section.isIn(version) || isLeftOut) {
                sections.put(section, Part.EMPTY);
                continue;
            }
            JsonObject part = fields.object(section.toString())
                    .orElseThrow(() -> new MalformedException("manifest", "it has no section " + section));
            sections.put(section, new Part(part.requiredLong("count"), part.requiredString("sha256")));
            part.refuseUnknownFields();
        }
        fields.refuseUnknownFields();
        json.refuseUnknownFields();
        return new SnapshotManifest(sections);
    }
}
