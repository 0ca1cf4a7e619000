package io.unibus.client.internal.host;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HexFormat;

/** Reads the files that a program names. Each failure is an {@link UncheckedIOException}. */
public final class LocalFiles {

    private LocalFiles() {}

    /** Returns the size of a regular file. */
    public static long sizeOf(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            if (!attributes.isRegularFile()) {
                throw new IOException(file + " is no regular file");
            }
            return attributes.size();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the path of a name in a directory. A name that the locale cannot write is written in UTF-8. */
    public static Path resolve(Path directory, String name) {
        try {
            return directory.resolve(name);
        } catch (InvalidPathException e) {
            String escaped = HexFormat.of().withPrefix("%").formatHex(name.getBytes(StandardCharsets.UTF_8));
            return directory.resolve(Path.of(URI.create("file:///" + escaped)).getFileName());
        }
    }

    /** Returns the name of a file. A name that the locale cannot read is read as UTF-8. */
    public static String nameOf(Path file) {
        String name = String.valueOf(file.getFileName());
        String path = name.contains("\uFFFD") ? file.toUri().getPath() : null;
        return path == null ? name : path.substring(path.lastIndexOf('/') + 1);
    }

    public static InputStream open(Path file) {
        try {
            return Files.newInputStream(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
