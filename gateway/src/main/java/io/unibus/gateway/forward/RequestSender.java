package io.unibus.gateway.forward;

import io.unibus.gateway.thread.DaemonThreads;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.impl.io.ChunkedOutputStream;
import org.apache.hc.core5.http.impl.io.DefaultHttpRequestWriter;
import org.apache.hc.core5.http.impl.io.SessionOutputBufferImpl;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.jspecify.annotations.Nullable;

/**
 * Writes one request. A body that could block gets a thread, which ends with that body or with the connection. A failed write
 * is not an error here: the server may have responded already, and the reader finds out.
 */
final class RequestSender {
    private static final int HEAD_BUFFER_BYTES = 4 << 10;
    /** A body of this length fits into the buffer of a socket. */
    private static final int SHORT_BODY_BYTES = 8 << 10;

    private static final int PIECE_BYTES = 64 << 10;
    /** Tunnels are many, and mostly idle. */
    private static final int TUNNEL_PIECE_BYTES = 16 << 10;

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);
    private static final Set<String> METHODS_WITH_CONTENT = Set.of("POST", "PUT", "PATCH");

    private final ForwardRequest request;
    private final ServerConnection connection;
    private final SessionOutputBufferImpl buffer =
            new SessionOutputBufferImpl(HEAD_BUFFER_BYTES, StandardCharsets.ISO_8859_1.newEncoder());
    private volatile @Nullable Thread thread;
    private volatile @Nullable IOException bodyFailure;
    private volatile OptionalLong writingSince = OptionalLong.empty();
    private volatile boolean isTunnel;

    RequestSender(ForwardRequest request, ServerConnection connection) {
        this.request = request;
        this.connection = connection;
    }

    void start(String authority) throws IOException {
        long length = request.length();
        boolean isShort = length == 0
                || (length > 0
                        && length <= Math.min(SHORT_BODY_BYTES, request.body().available()));
        OutputStream output = connection.output();
        try {
            new DefaultHttpRequestWriter().write(head(authority), buffer, output);
        } catch (HttpException e) {
            throw new IOException("the request cannot be written", e);
        }
        if (isShort && length > 0) {
            buffer.write(request.body().readNBytes((int) length), output);
        }
        buffer.flush(output);
        if (!isShort) {
            thread = DaemonThreads.start("http-upload", this::upload);
        }
    }

    /** Omits {@code Connection: close}, after which some servers send no chunks, so that a truncated body looks complete. */
    private ClassicHttpRequest head(String authority) {
        ClassicHttpRequest head = new BasicClassicHttpRequest(request.method(), null, null, request.target());
        head.addHeader("Host", authority);
        request.fields().forEach(field -> head.addHeader(field.name(), field.value()));
        if (request.length() == ForwardRequest.UNKNOWN_LENGTH) {
            head.addHeader("Transfer-Encoding", "chunked");
        } else if (request.length() > 0 || METHODS_WITH_CONTENT.contains(request.method())) {
            head.addHeader("Content-Length", request.length());
        }
        if (request.upgrade().isPresent()) {
            head.addHeader("Connection", "Upgrade");
            head.addHeader("Upgrade", request.upgrade().get());
        }
        return head;
    }

    /** Sends the body without framing, since the server has switched protocols. */
    void startTunnel() throws IOException {
        isTunnel = true;
        connection.resetOnClose(true);
        thread = DaemonThreads.start("http-upload", this::upload);
    }

    private void upload() {
        try {
            if (isTunnel) {
                copy(connection.output(), Long.MAX_VALUE);
                connection.resetOnClose(false);
                connection.shutdownOutput();
            } else if (request.length() == ForwardRequest.UNKNOWN_LENGTH) {
                OutputStream chunks = new ChunkedOutputStream(buffer, connection.output(), HEAD_BUFFER_BYTES);
                copy(chunks, Long.MAX_VALUE);
                chunks.close(); // writes the last chunk, so it must not follow a failure
            } else {
                copy(connection.output(), request.length());
            }
        } catch (IOException e) {
            if (bodyFailure != null) {
                connection.close();
            }
        }
    }

    private void copy(OutputStream output, long most) throws IOException {
        byte[] piece = new byte[isTunnel ? TUNNEL_PIECE_BYTES : (int) Math.min(most, PIECE_BYTES)];
        for (long left = most; left > 0; ) {
            int length = readBody(piece, (int) Math.min(left, piece.length));
            if (length < 0) {
                return;
            }
            output.write(piece, 0, length);
            output.flush();
            if (!connection.isWritable()) {
                throw new IOException("the server takes no more of the request");
            }
            left -= length;
        }
    }

    private int readBody(byte[] piece, int most) throws IOException {
        writingSince = OptionalLong.empty();
        try {
            int length = request.body().read(piece, 0, most);
            if (length < 0 && request.length() > 0) {
                throw new EOFException("the body of the request is shorter than its stated length");
            }
            writingSince = OptionalLong.of(System.nanoTime());
            return length;
        } catch (IOException | RuntimeException e) {
            IOException failure = e instanceof IOException known ? known : new IOException(e.getMessage(), e);
            bodyFailure = failure;
            throw failure;
        }
    }

    void throwIfBodyFailed() throws IOException {
        IOException failure = bodyFailure;
        if (failure != null) {
            throw failure;
        }
    }

    /** Waits until the body is sent, or the server has closed or has taken nothing for a time. */
    void await(Duration timeout) throws IOException, InterruptedException {
        Thread uploader = thread;
        while (uploader != null && uploader.isAlive() && isTaken(timeout)) {
            uploader.join(CHECK_INTERVAL.toMillis());
        }
        throwIfBodyFailed();
    }

    private boolean isTaken(Duration timeout) {
        return connection.isWritable()
                && writingSince.stream().allMatch(since -> System.nanoTime() - since < timeout.toNanos())
                && (isTunnel || connection.isIdle());
    }
}
