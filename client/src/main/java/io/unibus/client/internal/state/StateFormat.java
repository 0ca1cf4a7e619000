package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.StoredFormat;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/** The version of a state directory, which stands for the formats of all files in it. */
public final class StateFormat {
    private static final StoredFormat FORMAT = new StoredFormat("state-directory", 1);

    private final Path directory;
    private final StateFile file;

    public StateFormat(Path directory) {
        this.directory = directory;
        this.file = new StateFile(directory.resolve(StoredFormat.DIRECTORY_FILE));
    }

    /** @throws StateDirectoryException when the directory has a newer or an unknown format */
    public void requireKnown() {
        read().ifPresent(this::requireKnown);
    }

    /**
     * Records the version in a directory that names none.
     *
     * @throws StateDirectoryException as {@link #requireKnown()} does
     */
    public void claim(StateLocks locks) {
        locks.run(file.path(), () -> read().ifPresentOrElse(this::requireKnown, this::write));
    }

    private void write() {
        file.write((FORMAT.tag() + "\n").getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns the recorded tag. A loss of power can leave the file blank, which is the same as none. */
    private Optional<String> read() {
        return file.read()
                .map(bytes -> new String(bytes, StandardCharsets.US_ASCII).trim())
                .filter(tag -> !tag.isEmpty());
    }

    private void requireKnown(String tag) {
        if (!tag.equals(FORMAT.tag())) {
            throw new StateDirectoryException(FORMAT.refusal("the state directory " + directory, tag)
                    .orElse(file.path() + " names no format of a state directory: restore it from a backup, or"
                            + " remove it if no newer unibus has used the directory"));
        }
    }
}
