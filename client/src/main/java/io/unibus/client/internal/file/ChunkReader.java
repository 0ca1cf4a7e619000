package io.unibus.client.internal.file;

import io.unibus.protocol.internal.file.FileId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/** Fetches the chunks of a file ahead of their use, and returns only what the sender has signed. Used by one thread. */
final class ChunkReader {

    private final FileTransfer transfer;
    private final FileId id;
    private final FileDescriptor descriptor;
    private final ChunkCipher cipher;
    private final ChunkIndex index;
    private int requested;

    /** Fetches and verifies the index. */
    ChunkReader(FileTransfer transfer, FileSeals.Opened file) {
        this.transfer = transfer;
        this.id = file.id();
        this.descriptor = file.descriptor();
        this.cipher = new ChunkCipher(descriptor, id);
        ByteArrayOutputStream hashes = new ByteArrayOutputStream();
        for (int number = descriptor.contentChunks(); number < descriptor.allChunks(); number++) {
            hashes.writeBytes(fetch(number));
        }
        this.index = new ChunkIndex(hashes.toByteArray());
        if (!MessageDigest.isEqual(index.root(), descriptor.root())) {
            throw FileProblems.damaged(id, "its index has another hash");
        }
    }

    private byte[] fetch(int number) {
        return cipher.open(number, transfer.ask(storage -> storage.chunk(id, number)), descriptor.lengthOf(number));
    }

    /** Skips the first chunks as far as a copy has them, and returns their length. Call it before {@link #next}. */
    long skipThoseOf(InputStream copy, LongConsumer progress) throws IOException {
        long length = 0;
        while (requested < descriptor.contentChunks()
                && index.matches(requested, copy.readNBytes(descriptor.lengthOf(requested)))) {
            length += descriptor.lengthOf(requested++);
            progress.accept(length);
        }
        return length;
    }

    /** Skips the first chunks as far as a test accepts their hashes. Call it before {@link #next}. */
    void skipWhile(Predicate<byte[]> isKept) {
        while (requested < descriptor.contentChunks() && isKept.test(index.hashOf(requested))) {
            requested++;
        }
    }

    /** Returns any chunk of the content. */
    byte[] read(int number) {
        byte[] plain = fetch(number);
        if (!index.matches(number, plain)) {
            throw FileProblems.damaged(id, "chunk " + number + " has another hash");
        }
        return plain;
    }

    /** Returns the next chunk; empty after the last one. */
    Optional<byte[]> next() {
        while (requested < descriptor.contentChunks() && transfer.hasSpace()) {
            int number = requested++;
            transfer.start(() -> read(number));
        }
        return transfer.isIdle() ? Optional.empty() : Optional.of(transfer.next());
    }
}
