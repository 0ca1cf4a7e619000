package io.unibus.node.host;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/** A temporary directory, accessible only to its owner. Closing it deletes it with its contents. */
public final class ScratchDirectory implements AutoCloseable {
    private final Path path;

    private ScratchDirectory(Path path) {
        this.path = path;
    }

    /**
     * Creates a directory in the system's directory for temporary files.
     *
     * @throws FatalException when it cannot be created
     */
    public static ScratchDirectory create(String prefix) {
        try {
            return new ScratchDirectory(Files.createTempDirectory(prefix));
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "no directory can be made in " + System.getProperty("java.io.tmpdir")
                            + ": name another with UNIBUS_JAVA_OPTS=-Djava.io.tmpdir=DIR",
                    e);
        }
    }

    /** Creates a directory inside an existing one. */
    public static ScratchDirectory in(Path directory, String prefix) throws IOException {
        return new ScratchDirectory(Files.createTempDirectory(directory, prefix));
    }

    public Path resolve(String name) {
        return path.resolve(name);
    }

    @Override
    public void close() {
        try {
            Files.walkFileTree(path, new Removal());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove " + path + ": remove it by hand", e);
        }
    }

    private static final class Removal extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
            Files.deleteIfExists(file);
            return FileVisitResult.CONTINUE;
        }

        /** Skips files that no longer exist. */
        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
            if (failure instanceof NoSuchFileException) {
                return FileVisitResult.CONTINUE;
            }
            throw failure;
        }

        @Override
        public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure) throws IOException {
            Files.deleteIfExists(directory);
            return FileVisitResult.CONTINUE;
        }
    }
}
