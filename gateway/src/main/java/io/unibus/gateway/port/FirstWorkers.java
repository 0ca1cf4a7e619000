package io.unibus.gateway.port;

import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;

/** The members that first offered a name in a room, in any form: a file of the state directory with an endpoint on each line. */
public record FirstWorkers(Path file) {
    public static FirstWorkers of(Path directory, RoomId room, String name) {
        return new FirstWorkers(directory.resolve(room + "." + name + ".txt"));
    }

    /** Returns the members; none before the first use. */
    public List<Endpoint> read() {
        try {
            return Files.readAllLines(file).stream()
                    .filter(line -> !line.isBlank())
                    .map(line -> Endpoint.parse(line.strip()))
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException | MalformedException e) {
            throw new StateDirectoryException(
                    "cannot read " + file + ": " + e.getMessage()
                            + "; delete it, or name the server's member with --from",
                    e);
        }
    }

    /** Stores the members. A crash leaves all of them or none. */
    public void write(List<Endpoint> workers) {
        String lines = workers.stream().map(worker -> worker.nkey() + "\n").collect(Collectors.joining());
        try {
            Path draft = Files.createTempFile(Files.createDirectories(file.getParent()), null, ".new");
            try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
                Files.writeString(draft, lines);
                channel.force(true);
                Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(draft);
            }
        } catch (IOException e) {
            throw new StateDirectoryException("cannot write " + file + ": " + e, e);
        }
    }
}
