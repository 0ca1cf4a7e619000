package io.unibus.store.snapshot;

import io.unibus.protocol.digest.Sha256Digest;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Writes the histories of a snapshot and their manifest. Not thread-safe; use it only once. */
final class HistoryLineWriter {
    private final OutputStream out;
    private final MessageDigest digest = Sha256Digest.create();
    private long wholeFiles;
    private long chunksWritten;

    HistoryLineWriter(OutputStream out) {
        this.out = out;
    }

    SnapshotSummary write(
            SnapshotManifest records, Optional<String> damage, HistorySource source, ProgressListener progress)
            throws IOException {
        long done = 0;
        long oversized = 0;
        List<HistoryFailure> failures = new ArrayList<>();
        try (HistorySource.Reader reader = source.open()) {
            for (SnapshotHistory history : source.histories()) {
                writeLine(HistoryLine.HISTORY.with(json -> {
                    json.field("room_id", history.room().value());
                    json.field("last", history.last());
                }));
                HistorySource.Messages messages = reader.messagesOf(history);
                for (var entry = messages.nextEntry(); entry.isPresent(); entry = messages.nextEntry()) {
                    writeLine(HistoryLine.ENTRY.with(entry.get()::writeFields));
                    progress.at(ProgressListener.Step.WRITE_HISTORIES, done, source.count());
                }
                for (var message = messages.next(); message.isPresent(); message = messages.next()) {
                    byte[] line = HistoryLine.MESSAGE.with(message.get()::writeFields);
                    if (line.length < HistoryLine.MAX_BYTES) {
                        writeLine(line);
                        oversized += message.get().isOversized() ? 1 : 0;
                        done++;
                    } else {
                        failures.add(new HistoryFailure(
                                history.room(),
                                "its message " + message.get().position() + " is too large for a snapshot"));
                    }
                    progress.at(ProgressListener.Step.WRITE_HISTORIES, done, source.count());
                }
            }
        }
        try {
            source.files().forEach((file, chunks) -> writeFile(file, chunks, progress));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        failures.addAll(source.failures());
        damage.ifPresent(reason -> failures.add(0, new HistoryFailure(HistoryFailure.RECORDS, reason)));
        for (HistoryFailure failure : failures) {
            writeLine(HistoryLine.FAILURE.with(failure::writeFields));
        }
        HistoryManifest manifest = new HistoryManifest(
                source.histories().size(), done, HexFormat.of().formatHex(digest.digest()));
        writeLine(HistoryLine.MANIFEST.with(manifest::writeFields));
        return new SnapshotSummary(records, manifest, failures, oversized, wholeFiles);
    }

    private void writeFile(FileEntry file, FileSource.Chunks chunks, ProgressListener progress) {
        try {
            writeLine(HistoryLine.FILE.with(file::writeFields));
            int left = file.status().reservation().chunks();
            for (var chunk = chunks.next(); chunk.isPresent(); chunk = chunks.next()) {
                String data = Base64.getUrlEncoder().withoutPadding().encodeToString(chunk.get());
                writeLine(HistoryLine.CHUNK.with(json -> json.field("data", data)));
                progress.at(ProgressListener.Step.WRITE_FILES, ++chunksWritten, 0);
                left--;
            }
            wholeFiles += left == 0 ? 1 : 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void writeLine(byte[] line) throws IOException {
        digest.update(line);
        digest.update((byte) '\n');
        out.write(line);
        out.write('\n');
    }
}
