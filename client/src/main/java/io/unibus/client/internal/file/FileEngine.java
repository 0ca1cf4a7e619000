package io.unibus.client.internal.file;

import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.Receipt;
import io.unibus.client.file.FileNotice;
import io.unibus.client.file.FileProgress;
import io.unibus.client.file.FileUpload;
import io.unibus.client.file.RoomFiles;
import io.unibus.client.file.StoredFile;
import io.unibus.client.internal.chain.OwnRights;
import io.unibus.client.internal.http.NotFoundAsEmpty;
import io.unibus.client.internal.queue.log.HeldFiles;
import io.unibus.client.internal.queue.log.ResultName;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.job.JobContent;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.internal.file.FileId;
import io.unibus.protocol.internal.file.FileReservation;
import io.unibus.protocol.internal.file.FileStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The files of one room, for the program and for the room's queue. Thread-safe; closed by its room. */
public final class FileEngine implements RoomFiles, HeldFiles {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration DEFAULT_KEEP = Duration.ofDays(7);
    private static final Pattern ID_FORM = Pattern.compile("[0-9a-f]{32}");

    private final FileContext room;
    private final FileSeals seals;

    public FileEngine(FileContext room) {
        this.room = room;
        this.seals = new FileSeals(room);
    }

    private interface Operation<T> {
        T run(FileTransfer transfer) throws IOException;
    }

