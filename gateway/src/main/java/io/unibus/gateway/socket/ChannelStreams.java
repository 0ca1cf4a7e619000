package io.unibus.gateway.socket;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** Streams over a blocking socket. In Java 17, those of {@code Channels} cannot write while another thread reads. */
public final class ChannelStreams {
    /** Bounds the native buffer that Java keeps for each thread. */
    private static final int CHUNK_BYTES = 64 << 10;

    private ChannelStreams() {}

    public static InputStream input(SocketChannel channel) {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return channel.read(ByteBuffer.wrap(bytes, offset, Math.min(length, CHUNK_BYTES)));
            }
        };
    }

    /** Returns a stream whose end leaves the other direction open. */
    public static OutputStream output(SocketChannel channel) {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                int done = 0;
                while (done < length) {
                    done += channel.write(ByteBuffer.wrap(bytes, offset + done, Math.min(length - done, CHUNK_BYTES)));
                }
            }

            @Override
            public void close() throws IOException {
                channel.shutdownOutput();
            }
        };
    }
}
