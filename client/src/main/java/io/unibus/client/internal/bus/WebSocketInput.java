package io.unibus.client.internal.bus;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * Reads the payloads of a server's frames (RFC 6455, 5.2) as one stream, which ends with a closing frame. Reads ahead, where
 * jnats asks the socket three times for each frame. Not thread-safe.
 */
final class WebSocketInput extends InputStream {
    private static final int CONTINUATION = 0x0;
    private static final int TEXT = 0x1;
    private static final int BINARY = 0x2;
    private static final int CLOSE = 0x8;
    private static final int PING = 0x9;
    private static final int PONG = 0xA;
    private static final int MAX_CONTROL_BYTES = 125;
    private static final int TWO_BYTES_OF_LENGTH = 126;
    private static final int EIGHT_BYTES_OF_LENGTH = 127;

    private final InputStream in;
    private final WebSocketOutput replies;
    private final Runnable onPong;
    private final ByteBuffer ahead = ByteBuffer.allocate(65_536).limit(0);

    /** The bytes of the current frame's payload that have not been returned yet. */
    private long unread;

    private boolean isEnded;

    WebSocketInput(InputStream in, WebSocketOutput replies, Runnable onPong) {
        this.in = in;
        this.replies = replies;
        this.onPong = onPong;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        while (unread == 0) {
            if (isEnded || !fill()) {
                return -1;
            }
            readHeader();
        }
        requireMore();
        int count = (int) Math.min(unread, Math.min(length, ahead.remaining()));
        ahead.get(target, offset, count);
        unread -= count;
        return count;
    }

    private void readHeader() throws IOException {
        int kind = (int) readNumber(1) & 0x7F; // with the bits of extensions, of which none was agreed
        int size = (int) readNumber(1); // with the bit of a mask, which a server must not set
        long length =
                size == TWO_BYTES_OF_LENGTH ? readNumber(2) : size == EIGHT_BYTES_OF_LENGTH ? readNumber(8) : size;
        if (size > EIGHT_BYTES_OF_LENGTH || length < 0 || (kind >= CLOSE && length > MAX_CONTROL_BYTES)) {
            throw new IOException("a frame of the WebSocket is malformed");
        }
        switch (kind) {
            case CONTINUATION, TEXT, BINARY -> unread = length;
            case CLOSE -> isEnded = true;
            case PING, PONG -> readControl(kind, new byte[(int) length]);
            default -> throw new IOException("a frame of the WebSocket is of the unknown kind " + kind);
        }
    }

    private void readControl(int kind, byte[] payload) throws IOException {
        for (int i = 0; i < payload.length; i++) {
            payload[i] = (byte) readNumber(1);
        }
        if (kind == PING) {
            replies.answerPing(payload);
        } else {
            onPong.run();
        }
    }

    private long readNumber(int bytes) throws IOException {
        long number = 0;
        for (int i = 0; i < bytes; i++) {
            requireMore();
            number = (number << Byte.SIZE) | Byte.toUnsignedLong(ahead.get());
        }
        return number;
    }

    private void requireMore() throws IOException {
        if (!fill()) {
            throw new EOFException("the WebSocket ended within a frame");
        }
    }

    /** Waits until a byte is at hand, and returns false if the stream has ended instead. */
    private boolean fill() throws IOException {
        if (!ahead.hasRemaining()) {
            int count = in.read(ahead.array());
            ahead.position(0).limit(Math.max(0, count));
        }
        return ahead.hasRemaining();
    }
}
