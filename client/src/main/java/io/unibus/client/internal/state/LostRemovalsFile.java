package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.Endpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The {@link LostRemovals} of one room in a file that is forced to disk: the number of a link, then a line for each member.
 * Thread-safe.
 */
record LostRemovalsFile(Path path, StateLocks locks) {
    LostRemovals read() {
        try {
            return parse(Files.readAllLines(path, StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException e) {
            return LostRemovals.NONE;
        } catch (IOException e) {
            throw new StateDirectoryException("cannot read " + path + ": " + e, e);
        }
    }

    private LostRemovals parse(List<String> lines) {
        try {
            return new LostRemovals(
                    lines.stream().skip(1).map(Endpoint::parse).collect(Collectors.toSet()),
                    Long.parseLong(lines.isEmpty() ? "" : lines.get(0)));
        } catch (IllegalArgumentException e) {
            throw new StateDirectoryException(
                    path + " is damaged (" + e.getMessage() + "): it names members whose removal"
                            + " was lost in a rollback. Check the room with `unibus room verify`, then delete the file");
        }
    }

    void write(LostRemovals lost) {
        String text = lost.lastCommonLink() + "\n"
                + lost.members().stream()
                        .sorted()
                        .map(member -> member.nkey() + "\n")
                        .collect(Collectors.joining());
        locks.run(path, () -> {
            try {
                if (lost.members().isEmpty()) {
                    Files.deleteIfExists(path);
                } else {
                    DurableFiles.replace(path, text.getBytes(StandardCharsets.US_ASCII));
                }
            } catch (IOException e) {
                throw new StateDirectoryException("cannot write " + path + ": " + e, e);
            }
        });
    }
}
