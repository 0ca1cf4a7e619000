package io.unibus.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/** A small file system in memory. Skips the test where the user may not mount. */
public final class Mount implements AutoCloseable {
    private final Path path;

    private Mount(Path path) {
        this.path = path;
    }

    /** @param options of mount(8), such as {@code size=64m,noexec} */
    public static Mount at(Path path, String options) {
        try {
            Files.createDirectories(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String problem =
                Command.problemOf(List.of("mount", "-t", "tmpfs", "-o", options, "unibus-test", path.toString()));
        Assumptions.assumeTrue(problem.isEmpty(), "this user cannot mount a file system: " + problem);
        return new Mount(path);
    }

    /** Mounts it anew with other options, such as {@code ro}. */
    public void change(String options) {
        Command.run(List.of("mount", "-o", "remount," + options, path.toString()));
    }

    /** Fills the file system with one file, and returns that. */
    public Path fill() {
        Path filler = path.resolve("filler");
        try (var out = Files.newOutputStream(filler)) {
            byte[] block = new byte[4096];
            while (true) {
                out.write(block);
            }
        } catch (IOException full) {
            return filler;
        }
    }

    @Override
    public void close() {
        Command.run(List.of("umount", path.toString()));
    }
}
