package io.unibus.store.sqlite;

import java.io.File;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The directory with the streams that belong to a database.
 *
 * @param hasStreams tells whether it holds a stream of rooms now
 */
public record PairedStreams(Path path, BooleanSupplier hasStreams) {
    /** Returns whether it is missing, or no server has used it. The root of a new file system counts as empty. */
    public boolean isEmpty() {
        return Stream.ofNullable(path.toFile().listFiles())
                .flatMap(Stream::of)
                .map(File::getName)
                .allMatch(name -> name.equals("lost+found") || name.startsWith("."));
    }

    /** Returns the file with the {@link DatabaseMark} that the streams have last seen. */
    Path note() {
        return path.resolve("database.json");
    }
}
