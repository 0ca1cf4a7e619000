package io.unibus.client.internal.file;

import io.unibus.client.file.FileUpload;
import io.unibus.protocol.digest.Sha256Digest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.Arrays;

/** The SHA-256 of each chunk of a content, in their order. The array is not copied. */
@SuppressWarnings("ArrayRecordComponent")
record ChunkIndex(byte[] hashes) {

    /** Reads a whole source. */
    static ChunkIndex of(FileUpload upload, Runnable requireRunning) throws IOException {
        ByteArrayOutputStream hashes = new ByteArrayOutputStream();
        MessageDigest digest = Sha256Digest.create();
        byte[] chunk = new byte[FileDescriptor.PLAIN_BYTES];
        try (InputStream in = upload.open()) {
            for (long left = upload.size(); left > 0; left -= chunk.length) {
                requireRunning.run();
                int length = (int) Math.min(left, chunk.length);
                if (in.readNBytes(chunk, 0, length) < length) {
                    throw FileProblems.changed();
                }
                digest.update(chunk, 0, length);
                hashes.writeBytes(digest.digest());
                upload.progress().hashed(upload.size() - left + length, upload.size());
            }
            if (in.read() >= 0) {
                throw FileProblems.changed();
            }
        }
        return new ChunkIndex(hashes.toByteArray());
    }

    byte[] root() {
        return Sha256Digest.of(hashes);
    }

    byte[] hashOf(int chunk) {
        int from = chunk * FileDescriptor.HASH_BYTES;
        return Arrays.copyOfRange(hashes, from, from + FileDescriptor.HASH_BYTES);
    }

    boolean matches(int chunk, byte[] plain) {
        return MessageDigest.isEqual(Sha256Digest.of(plain), hashOf(chunk));
    }
}
