package io.unibus.node.disk;

import io.unibus.embeddednats.StoreSize;
import io.unibus.embeddednats.internal.ReplicaFolder;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The directory {@code damaged} in the store, which keeps each damaged replica until its new copy is verified. Replicas move in and out
 * only while no server runs.
 */
public final class SetAsideArea {
    private final Path store;
    private final boolean keepsOriginals;

    SetAsideArea(Path store, boolean keepsOriginals) {
        this.store = store;
        this.keepsOriginals = keepsOriginals;
    }

    /** Returns the directories in which a stream was set aside since it was last whole. */
    public List<Path> copiesOf(String stream) {
        return Stream.ofNullable(directoryOf(stream).toFile().listFiles((parent, name) -> name.matches("\\d+")))
                .flatMap(Stream::of)
                .map(File::toPath)
                .toList();
    }

    /** Returns the replicas that were set aside, by their last sequences. */
    public NavigableMap<Long, Path> originalsOf(String stream) throws IOException, InterruptedException {
        NavigableMap<Long, Path> originals = new TreeMap<>();
        for (Path copy : copiesOf(stream)) {
            originals.put(new ReplicaFolder(copy.resolve(stream), stream, false).lastSequence(), copy);
        }
        return originals;
    }

    /** Returns the folders of a stream and of its Raft group that are set aside. */
    List<ReplicaFolder> foldersOf(String stream) {
        return copiesOf(stream).stream()
                .flatMap(copy -> Stream.ofNullable(copy.toFile().listFiles(File::isDirectory)))
                .flatMap(Stream::of)
                .map(folder -> new ReplicaFolder(
                        folder.toPath(), stream, !folder.getName().equals(stream)))
                .toList();
    }

    /** Moves folders here, that of Raft first: if the node dies in between, the stream still shows its damage. */
    Path add(String stream, List<ReplicaFolder> folders) throws IOException {
        Path copy = Files.createTempDirectory(Files.createDirectories(directoryOf(stream)), "");
        for (ReplicaFolder folder : folders.stream()
                .sorted(Comparator.comparing(it -> !it.isRaft()))
                .toList()) {
            Files.move(folder.path(), copy.resolve(folder.owner()), StandardCopyOption.ATOMIC_MOVE);
        }
        return copy;
    }

    /** Exchanges the unfinished copy of a stream for its longest original, and so too a Raft folder that has remained empty. */
    void putBack(String stream) throws IOException, InterruptedException {
        Path original = originalsOf(stream).lastEntry().getValue();
        Path unfinished = Files.createTempDirectory(directoryOf(stream), "unfinished-");
        for (ReplicaFolder folder : ReplicaFolder.of(stream, store)) {
            Path source = original.resolve(folder.owner());
            if (Files.isDirectory(source) && !folder.hasRaftEntries()) {
                Path moved = keepsOriginals ? copy(source, unfinished.resolve("copy")) : source;
                Files.move(folder.path(), unfinished.resolve(folder.owner()), StandardCopyOption.ATOMIC_MOVE);
                Files.move(moved, folder.path(), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        retire(stream);
    }

    private static Path copy(Path source, Path target) throws IOException {
        StoreSize size = StoreSize.of(Optional.of(source));
        if (size.bytes() > size.freeBytes()) {
            throw new IOException("the disk has no space for a second copy");
        }
        for (Path file : treeOf(source)) {
            Files.copy(file, target.resolve(source.relativize(file)));
        }
        return target;
    }

    /** Deletes what was set aside of a stream, or leaves it to the operator if originals are kept. */
    public void release(String stream) throws IOException {
        if (keepsOriginals) {
            retire(stream);
        } else if (Files.exists(directoryOf(stream))) {
            for (Path file : treeOf(directoryOf(stream)).descendingSet()) {
                Files.delete(file);
            }
        }
    }

    /** Leaves what was set aside of a stream to the operator. */
    void retire(String stream) throws IOException {
        for (Path copy : copiesOf(stream)) {
            Files.move(copy, copy.resolveSibling("kept-" + copy.getFileName()));
        }
    }

    private static NavigableSet<Path> treeOf(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return new TreeSet<>(files.toList());
        }
    }

    Path directoryOf(String stream) {
        return store.resolve("damaged").resolve(stream);
    }
}
