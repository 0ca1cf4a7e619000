package io.unibus.store.snapshot;

import io.unibus.protocol.digest.Sha256Digest;
import java.security.MessageDigest;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.Map;

/** Computes a manifest: the count and the digest of the lines of each section. Not thread-safe. */
final class ManifestBuilder {
    private final Map<SnapshotSection, Long> counts = new EnumMap<>(SnapshotSection.class);
    private final Map<SnapshotSection, MessageDigest> digests = new EnumMap<>(SnapshotSection.class);

    ManifestBuilder() {
        for (SnapshotSection section : SnapshotSection.values()) {
            counts.put(section, 0L);
            digests.put(section, Sha256Digest.create());
        }
    }

    /** @param line without its line feed */
    void add(SnapshotSection section, byte[] line) {
        counts.merge(section, 1L, Long::sum);
        digests.computeIfPresent(section, (key, digest) -> {
            digest.update(line);
            digest.update((byte) '\n');
            return digest;
        });
    }

    /** Returns the manifest of all added lines. Call it only once. */
    SnapshotManifest manifest() {
        Map<SnapshotSection, SnapshotManifest.Part> parts = new EnumMap<>(SnapshotSection.class);
        digests.forEach((section, digest) -> parts.put(
                section,
                new SnapshotManifest.Part(
                        counts.getOrDefault(section, 0L), HexFormat.of().formatHex(digest.digest()))));
        return new SnapshotManifest(parts);
    }
}
