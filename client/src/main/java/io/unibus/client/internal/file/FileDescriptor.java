package io.unibus.client.internal.file;

import io.unibus.client.file.FileUpload;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.internal.file.FileId;
import io.unibus.protocol.internal.file.FileReservation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * All that a reader needs of a file. Its chunks hold the content, and then its <em>index</em>: the SHA-256 of each chunk of the content.
 * Every member has the key, so only the index proves the sender. The arrays are not copied.
 *
 * @param root the SHA-256 of the index
 */
@SuppressWarnings("ArrayRecordComponent")
record FileDescriptor(String name, MessageType type, long size, byte[] root, byte[] key) {

    static final int HASH_BYTES = 32;
    static final int KEY_BYTES = 32;
    static final int PLAIN_BYTES = FileReservation.PLAIN_BYTES;

    FileDescriptor {
        if (name.isEmpty()
                || name.getBytes(StandardCharsets.UTF_8).length > FileUpload.MAX_NAME_BYTES
                || size > FileUpload.MAX_BYTES
                || root.length != HASH_BYTES
                || key.length != KEY_BYTES) {
            throw new MalformedException("file", "a value of its descriptor is out of range");
        }
    }

    static FileDescriptor decode(byte[] bytes) {
        BinaryInput in = new BinaryInput(ByteBuffer.wrap(bytes));
        FileDescriptor descriptor =
                new FileDescriptor(in.text(), new MessageType(in.text()), in.number(), in.bytes(), in.bytes());
        in.requireEnd();
        return descriptor;
    }

    byte[] encode() {
        return new BinaryOutput()
                .text(name)
                .text(type.value())
                .number(size)
                .bytes(root)
                .bytes(key)
                .toBytes();
    }

    /** Returns the id, which fits no other descriptor, room or sender. */
    FileId idIn(RoomId room, Endpoint sender) {
        byte[] named = new BinaryOutput()
                .text("unibus file v1")
                .text(room.value())
                .endpoint(sender)
                .raw(encode())
                .toBytes();
        return new FileId(BinaryId.digestOf(named).toString());
    }

    FileDescriptor withKey(byte[] other) {
        return new FileDescriptor(name, type, size, root, other);
    }

    static int chunksOf(long bytes) {
        return (int) ((bytes + PLAIN_BYTES - 1) / PLAIN_BYTES);
    }

    int contentChunks() {
        return chunksOf(size);
    }

    int indexBytes() {
        return contentChunks() * HASH_BYTES;
    }

    int allChunks() {
        return contentChunks() + chunksOf(indexBytes());
    }

    /** Returns the length of a chunk's plaintext. */
    int lengthOf(int chunk) {
        long rest = chunk < contentChunks()
                ? size - (long) chunk * PLAIN_BYTES
                : indexBytes() - (long) (chunk - contentChunks()) * PLAIN_BYTES;
        return (int) Math.min(PLAIN_BYTES, rest);
    }

    FileReservation reservation(Optional<Duration> keep) {
        return new FileReservation(size + indexBytes() + (long) allChunks() * ChunkCipher.TAG_BYTES, allChunks(), keep);
    }

    /** Returns the size, and never name or key. */
    @Override
    public String toString() {
        return "FileDescriptor[" + size + " bytes]";
    }
}
