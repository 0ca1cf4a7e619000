package io.unibus.node.host;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.protocol.StoredFormat;
import io.unibus.protocol.internal.disk.FileAccess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The version of a data directory, which stands for its layout and for the files in it that name no version. */
final class DataFormat {
    private static final StoredFormat FORMAT = new StoredFormat("data-directory", 1);

    private DataFormat() {}

    /** @throws FatalException when the directory has a newer or an unknown format */
    static void requireKnown(Path directory) throws IOException {
        String tag = read(directory);
        if (!tag.isEmpty() && !tag.equals(FORMAT.tag())) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    FORMAT.refusal("the data directory " + directory, tag)
                            .orElse(file(directory) + " names no format of a data directory: restore it from a"
                                    + " backup, or remove it if no newer unibus has used the directory"));
        }
    }

    /** Records the version in a directory that names none. Call it while the directory is locked. */
    static void record(Path directory) throws IOException {
        if (read(directory).isEmpty()) {
            Path file = file(directory);
            Files.deleteIfExists(file);
            FileAccess.createFile(file);
            Files.writeString(file, FORMAT.tag() + "\n");
        }
    }

    /** Returns the recorded tag, or an empty text. A crash can leave the file blank, which is the same as none. */
    private static String read(Path directory) throws IOException {
        try {
            return Files.readString(file(directory), StandardCharsets.ISO_8859_1)
                    .trim();
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    private static Path file(Path directory) {
        return directory.resolve(StoredFormat.DIRECTORY_FILE);
    }
}
