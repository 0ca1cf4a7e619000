package io.unibus.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** The packages of this build. A test that asks for a missing one is skipped: only {@code -Ppackages} builds them. */
public final class BuiltPackages {
    private static final Path DIRECTORY = Unibus.root().resolve("packaging/target");

    private BuiltPackages() {}

    public static Path debianPackage() throws IOException {
        return current(".deb");
    }

    public static Path tarball() throws IOException {
        return current(".tar.gz");
    }

    private static Path current(String suffix) throws IOException {
        try (Stream<Path> files = Files.exists(DIRECTORY) ? Files.list(DIRECTORY) : Stream.empty()) {
            List<Path> current = files.filter(file -> file.toString().endsWith(suffix))
                    .filter(file -> isNewer(file, Unibus.jar()))
                    .toList();
            Assumptions.assumeTrue(
                    current.size() == 1,
                    "the " + suffix + " package was not built with this jar: run Maven with -Ppackages");
            return current.get(0);
        }
    }

    private static boolean isNewer(Path file, Path other) {
        return file.toFile().lastModified() >= other.toFile().lastModified();
    }
}
