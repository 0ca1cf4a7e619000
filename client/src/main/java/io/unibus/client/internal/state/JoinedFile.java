package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.disk.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;

/** Stores the joined rooms in a file with a room id on each line. Each change is forced to disk. Thread-safe. */
final class JoinedFile {
    private final Path path;
    private final StateLocks locks;

    JoinedFile(Path path, StateLocks locks) {
        this.path = path;
        this.locks = locks;
    }

    /** Returns the rooms in the order in which they were joined. */
    Set<RoomId> read() {
        try {
            return lines().lines().map(RoomId::new).collect(Collectors.toCollection(LinkedHashSet::new));
        } catch (MalformedException e) {
            throw new StateDirectoryException(
                    path + " is damaged (" + e.getMessage() + "): restore it from a backup, or move it away and"
                            + " join the rooms again",
                    e);
        }
    }

    void add(RoomId room) {
        if (!contains(lines(), room)) {
            change(lines -> {
                if (!contains(lines, room)) {
                    DurableFiles.writeFrom(path, lines.length(), bytes(room + "\n"));
                }
            });
        }
    }

    void remove(RoomId room) {
        change(lines -> {
            if (contains(lines, room)) {
                DurableFiles.replace(
                        path,
                        bytes(lines.lines()
                                .filter(line -> !line.equals(room.value()))
                                .map(line -> line + "\n")
                                .collect(Collectors.joining())));
            }
        });
    }

    private interface Change {
        void apply(String lines) throws IOException;
    }

    private synchronized void change(Change change) {
        locks.run(path, () -> {
            try {
                change.apply(lines());
            } catch (IOException e) {
                throw new StateDirectoryException("cannot write " + path + ": " + e, e);
            }
        });
    }

    private String lines() {
        return new StateFile(path).read().map(StateFile::completeLines).orElse("");
    }

    private static boolean contains(String lines, RoomId room) {
        return lines.contains(room.value()) && lines.lines().anyMatch(room.value()::equals);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
