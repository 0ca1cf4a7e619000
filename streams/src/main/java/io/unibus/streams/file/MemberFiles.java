package io.unibus.streams.file;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.Member;
import io.unibus.protocol.Room;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.internal.file.FileId;
import io.unibus.protocol.internal.file.FilePage;
import io.unibus.protocol.internal.file.FileReservation;
import io.unibus.protocol.internal.file.FileStatus;
import io.unibus.protocol.internal.file.SealedDescriptor;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.RejectionCode;
import io.unibus.streams.file.FileRecord.Phase;
import io.unibus.streams.jetstream.Freshness;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The files of a room, for one request of a member. Every request may be repeated. */
public final class MemberFiles {
    /** The interval at which an upload notes that it is not abandoned. */
    private static final Duration ACTIVITY_PERIOD = Duration.ofMinutes(10);

    private final FileStreams storage;
    private final FileIndex index;
    private final FileBudget budget;
    private final Runnable afterDeletion;
    private final Room room;
    private final Member caller;
    private final MemberRights rights;
    private final Instant now;

    MemberFiles(
            FileStreams storage,
            FileIndex index,
            FileBudget budget,
            Runnable afterDeletion,
            Room room,
            Member caller,
            MemberRights rights,
            Instant now) {
        this.storage = storage;
        this.index = index;
        this.budget = budget;
        this.afterDeletion = afterDeletion;
        this.room = room;
        this.caller = caller;
        this.rights = rights;
        this.now = now;
    }

    /** @param isNewJob whether the file must leave space for the results of accepted jobs */
    public Outcome<FileStatus> reserve(FileId id, FileReservation wanted, boolean isAdmin, boolean isNewJob) {
        if (wanted.isHeld() && !room.policy().isQueue()) {
            return Outcome.refused(new Rejection.RoomNotQueue(room.roomId()));
        }
        if (!mayUpload(wanted)) {
            return rightMissing(wanted);
        }
        FileRecord fresh = FileRecord.reserved(keyOf(id), caller.endpoint(), wanted, now, 0);
        return budget.reserveWithin(
                        fresh,
                        isAdmin,
                        isNewJob,
                        () -> storage.update(
                                fresh.key(),
                                found -> found.map(file -> reserveAgain(file, wanted))
                                        .orElse(Outcome.done(fresh))))
                .map(this::statusOf);
    }

    private Outcome<FileRecord> reserveAgain(FileRecord file, FileReservation wanted) {
        if (file.phase() == Phase.FREED) {
            return Outcome.done(FileRecord.reserved(file.key(), caller.endpoint(), wanted, now, file.revision()));
        }
        if (!file.isLive(now)) {
            throw new FilesUnavailableException("an earlier file with this id is still being deleted");
        }
        return isOwn(file) && file.reservation().equals(wanted)
                ? Outcome.done(file)
                : refused(
                        RejectionCode.FILE_CONFLICT,
                        "This id is reserved with another sender, size or lifetime; use a new id.");
    }

    public Outcome<FileStatus> status(FileId id) {
        return live(id, storage.find(keyOf(id), Freshness.CONFIRMED)).map(this::statusOf);
    }

    /** Lists the complete files that no queue holds, or all that take space. */
    public FilePage list(Optional<FileId> after, int limit, boolean all) {
        String start = after.map(FileId::hex).orElse("");
        List<FileKey> keys = index.read(storage, Freshness.CONFIRMED).stream()
                .filter(file -> isListed(file, all))
                .map(FileRecord::key)
                .filter(key -> key.id().hex().compareTo(start) > 0)
                .sorted(Comparator.comparing(key -> key.id().hex()))
                .limit(limit + 1L)
                .toList();
        return new FilePage(
                storage.find(keys.subList(0, Math.min(limit, keys.size())), Freshness.CONFIRMED).stream()
                        .filter(file -> isListed(file, all))
                        .map(this::statusOf)
                        .toList(),
                keys.size() > limit ? Optional.of(keys.get(limit - 1).id()) : Optional.empty());
    }

    private boolean isListed(FileRecord file, boolean all) {
        return file.key().room().equals(room.roomId())
                && (all
                        ? file.takesSpace()
                        : file.isComplete() && !file.reservation().isHeld() && file.isLive(now));
    }

    public Outcome<FileId> write(FileId id, int chunk, byte[] bytes) {
        return findQuickly(id, this::own).flatMap(file -> {
            requireChunk(file, chunk);
            long most = Math.min(FileReservation.CHUNK_BYTES, file.reservation().size());
            if (bytes.length == 0 || bytes.length > most) {
                throw new MalformedException("file", "a chunk of this file has 1 to " + most + " bytes");
            }
            if (!file.isComplete() && file.isOlderThan(ACTIVITY_PERIOD, now)) {
                storage.replace(file.in(Phase.UPLOADING, now));
            }
            return storage.write(file, chunk, bytes)
                    ? Outcome.done(id)
                    : refused(
                            RejectionCode.FILE_CONFLICT,
                            "Chunk " + chunk + " is stored with other bytes; send the file under a new id.");
        });
    }

    public Outcome<byte[]> read(FileId id, int chunk) {
        return findQuickly(id, MemberFiles::whole).flatMap(file -> {
            requireChunk(file, chunk);
            return storage.read(file, chunk)
                    .map(Outcome::done)
                    .orElseGet(() -> undeleted(file).flatMap(same -> search(file, chunk)));
        });
    }

