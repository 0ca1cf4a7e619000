package io.unibus.streams.jetstream;

import io.unibus.store.snapshot.SnapshotMessage;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Encodes messages as the backup of a stream that nats-server restores, in chunks. Not thread-safe.
 *
 * <p>Sources of the form: {@code server/archive} and {@code server/stream_backup.go} of nats-server 2.15, and the
 * framing format of Snappy, of which only uncompressed frames are used.
 */
final class RestoreArchive {
    private static final byte[] STREAM_IDENTIFIER = {(byte) 0xff, 6, 0, 0, 's', 'N', 'a', 'P', 'p', 'Y'};
    private static final byte[] MAGIC = ascii("NATSARC1");
    private static final byte[] NOTHING = {};
    private static final int UNCOMPRESSED_FRAME = 1;
    private static final int MAX_FRAME_BYTES = 65_536;
    private static final int CHECKSUM_MASK = 0xa282ead8;

    /** The server syncs each message to its disk, and gives up a restore whose chunk takes longer than 5 s. */
    private static final int MAX_FRAME_MESSAGES = 64;

    private final byte[] subject;
    private final Consumer<byte[]> chunks;
    private final ByteBuffer frame = ByteBuffer.allocate(MAX_FRAME_BYTES);
    private int messagesInFrame;

    /** @param subject under which the messages are stored */
    RestoreArchive(String subject, Consumer<byte[]> chunks) {
        this.subject = ascii(subject);
        this.chunks = chunks;
    }

    /** Begins the archive with the state of the stream, in JSON. */
    void begin(String state) {
        chunks.accept(STREAM_IDENTIFIER.clone());
        put(MAGIC);
        entry(ascii("state.json"), 0, 0, NOTHING, ascii(state));
    }

    void add(SnapshotMessage message) {
        long nanos = ChronoUnit.NANOS.between(Instant.EPOCH, message.storedAt());
        entry(subject, nanos, message.position(), ascii(message.headerBlock()), message.data());
        if (++messagesInFrame == MAX_FRAME_MESSAGES) {
            flush();
        }
    }

    void end() {
        entry(NOTHING, 0, 0, NOTHING, NOTHING);
        flush();
    }

    private void entry(byte[] name, long nanos, long sequence, byte[] headers, byte[] payload) {
        putVarint(name.length);
        putVarint(nanos << 1); // signed, in zigzag encoding
        putVarint(sequence);
        putVarint(headers.length);
        putVarint(payload.length);
        put(name);
        put(headers);
        put(payload);
    }

    private void putVarint(long value) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            put(new byte[] {(byte) (rest | 0x80)});
        }
        put(new byte[] {(byte) rest});
    }

    private void put(byte[] bytes) {
        for (int done = 0; done < bytes.length; ) {
            if (!frame.hasRemaining()) {
                flush();
            }
            int part = Math.min(frame.remaining(), bytes.length - done);
            frame.put(bytes, done, part);
            done += part;
        }
    }

    private void flush() {
        int length = frame.position();
        CRC32C checksum = new CRC32C();
        checksum.update(frame.array(), 0, length);
        chunks.accept(ByteBuffer.allocate(2 * Integer.BYTES + length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(UNCOMPRESSED_FRAME | ((Integer.BYTES + length) << 8))
                .putInt(Integer.rotateRight((int) checksum.getValue(), 15) + CHECKSUM_MASK)
                .put(frame.array(), 0, length)
                .array());
        frame.clear();
        messagesInFrame = 0;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
