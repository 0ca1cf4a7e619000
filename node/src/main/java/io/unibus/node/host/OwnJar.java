package io.unibus.node.host;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.security.CodeSource;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

/**
 * The jar that this process runs from. Java loads classes from it on first use. If the jar is overwritten in place,
 * instead of replaced by a new file, later loads fail and the process stops answering while it seems to run.
 */
final class OwnJar {
    /** The number of compared bytes at the end of the jar, where the index of its entries is. */
    private static final int COMPARED_BYTES = 64 << 10;

    private final Path path;
    private final Object key;
    private final byte[] end;
    private FileTime modified;

    private OwnJar(Path path, Object key, byte[] end, FileTime modified) {
        this.path = path;
        this.key = key;
        this.end = end;
        this.modified = modified;
    }

    /**
     * Returns the jar, which Java keeps open from now on; empty when the process runs from directories or the source is
     * unknown.
     */
    static Optional<OwnJar> find() {
        keepOpen();
        try {
            CodeSource source = OwnJar.class.getProtectionDomain().getCodeSource();
            Path path = Path.of(source.getLocation().toURI()).toRealPath();
            BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class);
            return found.isRegularFile()
                    ? Optional.of(new OwnJar(path, found.fileKey(), endOf(path), found.lastModifiedTime()))
                    : Optional.empty();
        } catch (IOException | URISyntaxException e) {
            return Optional.empty();
        }
    }

    /**
     * Makes Java open the jar. It would do so with the first class that is not in the launcher's archive, and if there is no
     * descriptor then, it gives the jar up and loads no class any more.
     */
    private static void keepOpen() {
        Objects.requireNonNull(OwnJar.class.getResource("OwnJar.class"));
    }

    Path path() {
        return path;
    }

    /** Returns whether the open file was overwritten in place. A new file at the same path is harmless. */
    boolean isOverwritten() {
        try {
            BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class);
            if (!Objects.equals(key, found.fileKey())
                    || found.lastModifiedTime().equals(modified)) {
                return false;
            }
            modified = found.lastModifiedTime();
            return !Arrays.equals(end, endOf(path));
        } catch (IOException e) {
            return false;
        }
    }

    private static byte[] endOf(Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            byte[] end = new byte[(int) Math.min(COMPARED_BYTES, file.length())];
            file.seek(file.length() - end.length);
            file.readFully(end);
            return end;
        }
    }
}
