package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.RightsTable;
import io.unibus.protocol.internal.disk.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The {@link LostRemovals} of one room in a file that is forced to disk: the number of a link, a line for each member, and one for the limits.
 * Thread-safe.
 */
record LostRemovalsFile(Path path, StateLocks locks) {
    private static final String LIMITS = "rights ";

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
                    lines.stream()
                            .skip(1)
                            .filter(line -> !line.startsWith(LIMITS))
                            .map(Endpoint::parse)
                            .collect(Collectors.toSet()),
                    Long.parseLong(lines.isEmpty() ? "" : lines.get(0)),
                    lines.stream()
                            .filter(line -> line.startsWith(LIMITS))
                            .findFirst()
                            .map(line ->
                                    RightsTable.decode(Base64.getDecoder().decode(line.substring(LIMITS.length())))));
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
                        .collect(Collectors.joining())
                + lost.limits()
                        .map(table -> LIMITS + Base64.getEncoder().encodeToString(table.encode()) + "\n")
                        .orElse("");
        locks.run(path, () -> {
            try {
                if (lost.isEmpty()) {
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