    private <T> T run(Duration timeout, Operation<T> operation) {
        try (FileTransfer transfer = new FileTransfer(room, timeout)) {
            return operation.run(transfer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public StoredFile put(FileUpload upload) {
        room.epochs().ownRights().requireSend();
        Duration history = room.epochs()
                .sealingState()
                .policy()
                .history()
                .map(HistoryPolicy::maxAge)
                .orElse(DEFAULT_KEEP);
        FileUpload kept = upload.keep(upload.keep()
                .orElse(Collections.min(
                        List.of(FileReservation.LONGEST_KEEP, Collections.max(List.of(DEFAULT_KEEP, history))))));
        return run(TIMEOUT, transfer -> {
            try (UploadJournal journal = UploadJournal.open(
                            upload, room.epochs().room(), room.runtime().instant())
                    .orElse(null)) {
                StoredFile file = new FileSender(room, seals, transfer, kept, Optional.empty())
                        .send(Optional.ofNullable(journal));
                announce(file);
                if (journal != null) {
                    journal.delete();
                }
                return file;
            }
        });
    }

    private void announce(StoredFile file) {
        FileNotice notice = new FileNotice(file.id(), file.name(), file.type(), file.size());
        CompletableFuture<Receipt> sent = CompletableFuture.completedFuture(
                        FrameMessage.wrap(FileNotice.TYPE, JsonWriter.object(notice::writeFields)))
                .thenCompose(room.publish());
        if (!room.runtime().await(sent, TIMEOUT) || sent.isCompletedExceptionally()) {
            throw new OutcomeUnknownException("the file is stored as " + file.id()
                    + ", but no node has confirmed the message that announces it: tell the members its id");
        }
    }

    @Override
    public List<StoredFile> list() {
        return run(
                TIMEOUT,
                transfer -> transfer.list(/* all= */ false).stream()
                        .flatMap(status -> openListed(transfer, status).stream())
                        .filter(opened -> opened.rights().maySend())
                        .map(FileSeals.Opened::file)
                        .sorted(Comparator.comparing(StoredFile::sentAt))
                        .toList());
    }

    @Override
    public List<StoredFile> listAll() {
        return run(
                TIMEOUT,
                transfer -> transfer.list(/* all= */ true).stream()
                        .map(status -> openListed(transfer, status)
                                .map(FileSeals.Opened::file)
                                .orElseGet(() -> seals.outline(status)))
                        .sorted(Comparator.comparing(StoredFile::sentAt))
                        .toList());
    }

    /** Leaves out what does not open, since one member's bad file must not hide all others. */
    private Optional<FileSeals.Opened> openListed(FileTransfer transfer, FileStatus status) {
        if (!status.isComplete()) {
            return Optional.empty();
        }
        try {
            return Optional.of(transfer.ask(storage -> seals.open(status.id(), status)));
        } catch (ProblemException e) {
            if (e.hasCode(FileProblems.DAMAGED)) {
                ClientLog.warn("{0}", e.detail());
            } else if (!e.hasCode(FileProblems.UNREADABLE)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    @Override
    public StoredFile find(String nameOrId) {
        return run(TIMEOUT, transfer -> resolve(transfer, nameOrId)).file();
    }

    /** Finds a file. An id is never taken for a name, or a member could put a file in the place of a deleted one. */
    private FileSeals.Opened resolve(FileTransfer transfer, String nameOrId) {
        if (ID_FORM.matcher(nameOrId).matches()) {
            FileId id = new FileId(nameOrId);
            return transfer.ask(storage -> seals.open(id, storage.status(id)));
        }
        return newestNamed(transfer, nameOrId);
    }

    /** Refuses a name if its sender has since stored a file that does not open, because that may be a newer version. */
    private FileSeals.Opened newestNamed(FileTransfer transfer, String name) {
        Map<FileStatus, FileSeals.Opened> named = new LinkedHashMap<>();
        List<FileStatus> unopened = new ArrayList<>();
        for (FileStatus status : transfer.list(/* all= */ false)) {
            Optional<FileSeals.Opened> opened = openListed(transfer, status);
            if (opened.isEmpty()) {
                unopened.add(status);
            } else if (opened.get().rights().maySend()
                    && opened.get().file().name().equals(name)) {
                named.put(status, opened.get());
            }
        }
        if (named.values().stream()
                        .map(opened -> opened.file().sender())
                        .distinct()
                        .count()
                > 1) {
            throw FileProblems.ambiguous();
        }
        Map.Entry<FileStatus, FileSeals.Opened> newest = named.entrySet().stream()
                .sorted(Comparator.comparing(entry -> entry.getValue().file().sentAt()))
                .reduce((older, newer) -> newer)
                .orElseThrow(FileProblems::notFound);
        for (FileStatus other : unopened) {
            if (other.sender().equals(newest.getValue().file().sender())
                    && !other.storedAt().isBefore(newest.getKey().storedAt())) {
                throw FileProblems.mayBeSuperseded(other.id());
            }
        }
        return newest.getValue();
    }

    @Override
    public InputStream open(String nameOrId) {
        return open(nameOrId, hash -> false);
    }

    @Override
    public InputStream open(String nameOrId, Predicate<byte[]> isKept) {
        FileTransfer transfer = new FileTransfer(room, TIMEOUT);
        ChunkReader chunks = new ChunkReader(transfer, resolve(transfer, nameOrId));
        chunks.skipWhile(isKept);
        return new ChunkInput(transfer, chunks);
    }

    @Override
    public InputStream open(String id, long size, Duration timeout) {
        FileTransfer transfer = new FileTransfer(room, timeout);
        return new ChunkInput(transfer, chunksOf(transfer, id, size));
    }

    @Override
    public byte[] readChunk(String id, long size, int number) {
        return run(
                BoundedWaits.TIMEOUT, transfer -> chunksOf(transfer, id, size).read(number));
    }

    private ChunkReader chunksOf(FileTransfer transfer, String id, long size) {
        FileSeals.Opened opened = resolve(transfer, id);
        if (opened.file().size() != size) {
            throw FileProblems.damaged(opened.id(), "its job states another size");
        }
        return new ChunkReader(transfer, opened);
    }

    @Override
    public Path download(String nameOrId, Path target, FileProgress progress) {
        return run(TIMEOUT, transfer -> {
            FileSeals.Opened file = resolve(transfer, nameOrId);
            return FileSaver.save(new ChunkReader(transfer, file), file.file(), target, progress);
        });
    }

    /** {@inheritDoc} An id may also name a file that is unfinished, or that this member cannot read. */
    @Override
    public void delete(String nameOrId) {
        try (FileTransfer transfer = new FileTransfer(room, TIMEOUT)) {
            FileId id = ID_FORM.matcher(nameOrId).matches()
                    ? new FileId(nameOrId)
                    : resolve(transfer, nameOrId).id();
            try { // a repeated deletion cannot tell whether the file existed
                requireRightToDelete(transfer, transfer.ask(storage -> storage.status(id)));
            } catch (ProblemException e) {
                // An expired file has no status, but can still take space.
                if (!e.hasCode("file-not-found")
                        || listAll().stream().noneMatch(file -> file.id().equals(id.hex()))) {
                    throw e;
                }
            }
            transfer.tell(storage -> storage.delete(id));
        }
    }

    /** Keeps a former worker from deleting the result of another's job. The node does not know which service it belongs to. */
    private void requireRightToDelete(FileTransfer transfer, FileStatus status) {
        OwnRights own = room.epochs().ownRights();
        if (own.chain().policy().isQueue() && !own.granted().equals(MemberRights.ALL)) {
            openListed(transfer, status)
                    .map(FileSeals.Opened::file)
                    .filter(file -> file.sender().equals(own.self()))
                    .flatMap(ResultName::of)
                    .filter(result -> !result.submitter().equals(own.self()))
                    .ifPresent(result -> own.requireServe(result.service()));
        }
    }

    @Override
    public Optional<StoredFile> describe(String id) {
        return run(
                TIMEOUT,
                transfer -> NotFoundAsEmpty.of(() -> transfer.ask(storage -> storage.status(new FileId(id))))
                        .filter(status -> status.id().hex().equals(id))
                        .flatMap(status -> openListed(transfer, status))
                        .map(FileSeals.Opened::file));
    }

    @Override
    public String holdResult(String name, JobContent content, SpaceWait wait) {
        return hold(name, content, BoundedWaits.FOR_EVER, Optional.of(wait));
    }

    @Override
    public String hold(JobContent content, Duration timeout) {
        return hold(FileSeals.JOB_NAME, content, timeout);
    }

    @Override
    public String hold(String name, JobContent content, Duration timeout) {
        return hold(name, content, timeout, Optional.empty());
    }

    private String hold(String name, JobContent content, Duration timeout, Optional<SpaceWait> wait) {
        FileUpload upload = FileUpload.of(name, content.size(), content::stream).type(content.type());
        return run(timeout, transfer -> new FileSender(room, seals, transfer, upload, wait).send(Optional.empty()))
                .id();
    }

    @Override
    public void attach(String id, long position) {
        room.storage().attach(new FileId(id), position);
    }

    public void close() {
        seals.close();
    }
}
