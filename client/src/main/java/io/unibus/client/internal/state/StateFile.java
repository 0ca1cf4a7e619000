package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.internal.disk.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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

    /**
     * Returns the lines of a file that is appended to, without the rest of an interrupted write: an incomplete last
     * line, or all from the first line with a zero byte, which is what blocks hold that never reached the disk.
     */
    static String completeLines(byte[] content) {
        String text = new String(content, StandardCharsets.ISO_8859_1); // an encoding that accepts any bytes
        int zero = text.indexOf(0);
        return text.substring(0, text.lastIndexOf('\n', zero < 0 ? text.length() : zero) + 1);
    }
}
