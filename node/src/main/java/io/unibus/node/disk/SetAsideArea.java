package io.unibus.node.disk;

import io.unibus.embeddednats.internal.ReplicaFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The directory {@code damaged} in the store, which keeps each damaged replica until its new copy is verified. */
public final class SetAsideArea {
    private final Path store;

    SetAsideArea(Path store) {
        this.store = store;
    }

    /** Returns how often a stream was set aside since it was last whole. */
    public int copiesOf(String stream) {
        String[] copies = directoryOf(stream).toFile().list((parent, name) -> !name.startsWith("blocks-"));
        return copies == null ? 0 : copies.length;
    }

    /** Moves a replica here, its Raft state first: without that, the server counts as one that has never had the stream. */
    Path add(String stream) throws IOException {
        Path copy = Files.createTempDirectory(Files.createDirectories(directoryOf(stream)), "");
        List<ReplicaFolder> folders = ReplicaFolder.in(store).stream()
                .filter(folder -> folder.stream().equals(stream))
                .sorted(Comparator.comparing(folder -> !folder.isRaft()))
                .toList();
        for (ReplicaFolder folder : folders) {
            Files.move(folder.path(), copy.resolve(folder.path().getFileName()), StandardCopyOption.ATOMIC_MOVE);
        }
        return copy;
    }

    public void delete(String stream) throws IOException {
        if (Files.exists(directoryOf(stream))) {
            try (Stream<Path> files = Files.walk(directoryOf(stream))) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    Path directoryOf(String stream) {
        return store.resolve("damaged").resolve(stream);
    }
}
