package io.unibus.client.internal.bus;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes bytes as binary frames of a WebSocket (RFC 6455, 5.2): each frame in one piece, masked eight bytes at a time, where
 * jnats takes two pieces and single bytes. One thread writes.
 *
 * <p>Puts pings between the frames of a long message. Their answers show {@link LinkWatch} that an upload makes progress.
 */
final class WebSocketOutput extends OutputStream {
    private static final int FINAL_BINARY = 0x82;
    private static final int FINAL_PING = 0x89;
    private static final int FINAL_PONG = 0x8A;
    private static final int MASKED = 0x80;
    private static final int TWO_BYTES_OF_LENGTH = 126;
    private static final int MAX_HEADER_BYTES = 8;

    /** A node copies this much at once. */
    private static final int BUFFER_BYTES = 65_536;

    /** Two frames and their pings fill the buffer. */
    private static final int MAX_PAYLOAD_BYTES = BUFFER_BYTES / 2 - 2 * MAX_HEADER_BYTES;

    private final OutputStream out;
    private final SecureRandom random = new SecureRandom();
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private final AtomicReference<byte @Nullable []> ping = new AtomicReference<>();
    private int bytesSincePing;

    WebSocketOutput(OutputStream out) {
        this.out = out;
    }

    /**
     * Answers a ping, as proxies send it, before the next write, which a link makes every few seconds. So the reader never
     * waits for the socket. Any thread may call it.
     */
    void answerPing(byte[] payload) {
        ping.set(payload);
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        byte @Nullable [] asked = ping.getAndSet(null);
        if (asked != null) {
            addFrame(FINAL_PONG, ByteBuffer.wrap(asked));
        }
        for (int done = 0; done < length; done += MAX_PAYLOAD_BYTES) {
            int count = Math.min(MAX_PAYLOAD_BYTES, length - done);
            addFrame(FINAL_BINARY, ByteBuffer.wrap(bytes, offset + done, count));
            bytesSincePing += count;
            if (bytesSincePing >= MAX_PAYLOAD_BYTES) {
                bytesSincePing = 0;
                addFrame(FINAL_PING, ByteBuffer.allocate(0));
            }
        }
        writeBuffer();
    }

    private void writeBuffer() throws IOException {
        out.write(buffer.array(), 0, buffer.position());
        buffer.clear();
    }

    private void addFrame(int kind, ByteBuffer payload) throws IOException {
        if (buffer.remaining() < MAX_HEADER_BYTES + payload.remaining()) {
            writeBuffer();
        }
        buffer.put((byte) kind);
        if (payload.remaining() < TWO_BYTES_OF_LENGTH) {
            buffer.put((byte) (MASKED | payload.remaining()));
        } else {
            buffer.put((byte) (MASKED | TWO_BYTES_OF_LENGTH)).putShort((short) payload.remaining());
        }
        int key = random.nextInt();
        buffer.putInt(key);
        long mask = ((long) key << Integer.SIZE) | Integer.toUnsignedLong(key);
        while (payload.remaining() >= Long.BYTES) {
            buffer.putLong(payload.getLong() ^ mask);
        }
        while (payload.hasRemaining()) {
            mask = Long.rotateLeft(mask, Byte.SIZE);
            buffer.put((byte) (payload.get() ^ mask));
        }
    }
}