    private Outcome<byte[]> search(FileRecord file, int chunk) {
        return storage.search(file, chunk)
                .map(Outcome::done)
                .orElseGet(
                        () -> undeleted(file)
                                .flatMap(
                                        same -> refused(
                                                RejectionCode.FILE_LOST,
                                                "File " + file.key().id()
                                                        + " is damaged: a bad disk has lost its chunk " + chunk
                                                        + ", and no node has a copy. Delete the file, have it sent again, and tell the node's operator.")));
    }

    /** Confirms that a file still exists, and so should have its chunks. */
    private Outcome<FileRecord> undeleted(FileRecord file) {
        return live(
                file.key().id(),
                storage.find(file.key(), Freshness.CONFIRMED)
                        .filter(found -> found.upload().equals(file.upload())));
    }

    /** Makes a file readable. A repetition keeps the first descriptor. */
    public Outcome<FileStatus> complete(FileId id, SealedDescriptor descriptor) {
        return change(
                        id,
                        found -> own(found)
                                .flatMap(this::permitted)
                                .flatMap(file -> whole(
                                        !file.isComplete() && storage.hasAllChunks(file)
                                                ? file.completed(descriptor, now)
                                                : file)))
                .map(this::statusOf);
    }

    /** Notes that the record which names a held file is at or before a position. */
    public Outcome<FileId> attach(FileId id, long position) {
        return change(
                        id,
                        found -> own(found)
                                .flatMap(MemberFiles::whole)
                                .flatMap(file -> file.reservation().isHeld()
                                        ? Outcome.done(file.attachedAt(position))
                                        : refused(
                                                RejectionCode.FILE_CONFLICT,
                                                "Only a file that a queue holds can be attached.")))
                .map(file -> id);
    }

    public Outcome<FileId> delete(FileId id) {
        return present(id, storage.find(keyOf(id), Freshness.CONFIRMED).filter(FileRecord::takesSpace))
                .flatMap(file -> caller.isOwner() ? Outcome.done(file) : own(file))
                .flatMap(file -> file.isComplete() && file.isLive(now) ? permitted(file) : Outcome.done(file))
                .map(file -> {
                    storage.delete(file, now);
                    afterDeletion.run();
                    return id;
                });
    }

    private Outcome<FileRecord> change(FileId id, Function<FileRecord, Outcome<FileRecord>> decision) {
        return storage.update(keyOf(id), found -> live(id, found).flatMap(decision));
    }

    /** Takes a recent record if it passes a check. Only a refusal must be confirmed. */
    private Outcome<FileRecord> findQuickly(FileId id, Function<FileRecord, Outcome<FileRecord>> check) {
        Outcome<FileRecord> recent = live(id, storage.findRecent(keyOf(id))).flatMap(check);
        return recent instanceof Outcome.Done<FileRecord>
                ? recent
                : live(id, storage.find(keyOf(id), Freshness.CONFIRMED)).flatMap(check);
    }

    private Outcome<FileRecord> live(FileId id, Optional<FileRecord> found) {
        return present(id, found.filter(file -> file.isLive(now)));
    }

    private Outcome<FileRecord> present(FileId id, Optional<FileRecord> found) {
        return found.map(Outcome::done)
                .orElseGet(() -> refused(
                        RejectionCode.FILE_NOT_FOUND,
                        "Room " + room.roomId() + " has no file " + id + "; it may have expired or been deleted"
                                + (storage.damageOfRecords().loss().isPresent()
                                        ? ", or a damaged disk has lost it."
                                        : ".")));
    }

    private boolean mayUpload(FileReservation file) {
        return file.isHeld() ? !rights.equals(MemberRights.READ) : rights.maySend();
    }

    private Outcome<FileRecord> permitted(FileRecord file) {
        return mayUpload(file.reservation()) ? Outcome.done(file) : rightMissing(file.reservation());
    }

    private <T> Outcome<T> rightMissing(FileReservation file) {
        return Outcome.refused(new Rejection.RightMissing(room.roomId(), file.isHeld() ? "call or serve" : "send"));
    }

    private boolean isOwn(FileRecord file) {
        return file.sender().equals(caller.endpoint());
    }

    private Outcome<FileRecord> own(FileRecord file) {
        return isOwn(file)
                ? Outcome.done(file)
                : refused(
                        RejectionCode.FILE_SENDER_ONLY,
                        "Only its sender changes a file, and only its sender or an owner deletes it.");
    }

    private static Outcome<FileRecord> whole(FileRecord file) {
        return file.isComplete()
                ? Outcome.done(file)
                : refused(
                        RejectionCode.FILE_INCOMPLETE,
                        "File " + file.key().id() + " is not complete; its status names the missing chunks.");
    }

    private static void requireChunk(FileRecord file, int chunk) {
        if (chunk >= file.reservation().chunks()) {
            throw new MalformedException(
                    "file", "this file has " + file.reservation().chunks() + " chunks, counted from 0");
        }
    }

    private FileStatus statusOf(FileRecord file) {
        return file.status(file.isComplete() ? List.of() : storage.missing(file, Freshness.ANY));
    }

    private FileKey keyOf(FileId id) {
        return new FileKey(room.roomId(), id);
    }

    private static <T> Outcome<T> refused(RejectionCode code, String detail) {
        return Outcome.refused(new Rejection.OfFile(code, detail));
    }
}
