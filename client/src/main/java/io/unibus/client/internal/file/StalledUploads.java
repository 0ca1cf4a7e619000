package io.unibus.client.internal.file;

import io.unibus.client.internal.http.NotFoundAsEmpty;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.internal.file.FileReservation;
import io.unibus.protocol.internal.file.FileStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished uploads of this identity in a room that no longer move, and that a new upload may be repeating: they have its kind and
 * its size. A name is stored only at the end. At most one gives way, which frees all the space that the new one needs.
 * Only time tells them from those of a running process, which may be on another host. Used by one thread.
 */
final class StalledUploads {
    /** Answered looks are counted instead of time, since no upload can move during an outage. */
    private static final int LOOKS = 20;

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final FileContext room;
    private final FileTransfer transfer;
    private final FileReservation wanted;
    private @Nullable List<FileStatus> stalled;

    StalledUploads(FileContext room, FileTransfer transfer, FileReservation wanted) {
        this.room = room;
        this.transfer = transfer;
        this.wanted = wanted;
    }

    /** Deletes the oldest, and returns whether to ask for space again. The first call waits to find them. */
    boolean deleteNext() {
        List<FileStatus> left = stalled == null ? find() : stalled;
        stalled = left;
        if (left.isEmpty()) {
            return false;
        }
        FileStatus upload = left.remove(0);
        if (statusOf(upload).filter(now -> isUnchanged(upload, now)).isPresent()) {
            left.clear();
            transfer.tell(storage -> storage.delete(upload.id()));
            ClientLog.warn("deleted your unfinished upload {0}, which had stopped, to make space", upload.id());
        }
        return true;
    }

    private List<FileStatus> find() {
        List<FileStatus> own = new ArrayList<>(transfer.list(/* all= */ true));
        own.removeIf(
                file -> file.isComplete() || !file.sender().equals(room.signer().endpoint()));
        own.removeIf(file ->
                file.reservation().size() != wanted.size() || file.reservation().isHeld() != wanted.isHeld());
        for (int look = 0; look < LOOKS && !own.isEmpty(); look++) {
            room.runtime().await(() -> false, PAUSE);
            own.removeIf(this::hasMoved);
        }
        own.sort(Comparator.comparing(FileStatus::storedAt));
        return own;
    }

    /** Returns false also for one that is gone, since another upload may have deleted it, and so made space for this one. */
    private boolean hasMoved(FileStatus seen) {
        return statusOf(seen).filter(now -> !isUnchanged(seen, now)).isPresent();
    }

    private Optional<FileStatus> statusOf(FileStatus seen) {
        return NotFoundAsEmpty.of(() -> transfer.ask(storage -> storage.status(seen.id())));
    }

    private static boolean isUnchanged(FileStatus seen, FileStatus now) {
        return !now.isComplete() && now.missing().equals(seen.missing());
    }
}
