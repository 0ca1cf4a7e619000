package io.unibus.store.sqlite;

import io.unibus.store.errors.StoreException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link DatabaseMark} in a note beside the streams. Thread-safe.
 *
 * <p>An id or a revision is committed before it is noted, and a run is noted before it is committed. So no crash leaves a state that
 * the {@link PairingCheck} refuses. The database's write lock keeps other processes from the note.
 */
final class PairingRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(PairingRecorder.class);

    private final PairedStreams folder;
    private final PairingCheck check;
    private final TransactionWriter writer;
    private final ReadConnections readers;

    private boolean isServing;

    private boolean isRunCounted;

    private Optional<DatabaseMark> noted = Optional.empty();

    private volatile boolean hasWarned;

    PairingRecorder(PairedStreams folder, PairingCheck check, TransactionWriter writer, ReadConnections readers) {
        this.folder = folder;
        this.check = check;
        this.writer = writer;
        this.readers = readers;
    }

    /** Records for a node, whose run counts as soon as it has a stream. */
    synchronized void recordRun() {
        isServing = true;
        record();
    }

    /** Brings the note up to date. After a failure it stays behind, which refuses nothing. */
    synchronized void record() {
        if (folder.isEmpty()) {
            return;
        }
        try {
            if (readers.read(DatabaseMark::of).id() == 0) {
                writer.write(DatabaseMark::identify);
            }
            // Not the writer's view, which has the uncommitted changes of its batch.
            DatabaseMark committed = readers.read(DatabaseMark::of);
            boolean countsRun =
                    isServing && !isRunCounted && folder.hasStreams().getAsBoolean();
            if (countsRun || !noted.equals(Optional.of(committed))) {
                noted = writer.write(session -> note(session, committed.revision(), countsRun));
                isRunCounted |= countsRun && noted.isPresent();
            }
        } catch (StoreException e) { // whoever uses the store is told of that
            LOG.debug("the state of the database is not noted beside its streams", e);
        }
    }

    private Optional<DatabaseMark> note(SqliteSession session, long revision, boolean countsRun) throws SQLException {
        try {
            check.run(session); // or the note would vouch for a folder that was exchanged meanwhile
            DatabaseMark own = DatabaseMark.of(session);
            DatabaseMark next = new DatabaseMark(own.id(), revision, own.runs() + (countsRun ? 1 : 0));
            if (!DatabaseMark.read(folder.note()).equals(Optional.of(next))) {
                next.write(folder.note());
            }
            if (countsRun) {
                DatabaseMark.countRun(session);
            }
            return Optional.of(next);
        } catch (IOException | StoreException e) {
            if (!hasWarned) {
                hasWarned = true;
                LOG.warn("{} cannot be written now: {}", folder.note(), e.toString());
            }
            return Optional.empty();
        }
    }
}
