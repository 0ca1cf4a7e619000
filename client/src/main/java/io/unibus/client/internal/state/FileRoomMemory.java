package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores the memory of rooms in the state directory: in a {@link JoinedFile}, a {@link SharedMarksFile} for each room, and
 * a {@link PositionFile} for each named reader. A name belongs to one instance while that has its position open.
 */
public final class FileRoomMemory implements RoomMemory {
    private final JoinedFile joined;
    private final Path rooms;
    private final StateLocks locks;
    private final Map<RoomId, SharedMarksFile> marks = new ConcurrentHashMap<>();
    private final Map<String, ReaderLock> readers = new ConcurrentHashMap<>();

    public FileRoomMemory(Path directory, Path rooms, StateLocks locks) {
        this.joined = new JoinedFile(directory.resolve("joined"), locks);
        this.rooms = rooms;
        this.locks = locks;
    }

    @Override
    public Set<RoomId> joined() {
        return joined.read();
    }

    @Override
    public void join(RoomId room) {
        joined.add(room);
    }

    @Override
    public void leave(RoomId room) {
        joined.remove(room);
    }

    @Override
    public Optional<RoomMarks> marks(RoomId room) {
        return marksFile(room).read();
    }

    @Override
    public void saveMarks(RoomId room, RoomMarks received) {
        marksFile(room).write(received);
    }

    @Override
    public PositionStore positions(RoomId room, String name) {
        String reader = room + "." + name;
        ReaderLock lock = readers.computeIfAbsent(reader, unused -> new ReaderLock(reader + ".position"));
        if (!lock.acquire()) {
            throw StateDirectoryException.inUse("the saved position " + name + " of room " + room
                    + " is in use by another client with the same identity: stop that one, or choose another name or"
                    + " state directory for this one");
        }
        try {
            return PositionFile.open(rooms, reader, lock::release);
        } catch (StateDirectoryException e) {
            lock.release();
            throw e;
        }
    }

    @Override
    public void forget(Set<RoomId> deleted) {
        deleted.forEach(joined::remove);
        marks.keySet().removeAll(deleted);
        Predicate<String> isTheirs = isNamedAfter(deleted);
        readers.keySet().removeIf(isTheirs);
        try (Stream<Path> files = Files.list(rooms)) {
            files.filter(file -> isTheirs.test(file.getFileName().toString()))
                    .map(StateFile::new)
                    .forEach(StateFile::delete);
        } catch (IOException | UncheckedIOException e) {
            throw new StateDirectoryException("cannot read " + rooms + ": " + e, e);
        }
    }

    /** Returns a test for the names of the files and readers of rooms. */
    static Predicate<String> isNamedAfter(Set<RoomId> some) {
        Set<String> prefixes = some.stream().map(room -> room + ".").collect(Collectors.toSet());
        return name -> prefixes.contains(name.substring(0, name.indexOf('.') + 1));
    }

    private SharedMarksFile marksFile(RoomId room) {
        return marks.computeIfAbsent(room, unused -> new SharedMarksFile(rooms.resolve(room + ".marks"), locks));
    }

    /** The lock of a reader's name. Counts its users, since a client may read a history from where it subscribes. */
    private final class ReaderLock {
        private final String name;
        private int users;

        ReaderLock(String name) {
            this.name = name;
        }

        synchronized boolean acquire() {
            if (users == 0 && !locks.acquire(name)) {
                return false;
            }
            users++;
            return true;
        }

        synchronized void release() {
            if (--users == 0) {
                locks.release(name);
            }
        }
    }
}
