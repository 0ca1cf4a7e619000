package io.unibus.streams.history.transfer;

import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.queue.CheckpointUpload;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.QueueEntry;
import io.unibus.streams.history.queue.FramePage;
import io.unibus.streams.history.queue.PinSet;
import io.unibus.streams.history.queue.QueueFrames;
import io.unibus.streams.history.queue.TrimHold;
import io.unibus.streams.history.stream.HistoryRange;
import io.unibus.streams.history.stream.QueueCatalog;
import io.unibus.streams.history.stream.QueueCatalog.Checkpoint;
import io.unibus.streams.history.stream.QueueKeys;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A queue at one moment, in a temporary file: its checkpoints, the kept frames that the newest pin, and the log after the base.
 * Trimming follows behind the copying, so that the log does not stay full. Used by one thread, which closes it.
 */
final class QueueCopy implements AutoCloseable {
    private static final int MAX_ATTEMPTS = 3;

    private final RoomId room;
    private final TransferStreams streams;
    private final QueueStream stream;
    private final TrimHold hold;
    private final QueueSpool spool;
    private final List<Checkpoint> checkpoints = new ArrayList<>();

    private HistoryRange range = HistoryRange.EMPTY;
    private Optional<String> flaw = Optional.empty();

    private QueueCopy(RoomId room, TransferStreams streams, TrimHold hold, QueueSpool spool) {
        this.room = room;
        this.streams = streams;
        this.stream = streams.queue(room);
        this.hold = hold;
        this.spool = spool;
    }

    /**
     * Copies a queue, and does so again if the copy has a {@link #flaw}.
     *
     * @param knownEnd a position that the log has reached, whatever a deposed leader says
     * @throws StreamUnavailableException when the servers do not answer, or the file cannot be written
     */
    static QueueCopy take(RoomId room, long knownEnd, TransferStreams streams, Path directory) {
        QueueStream stream = streams.queue(room);
        long bytes = stream.bytes() + stream.log().bytes();
        try (TrimHold hold = new TrimHold(stream, InstantSource.system())) {
            for (int attempt = 1; ; attempt++) {
                QueueCopy copy = new QueueCopy(room, streams, hold, QueueSpool.in(directory, bytes));
                try {
                    copy.fill(knownEnd);
                } catch (IOException | RuntimeException e) {
                    copy.close();
                    throw e;
                }
                if (copy.flaw.isEmpty() || attempt == MAX_ATTEMPTS) {
                    return copy;
                }
                copy.close();
            }
        } catch (IOException e) {
            throw new StreamUnavailableException(
                    "no temporary copy of the queue can be made in " + directory + ": " + e.getMessage());
        }
    }

    HistoryRange range() {
        return range;
    }

    /** Returns what the copy lacks; empty if it is complete. */
    Optional<String> flaw() {
        return flaw;
    }

    /** Reads the copy. Its catalog comes first, as {@link QueueRestore} needs it. */
    HistorySource.Messages read() {
        QueueCatalog catalog = new QueueCatalog(range.first() - 1, checkpoints, List.of(), Map.of());
        return spool.readAfter(new QueueEntry(QueueKeys.CATALOG, catalog.encode()));
    }

    private void fill(long knownEnd) throws IOException {
        hold.moveTo(0);
        QueueCatalog catalog = stream.catalog();
        range = new HistoryRange(
                catalog.base() + 1,
                Math.max(
                        Math.max(knownEnd, catalog.newest()),
                        stream.log().range().last()));
        PinSet pins = readPins(catalog);
        // The newest first, since further uploads thin them out.
        for (int index = catalog.checkpoints().size() - 1; index >= 0; index--) {
            Checkpoint checkpoint = catalog.checkpoints().get(index);
            if (copyParts(checkpoint.upload())) {
                checkpoints.add(0, checkpoint);
            } else if (checkpoint.position() == catalog.newest() || checkpoint.position() == catalog.base()) {
                note("its checkpoint at position " + checkpoint.position() + " is missing");
            }
        }
        copyLog();
        hold.moveTo(Long.MAX_VALUE);
        copyKept(pins, catalog.base());
        spool.flush();
    }

    private PinSet readPins(QueueCatalog catalog) {
        try {
            return PinSet.ofNewest(catalog, stream);
        } catch (StreamUnavailableException e) {
            note(String.valueOf(e.getMessage()));
            return new PinSet(0);
        }
    }

    private boolean copyParts(CheckpointUpload upload) throws IOException {
        for (int part = 0; part < upload.parts(); part++) {
            hold.renew();
            String key = QueueKeys.part(upload.id(), part);
            Optional<byte[]> bytes = stream.find(key);
            if (bytes.isEmpty()) {
                return false;
            }
            spool.add(new QueueEntry(key, bytes.get()));
        }
        return true;
    }

    private void copyKept(PinSet pins, long base) throws IOException {
        QueueFrames frames = streams.frames(room);
        List<Long> wanted = pins.next(0, base, FramePage.MAX_POSITIONS);
        while (!wanted.isEmpty()) {
            hold.renew();
            FramePage page = frames.kept(wanted);
            for (StreamRecord frame : page.frames()) {
                spool.add(new QueueEntry(QueueKeys.frame(frame.sequence()), frame.data()));
            }
            page.firstGone(wanted)
                    .ifPresent(
                            position -> note("the frame at position " + position + ", which a job needs, is missing"));
            wanted = pins.next(page.through(), base, FramePage.MAX_POSITIONS);
        }
    }

    private void copyLog() throws IOException {
        HistorySource.Messages messages = streams.messages(room, range.last());
        long missing = range.last() - range.first() + 1;
        for (var message = messages.next(); message.isPresent(); message = messages.next()) {
            hold.moveTo(message.get().position());
            if (message.get().position() >= range.first() && !message.get().isOversized()) {
                spool.add(message.get());
                missing--;
            }
        }
        if (missing > 0) {
            note(missing + " frames of its log are missing");
        }
    }

    private void note(String finding) {
        flaw = flaw.or(() -> Optional.of(finding));
    }

    @Override
    public void close() {
        spool.close();
    }
}
