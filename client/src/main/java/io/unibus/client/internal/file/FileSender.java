package io.unibus.client.internal.file;

import io.unibus.client.ProblemException;
import io.unibus.client.file.FileUpload;
import io.unibus.client.file.StoredFile;
import io.unibus.client.internal.http.NotFoundAsEmpty;
import io.unibus.client.internal.queue.log.HeldFiles;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.protocol.internal.file.FileId;
import io.unibus.protocol.internal.file.FileReservation;
import io.unibus.protocol.internal.file.FileStatus;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** One upload. It hashes the source first, and encrypts a chunk only if it still has that hash. So no nonce serves two plaintexts. */
final class FileSender {

    private final FileContext room;
    private final FileSeals seals;
    private final FileTransfer transfer;
    private final FileUpload upload;
    private final Optional<HeldFiles.SpaceWait> spaceWait;
    private long done;

    /** @param spaceWait present for the result of a job, which waits for space */
    FileSender(
            FileContext room,
            FileSeals seals,
            FileTransfer transfer,
            FileUpload upload,
            Optional<HeldFiles.SpaceWait> spaceWait) {
        this.room = room;
        this.seals = seals;
        this.transfer = transfer;
        this.upload = upload;
        this.spaceWait = spaceWait;
    }

    /** Stores the file. An upload without a time to keep is held by the room's queue. */
    StoredFile send(Optional<UploadJournal> journal) throws IOException {
        ChunkIndex index = ChunkIndex.of(upload, transfer::requireRunning);
        byte[] key = new byte[FileDescriptor.KEY_BYTES];
        room.signer().random().nextBytes(key);
        FileDescriptor fresh = new FileDescriptor(upload.name(), upload.type(), upload.size(), index.root(), key);
        FileDescriptor descriptor = journal.flatMap(UploadJournal::read)
                .filter(earlier -> resumeOrDiscard(earlier, fresh))
                .orElse(fresh);
        FileId id = idOf(descriptor);
        if (journal.isPresent()) {
            journal.get().write(descriptor);
        }
        try {
            FileStatus status = reserve(id, descriptor.reservation(upload.keep()));
            if (!status.isComplete()) {
                sendChunks(id, descriptor, index, status);
            }
            return transfer.ask(storage -> seals.open(id, storage.complete(id, seals.seal(descriptor))))
                    .file();
        } catch (IOException | RuntimeException e) {
            if (journal.isEmpty() || (e instanceof ProblemException && !ClientFailures.isTransient(e))) {
                abandon(id);
                if (journal.isPresent()) {
                    journal.get().delete();
                }
            }
            throw e;
        }
    }

    private FileStatus reserve(FileId id, FileReservation wanted) {
        StalledUploads stalled = new StalledUploads(room, transfer, wanted);
        while (true) {
            try {
                return transfer.ask(storage -> storage.reserve(id, wanted, wanted.isHeld() && spaceWait.isEmpty()));
            } catch (ProblemException e) {
                if (!e.hasCode("files-full") && !e.hasCode("user-limit")) {
                    throw e;
                }
                if (FileReservation.isRefusedForGood(e.detail()) || !stalled.deleteNext()) {
                    spaceWait.orElseThrow(() -> e).after(e);
                }
            }
        }
    }

    private FileId idOf(FileDescriptor descriptor) {
        return descriptor.idIn(room.epochs().room(), room.signer().endpoint());
    }

    /** Returns whether the node has an earlier upload of this very content. An unfinished one of another content is deleted. */
    private boolean resumeOrDiscard(FileDescriptor earlier, FileDescriptor fresh) {
        FileId id = idOf(earlier);
        Optional<FileStatus> status = NotFoundAsEmpty.of(() -> transfer.ask(storage -> storage.status(id)));
        if (status.isEmpty()) {
            return false;
        }
        boolean isSame = idOf(fresh.withKey(earlier.key())).equals(id)
                && status.get().reservation().keep().equals(upload.keep());
        if (!isSame && !status.get().isComplete()) {
            transfer.tell(storage -> storage.delete(id));
        }
        return isSame;
    }

    private void sendChunks(FileId id, FileDescriptor descriptor, ChunkIndex index, FileStatus status)
            throws IOException {
        ChunkCipher cipher = new ChunkCipher(descriptor, id);
        InputStream hashes = new ByteArrayInputStream(index.hashes());
        byte[] plain = {}; // one array serves all full chunks, so that only the encrypted ones are in flight
        try (InputStream content = upload.open()) {
            for (int next = 0; next < descriptor.allChunks(); next++) {
                int number = next;
                boolean isContent = number < descriptor.contentChunks();
                if (plain.length != descriptor.lengthOf(number)) {
                    plain = new byte[descriptor.lengthOf(number)];
                }
                boolean isWhole = (isContent ? content : hashes).readNBytes(plain, 0, plain.length) == plain.length;
                if (!isWhole || (isContent && !index.matches(number, plain))) {
                    throw FileProblems.changed();
                }
                if (!status.isMissing(number)) {
                    count(plain.length);
                    continue;
                }
                byte[] sealed = cipher.seal(number, plain);
                while (!transfer.hasSpace()) {
                    awaitOldest();
                }
                transfer.start(() -> {
                    transfer.tell(storage -> storage.putChunk(id, number, sealed));
                    return sealed;
                });
            }
            if (content.read() >= 0) {
                throw FileProblems.changed();
            }
        }
        while (!transfer.isIdle()) {
            awaitOldest();
        }
    }

    private void awaitOldest() {
        count(transfer.next().length - ChunkCipher.TAG_BYTES);
    }

    private void count(int bytes) {
        done += bytes;
        upload.progress().moved(Math.min(done, upload.size()), upload.size());
    }

    /** Frees the reserved space with one request, also after an interrupt. If that fails, the node frees it a day later. */
    private void abandon(FileId id) {
        transfer.close();
        CompletableFuture<Void> deleted = CompletableFuture.runAsync(
                () -> room.storage().delete(id), room.runtime().executor(ClientRuntime.Work.CALLS));
        if (!Thread.currentThread().isInterrupted()) {
            room.runtime().await(deleted, Duration.ofSeconds(5));
        }
    }
}
