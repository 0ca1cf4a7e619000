package io.unibus.streams.history.queue;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.internal.queue.ManifestHead;
import io.unibus.streams.history.stream.QueueCatalog;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The manifest of a checkpoint in the stream of its queue. */
public record StoredManifest(QueueCatalog.Checkpoint checkpoint, QueueStream stream) {
    /** Returns the different manifests of the newest position. Any of them may be the right one. */
    public static List<StoredManifest> newest(QueueCatalog catalog, QueueStream stream) {
        Set<String> digests = new HashSet<>();
        return catalog.at(catalog.newest()).stream()
                .filter(checkpoint -> digests.add(checkpoint.name().digest()))
                .map(checkpoint -> new StoredManifest(checkpoint, stream))
                .toList();
    }

    /** @throws StreamUnavailableException when it is not whole; what was passed on is worthless then */
    public void read(LongConsumer pins, Consumer<String> files) {
        try {
            ManifestHead head =
                    ManifestHead.read(new UploadInput(stream, checkpoint.upload()), Integer.MAX_VALUE, pins, files);
            if (!head.digest().equals(checkpoint.name().digest())) {
                throw new MalformedException("checkpoint", "the manifest has another digest");
            }
        } catch (MalformedException e) {
            throw new StreamUnavailableException("the checkpoint at position " + checkpoint.position()
                    + " was dropped or is damaged: " + e.getMessage());
        }
    }
}
