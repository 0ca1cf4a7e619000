package io.unibus.gateway.forward;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.Socket;

/** The streams of a socket with a {@link ResetDetector}, so that a truncated body without a length does not look complete. */
final class SocketStreams {
    final InputStream input = new Input();
    final OutputStream output = new Output();

    private final Socket tcp;
    private final ResetDetector resets = new ResetDetector();

    SocketStreams(Socket tcp) {
        this.tcp = tcp;
    }

    private final class Input extends InputStream {
        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int offset, int most) throws IOException {
            int length = tcp.getInputStream().read(bytes, offset, most);
            if (length < 0) {
                try {
                    resets.requireNoReset();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new InterruptedIOException("the request was cancelled");
                }
            }
            return length;
        }
    }

    private final class Output extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            resets.write(() -> tcp.getOutputStream().write(bytes, offset, length));
        }
    }
}
