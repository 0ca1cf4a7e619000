package io.unibus.store.sqlite;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.internal.disk.DurableFiles;
import io.unibus.store.LastImport;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Keeps the {@link LastImport} of a database beside it, with a line for each part. */
public final class LastImportFile {
    private LastImportFile() {}

    /** @throws StoreUnusableException when the file exists and cannot be read */
    public static LastImport read(Path database) {
        Path file = of(database);
        try {
            LastImport.Reader reader = new LastImport.Reader();
            Files.readAllLines(file).forEach(line -> reader.add(line.getBytes(StandardCharsets.UTF_8)));
            return reader.whole();
        } catch (NoSuchFileException e) {
            return LastImport.NONE;
        } catch (IOException | MalformedException e) {
            throw new StoreUnusableException(
                    file + " cannot be read (" + e + "). To do: make it readable, or remove it and follow the advice"
                            + " of the peers that then refuse this node",
                    e);
        }
    }

    /** @throws StoreUnavailableException when the file cannot be written */
    public static void write(Path database, LastImport last) {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        for (byte[] part : last.toParts()) {
            lines.writeBytes(part);
            lines.write('\n');
        }
        try {
            DurableFiles.rewritePrivate(of(database), lines.toByteArray());
        } catch (IOException e) {
            throw new StoreUnavailableException(
                    of(database) + " cannot be written (" + e + "). To do: free space there, and try again", e);
        }
    }

    private static Path of(Path database) {
        return database.resolveSibling(database.getFileName() + ".imported");
    }
}
