package io.unibus.store.snapshot;

import io.unibus.protocol.digest.Sha256Digest;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;

/** Writes the histories of a snapshot and their manifest. Not thread-safe; use it only once. */
final class HistoryLineWriter {
    private final OutputStream out;
    private final MessageDigest digest = Sha256Digest.create();

    HistoryLineWriter(OutputStream out) {
        this.out = out;
    }

    SnapshotSummary write(SnapshotManifest records, HistorySource source, ProgressListener progress)
            throws IOException {
        long done = 0;
        long oversized = 0;
        try (HistorySource.Reader reader = source.open()) {
            for (SnapshotHistory history : source.histories()) {
                writeLine(HistoryLine.HISTORY.with(json -> {
                    json.field("room_id", history.room().value());
                    json.field("last", history.last());
                }));
                HistorySource.Messages messages = reader.messagesOf(history);
                for (var entry = messages.nextEntry(); entry.isPresent(); entry = messages.nextEntry()) {
                    writeLine(HistoryLine.ENTRY.with(entry.get()::writeFields));
                    progress.at(ProgressListener.Step.WRITE_HISTORIES, done + oversized, source.count());
                }
                for (var message = messages.next(); message.isPresent(); message = messages.next()) {
                    if (message.get().isOversized()) {
                        oversized++;
                    } else {
                        writeLine(HistoryLine.MESSAGE.with(message.get()::writeFields));
                        done++;
                    }
                    progress.at(ProgressListener.Step.WRITE_HISTORIES, done + oversized, source.count());
                }
            }
        }
        for (HistoryFailure failure : source.failures()) {
            writeLine(HistoryLine.FAILURE.with(failure::writeFields));
        }
        HistoryManifest manifest = new HistoryManifest(
                source.histories().size(), done, HexFormat.of().formatHex(digest.digest()));
        writeLine(HistoryLine.MANIFEST.with(manifest::writeFields));
        return new SnapshotSummary(records, manifest, source.failures(), oversized);
    }

    private void writeLine(byte[] line) throws IOException {
        digest.update(line);
        digest.update((byte) '\n');
        out.write(line);
        out.write('\n');
    }
}
