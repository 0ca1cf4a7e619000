package io.unibus.store.snapshot;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads and verifies the records of a snapshot: the version, the form and the order of the records, and at the end the counts and
 * digests of the manifest. The records may be trusted only once the end was reached. Every failure is a {@link
 * SnapshotException} that names the file and the line. Not thread-safe; closes its stream.
 */
final class SnapshotReader implements SnapshotCursor {
    private static final int LAST_VERSION_WITHOUT_HISTORIES = 3;

    private final String name;
    private final InputStream in;
    private final LineReader lines;
    private final SnapshotSection first;
    private final ManifestBuilder manifestBuilder = new ManifestBuilder();
    private @Nullable SnapshotRecord previous;
    private SnapshotSection section = SnapshotSection.USERS;
    private @Nullable SnapshotManifest manifest;
    /** The version of the snapshot; zero until it was read. */
    private long version;

    /**
     * Creates a reader that begins with the given section.
     *
     * @param first the first section to return; the records before it are only counted and digested
     */
    SnapshotReader(String name, InputStream in, SnapshotSection first) {
        this.name = name;
        this.in = in;
        this.lines = new LineReader(in);
        this.first = first;
    }

    @Override
    public Optional<SnapshotRecord> next() {
        return locating(() -> {
            if (version == 0) {
                version = readHeader();
            }
            return manifest == null ? nextRecord() : Optional.empty();
        });
    }

    /** A step that reads the file. */
    interface Reading<T> {
        T run() throws IOException;
    }

    /** Runs a step, and adds the file and the line to its failure. */
    <T> T locating(Reading<T> step) {
        try {
            return step.run();
        } catch (SnapshotException | MalformedException e) {
            throw new SnapshotException(name + ", line " + lines.number() + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new SnapshotException(
                    name + ", line " + lines.number() + ": it cannot be read: " + e.getMessage(), e);
        }
    }

    /** Returns the verified manifest. Call it only after the end was reached. */
    SnapshotManifest manifest() {
        SnapshotManifest read = manifest;
        if (read == null) {
            throw new IllegalStateException("the end was not reached");
        }
        return read;
    }

    /** Returns whether histories follow the records. Call it only after their end was reached. */
    boolean hasHistories() {
        return version > LAST_VERSION_WITHOUT_HISTORIES;
    }

    /** Returns the next line after the manifest of the records. */
    byte[] nextHistoryLine() throws IOException {
        return lines.next(HistoryLine.MAX_BYTES)
                .orElseThrow(
                        () -> new SnapshotException(
                                "the file ends without the manifest of its histories: it is truncated, take the snapshot again"));
    }

    void requireEnd() throws IOException {
        if (lines.next().isPresent()) {
            throw new SnapshotException("there is more after the manifest");
        }
    }

    /** Reads the first line, and returns the version. */
    private long readHeader() throws IOException {
        byte[] line = lines.next().orElseThrow(() -> new SnapshotException("the file is empty"));
        long found;
        try {
            JsonObject header = JsonObject.parse(line);
            found = header.requiredLong(SnapshotWriter.VERSION_FIELD);
        } catch (MalformedException e) {
            throw new SnapshotException("the file is not a snapshot of unibus: a snapshot begins with {\""
                    + SnapshotWriter.VERSION_FIELD + "\":" + SnapshotWriter.VERSION + "}");
        }
        if (found < SnapshotWriter.EARLIEST_VERSION || found > SnapshotWriter.VERSION) {
            throw new SnapshotException("the snapshot has version " + found + ", but this unibus can read versions "
                    + SnapshotWriter.EARLIEST_VERSION + " to " + SnapshotWriter.VERSION
                    + ": use the unibus that made it, or a newer one");
        }
        return found;
    }

    private Optional<SnapshotRecord> nextRecord() throws IOException {
        while (true) {
            byte[] line = lines.next()
                    .orElseThrow(() -> new SnapshotException(
                            "the file ends without its manifest: it is truncated, take the snapshot again"));
            Optional<SnapshotSection> found = SnapshotSection.ofLine(line, version);
            if (found.isEmpty()) {
                readManifest(line);
                return Optional.empty();
            }
            enterSection(found.get());
            manifestBuilder.add(section, line);
            if (section.compareTo(first) >= 0) {
                return Optional.of(requireOrder(SnapshotRecord.ofLine(section, line)));
            }
        }
    }

    private void enterSection(SnapshotSection next) {
        if (next.compareTo(section) < 0) {
            throw new SnapshotException("section " + next + " comes before section " + section);
        }
        section = next;
    }

    private SnapshotRecord requireOrder(SnapshotRecord record) {
        SnapshotRecord before = previous;
        if (before != null && SnapshotRecord.BY_KEY.compare(before, record) >= 0) {
            throw new SnapshotException(
                    record.name() + " does not come after " + before.name() + ": the file was changed");
        }
        previous = record;
        return record;
    }

    private void readManifest(byte[] line) throws IOException {
        SnapshotManifest claimed;
        try {
            claimed = SnapshotManifest.ofLine(line, version);
        } catch (MalformedException e) {
            throw new SnapshotException("the line is neither a record nor a manifest", e);
        }
        SnapshotManifest read = manifestBuilder.manifest();
        for (SnapshotSection each : SnapshotSection.values()) {
            requireEqual(each, claimed.part(each), read.part(each));
        }
        if (!hasHistories()) {
            requireEnd();
        }
        manifest = read;
    }

    private static void requireEqual(
            SnapshotSection section, SnapshotManifest.Part claimed, SnapshotManifest.Part read) {
        if (claimed.count() != read.count()) {
            throw new SnapshotException("the manifest counts " + claimed.count() + " " + section + " and the file has "
                    + read.count() + ": the file was changed");
        }
        if (!claimed.equals(read)) {
            throw new SnapshotException("the digest of the " + section + " is " + read.sha256()
                    + " and the manifest says " + claimed.sha256() + ": the file was changed");
        }
    }

    @Override
    public void close() {
        try {
            in.close();
        } catch (IOException e) {
            // Closing a stream that was only read cannot lose data.
        }
    }
}
