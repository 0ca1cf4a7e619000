package io.unibus.embeddednats;

import io.unibus.embeddednats.internal.ReplicaFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The files of a stream, which nats-server keeps in {@code <store>/jetstream/<account>/streams/<name>}. */
public final class StreamFiles {
    private static final String DESCRIPTION = "meta.inf";
    private static final String CHECKSUM = "meta.sum";
    private static final String MESSAGES = "msgs";

    private StreamFiles() {}

    /**
     * Copies a stream of a clustered server so that a standalone server can open it: with one replica, and without its
     * consumers. No server may use the stream meanwhile.
     *
     * @param target must not exist yet
     * @throws IOException also when the files are not in the format of this version of nats-server
     */
    public static void copyForOneServer(Path stream, Path target) throws IOException {
        String name = String.valueOf(stream.getFileName());
        byte[] description = Files.readAllBytes(stream.resolve(DESCRIPTION));
        if (!Files.readString(stream.resolve(CHECKSUM)).strip().equals(ReplicaFolder.checksumOf(name, description))) {
            throw new IOException("the description of stream " + name + " is damaged, or in a form that is not known");
        }
        byte[] singleReplica = new String(description, StandardCharsets.UTF_8)
                .replaceFirst("\"num_replicas\":\\d+", "\"num_replicas\":1")
                .getBytes(StandardCharsets.UTF_8);
        Files.createDirectories(target.resolve(MESSAGES));
        Files.write(target.resolve(DESCRIPTION), singleReplica);
        Files.writeString(target.resolve(CHECKSUM), ReplicaFolder.checksumOf(name, singleReplica));
        for (Path file : list(stream.resolve(MESSAGES))) {
            Files.copy(file, target.resolve(MESSAGES).resolve(file.getFileName()));
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
