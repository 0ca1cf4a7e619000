package io.unibus.gateway.forward;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The streams of a socket, whose reader also learns of a reset that the writer has met. The kernel reports a reset only once, so the
 * reader would see an ordinary end, and a truncated body without a length would look complete.
 */
final class SocketStreams {
    /** A write that stays blocked for this long after the end of the input has met no reset. */
    private static final long WRITE_MILLIS = 1_000;

    final InputStream input = new Input();
    final OutputStream output = new Output();

    private final Socket tcp;
    private final ReentrantLock writing = new ReentrantLock(true);
    private volatile boolean wasReset;

    SocketStreams(Socket tcp) {
        this.tcp = tcp;
    }

    private void requireNoReset() throws IOException {
        try {
            if (writing.tryLock(WRITE_MILLIS, TimeUnit.MILLISECONDS)) {
                writing.unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the request was cancelled");
        }
        if (wasReset) {
            throw new SocketException("the server has reset the connection");
        }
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
                requireNoReset();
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
            writing.lock();
            try {
                tcp.getOutputStream().write(bytes, offset, length);
            } catch (IOException e) {
                // After an orderly end of the input, the error is "Broken pipe". Java tells the two apart only by text.
                if (String.valueOf(e.getMessage()).contains("reset")) {
                    wasReset = true;
                }
                throw e;
            } finally {
                writing.unlock();
            }
        }
    }
}
