package io.unibus.node.config;

import io.unibus.protocol.internal.text.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a small file of the configuration. */
final class TextFile {
    private TextFile() {}

    /** Reads a file or a pipe, as {@link SavedText#decode} does its bytes. */
    static String read(Path file, int mostBytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return SavedText.decode(in.readNBytes(mostBytes + 1), mostBytes);
        }
    }
}
