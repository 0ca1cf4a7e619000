package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.internal.disk.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Keeps documents as files in a folder of the state directory, which is created for the first one. */
public final class FileFolder implements DocumentFolder {
    /** The folder with the records of the invitation strings that were made here. */
    public static final String ISSUED = "invitations";

    /** The folder with the requirements of the strings that were used here. */
    public static final String AWAITED = "awaited";

    private static final String SUFFIX = ".json";

    private final Path folder;
    private final String suffix;
    private final StateLocks locks;

    /** Creates a folder of JSON documents. */
    public FileFolder(Path folder, StateLocks locks) {
        this(folder, SUFFIX, locks);
    }

    public FileFolder(Path folder, String suffix, StateLocks locks) {
        this.suffix = suffix;
        this.folder = folder;
        this.locks = locks;
    }

    @Override
    public Map<String, byte[]> readAll() {
        Map<String, byte[]> all = new TreeMap<>();
        namesIn(folder, suffix).forEach(name -> read(name).ifPresent(content -> all.put(name, content)));
        return all;
    }

    /** Returns the names of the documents in a folder, which need not exist. Takes no lock, and creates nothing. */
    public static List<String> namesIn(Path folder) {
        return namesIn(folder, SUFFIX);
    }

    private static List<String> namesIn(Path folder, String suffix) {
        if (Files.notExists(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(suffix))
                    .map(name -> name.substring(0, name.length() - suffix.length()))
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            throw new StateDirectoryException("cannot read " + folder + ": " + e, e);
        }
    }

    @Override
    public Optional<byte[]> read(String name) {
        return new StateFile(fileOf(name)).read();
    }

    @Override
    public Optional<byte[]> change(String name, UnaryOperator<Optional<byte[]>> change) {
        Path file = fileOf(name);
        return locks.call(file, () -> {
            Optional<byte[]> before = read(name);
            Optional<byte[]> after = change.apply(before);
            if (!Arrays.equals(before.orElse(null), after.orElse(null))) {
                store(file, after);
            }
            return after;
        });
    }

    private void store(Path file, Optional<byte[]> content) {
        try {
            if (content.isEmpty()) {
                Files.delete(file);
                DurableFiles.forceName(file);
                return;
            }
            if (!Files.isDirectory(folder)) {
                Files.createDirectories(folder);
                DurableFiles.forceName(folder);
            }
            DurableFiles.replace(file, content.get());
        } catch (IOException e) {
            throw new StateDirectoryException("cannot write " + file + ": " + e, e);
        }
    }

    @Override
    public String placeOf(String name) {
        return fileOf(name).toString();
    }

    private Path fileOf(String name) {
        return folder.resolve(name + suffix);
    }
}
