package io.unibus.streams.history.queue;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.internal.queue.CheckpointUpload;
import io.unibus.protocol.internal.queue.ManifestHead;
import io.unibus.streams.history.stream.QueueCatalog;
import io.unibus.streams.history.stream.QueueKeys;
import io.unibus.streams.history.stream.QueueStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A checkpoint that is known only by its stored parts, since the catalog is lost. It may be incomplete, which shows when a member
 * opens it.
 */
record StrayCheckpoint(ManifestHead head, CheckpointUpload upload) {
    /** Returns the uploads that begin with a manifest, and that a catalog does not list. */
    static List<StrayCheckpoint> findAll(QueueCatalog catalog, QueueStream stream) {
        Map<String, Integer> parts = new TreeMap<>();
        stream.list(QueueKeys.ALL_PARTS, key -> parts.merge(QueueKeys.uploadOf(key), 1, Integer::sum));
        return parts.entrySet().stream()
                .filter(upload -> catalog.completed(upload.getKey()).isEmpty())
                .flatMap(upload -> find(stream, upload.getKey(), upload.getValue() - 1).stream())
                .toList();
    }

    private static Optional<StrayCheckpoint> find(QueueStream stream, String id, int lastPart) {
        try {
            return stream.find(QueueKeys.part(id, lastPart))
                    .map(last -> new CheckpointUpload(id, lastPart * CheckpointUpload.PART_BYTES + last.length))
                    .map(upload -> new StrayCheckpoint(
                            ManifestHead.read(new UploadInput(stream, upload), Integer.MAX_VALUE, pin -> {}), upload));
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }
}
