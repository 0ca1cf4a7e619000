package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A small file of the state directory that is replaced as a whole, so that a crash leaves either the old or the new
 * content. It is not forced to disk: after a loss of power it may have an earlier content, or a damaged one. One
 * writer at a time may use it.
 */
record StateFile(Path path) {
    /** Returns the content; empty when the file does not exist. */
    Optional<byte[]> read() {
        try {
            return Optional.of(Files.readAllBytes(path));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new StateDirectoryException("cannot read " + path + ": " + e, e);
        }
    }

    void write(byte[] content) {
        try {
            DurableFiles.replaceUnforced(path, content);
        } catch (IOException e) {
            throw new StateDirectoryException("cannot write " + path + ": " + e, e);
        }
    }

    void delete() {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw new StateDirectoryException("cannot delete " + path + ": " + e, e);
        }
    }
}
