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
 */
final class WebSocketOutput extends OutputStream {
    private static final int FINAL_BINARY = 0x82;
    private static final int FINAL_PONG = 0x8A;
    private static final int MASKED = 0x80;
    private static final int TWO_BYTES_OF_LENGTH = 126;
    private static final int MOST_HEADER_BYTES = 8;

    /** A whole frame fills the 64 KiB that a node copies at once. */
    private static final int MOST_PAYLOAD_BYTES = 65_536 - MOST_HEADER_BYTES;

    private final OutputStream out;
    private final SecureRandom random = new SecureRandom();
    private final ByteBuffer frame = ByteBuffer.allocate(MOST_HEADER_BYTES + MOST_PAYLOAD_BYTES);
    private final AtomicReference<byte @Nullable []> ping = new AtomicReference<>();

    WebSocketOutput(OutputStream out) {
        this.out = out;
    }

    /**
     * Has a ping, as proxies send it, answered before the next write, which a link makes every few seconds. So the reader never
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
            writeFrame(FINAL_PONG, ByteBuffer.wrap(asked));
        }
        for (int done = 0; done < length; done += MOST_PAYLOAD_BYTES) {
            writeFrame(
                    FINAL_BINARY, ByteBuffer.wrap(bytes, offset + done, Math.min(MOST_PAYLOAD_BYTES, length - done)));
        }
    }

    private void writeFrame(int kind, ByteBuffer payload) throws IOException {
        frame.clear().put((byte) kind);
        if (payload.remaining() < TWO_BYTES_OF_LENGTH) {
            frame.put((byte) (MASKED | payload.remaining()));
        } else {
            frame.put((byte) (MASKED | TWO_BYTES_OF_LENGTH)).putShort((short) payload.remaining());
        }
        int key = random.nextInt();
        frame.putInt(key);
        long mask = ((long) key << Integer.SIZE) | Integer.toUnsignedLong(key);
        while (payload.remaining() >= Long.BYTES) {
            frame.putLong(payload.getLong() ^ mask);
        }
        while (payload.hasRemaining()) {
            mask = Long.rotateLeft(mask, Byte.SIZE);
            frame.put((byte) (payload.get() ^ mask));
        }
        out.write(frame.array(), 0, frame.position());
    }
}
