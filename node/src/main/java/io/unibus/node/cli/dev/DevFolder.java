package io.unibus.node.cli.dev;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.node.host.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The private directory with all that {@code unibus dev} stores. Its path is absolute. */
record DevFolder(Path path) {
    /**
     * Opens the directory, and creates it if it is missing.
     *
     * @throws FatalException when it cannot be used, or has another purpose
     */
    static DevFolder open(Path path) {
        DevFolder folder = new DevFolder(path.toAbsolutePath().normalize());
        try {
            if (folder.isForeign()) {
                throw new FatalException(
                        ExitCode.CONFIGURATION,
                        folder.path + " is not empty, and has no data of `unibus dev`: name a new directory with"
                                + " --data-dir");
            }
            DataDirectory.open(folder.path).close();
            DataDirectory.open(folder.nodeData()).close();
            Files.writeString(folder.path.resolve(".gitignore"), "*\n");
        } catch (IOException e) {
            throw folder.unusable(e);
        }
        return folder;
    }

    private boolean isForeign() throws IOException {
        if (!Files.isDirectory(path)) {
            return false;
        }
        try (Stream<Path> files = Files.list(path)) {
            // `rm -r DIR/*` leaves the hidden file.
            return files.anyMatch(file -> !isOwnIgnoreFile(file) && !DataDirectory.isPlaceholder(file))
                    && !Files.isDirectory(nodeData());
        }
    }

    private static boolean isOwnIgnoreFile(Path file) {
        try {
            return file.endsWith(".gitignore") && Files.readString(file).equals("*\n");
        } catch (IOException e) {
            return false;
        }
    }

    Path nodeData() {
        return path.resolve("dev-node");
    }

    Path profile() {
        return path.resolve("profile");
    }

    /** Returns the file with the node's last ports. */
    Path ports() {
        return path.resolve("ports");
    }

    FatalException unusable(IOException cause) {
        return new FatalException(
                ExitCode.CONFIGURATION,
                "cannot use " + path + " (" + cause + "): name another directory with --data-dir",
                cause);
    }
}
