package io.unibus.gateway.port;

import io.unibus.client.SecretFile;
import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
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

    /** Stores the members. A crash leaves all of them or none, and a later loss of power keeps them. */
    public void write(List<Endpoint> workers) {
        String lines = workers.stream().map(worker -> worker.nkey() + "\n").collect(Collectors.joining());
        try {
            SecretFile.replace(file, lines.getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            throw new StateDirectoryException("cannot write " + file + ": " + e, e);
        }
    }
}
