package io.unibus.client.internal.state;

import io.unibus.protocol.frame.ReplayGuard;
import io.unibus.protocol.frame.ReplayMarks;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The marks of a room, which each process of the identity stores. A process replaces what it has read or stored before,
 * and keeps what the others have added. Thread-safe.
 */
final class SharedMarksFile {
    private static final RoomMarks NONE = new RoomMarks(0, new ReplayMarks(List.of(), List.of()));

    private final Path path;
    private final MarksFile file;
    private final StateLocks locks;
    /** The marks that this process has read or stored last. */
    private RoomMarks own = NONE;

    SharedMarksFile(Path path, StateLocks locks) {
        this.path = path;
        this.file = new MarksFile(path);
        this.locks = locks;
    }

    synchronized Optional<RoomMarks> read() {
        Optional<RoomMarks> stored = file.read();
        own = stored.orElse(NONE);
        return stored;
    }

    synchronized void write(RoomMarks marks) {
        locks.run(path, () -> file.write(merge(file.read().orElse(NONE), marks)));
        own = marks;
    }

    private RoomMarks merge(RoomMarks stored, RoomMarks marks) {
        if (stored.equals(own) || marks.position() < own.position()) { // the second if the history went back
            return marks;
        }
        if (stored.position() > 0 || marks.position() > 0) {
            // Marks of later frames than those up to the position would make a reader refuse these frames.
            return stored.position() > marks.position() ? stored : marks;
        }
        ReplayGuard all = ReplayGuard.restore(marks.replays());
        all.addPast(new ReplayMarks(
                without(stored.replays().sessions(), own.replays().sessions()),
                without(stored.replays().forgotten(), own.replays().forgotten())));
        return new RoomMarks(0, all.marks());
    }

    private static <T> List<T> without(List<T> all, List<T> excluded) {
        Set<T> known = Set.copyOf(excluded);
        return all.stream().filter(mark -> !known.contains(mark)).toList();
    }
}
