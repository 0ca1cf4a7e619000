package io.unibus.gateway.port.http;

import io.unibus.gateway.forward.ForwardRequest;
import io.unibus.gateway.loopback.HttpProblem;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.ChunkedInputStream;
import org.apache.hc.core5.http.impl.io.ContentLengthInputStream;
import org.apache.hc.core5.http.impl.io.IdentityInputStream;
import org.apache.hc.core5.http.impl.io.SessionInputBufferImpl;

/**
 * The connection of a local client. One thread reads requests while another writes a response. Any thread may close it, which resets
 * it if a response is incomplete.
 */
final class ClientSocket implements AutoCloseable {
    private static final int BUFFER_BYTES = 8 << 10;
    private static final Http1Config LIMITS = Http1Config.custom()
            .setMaxLineLength(BUFFER_BYTES)
            .setMaxHeaderCount(ClientRequest.MAX_FIELDS)
            .build();

    /** Lets a client that is still sending get to read the last response. A waiting read also looks at its deadline this often. */
    private static final Duration LINGER = Duration.ofSeconds(5);

    private final Socket socket;
    private final Duration idleLimit;
    private final SessionInputBufferImpl received =
            new SessionInputBufferImpl(BUFFER_BYTES, ClientRequest.MAX_HEAD_BYTES);
    private final InputStream input = new TimedInput();

    /** The time at which reading fails; empty while a request is under way. */
    private volatile OptionalLong deadline = OptionalLong.empty();

    private volatile boolean isAnswered;

    ClientSocket(SocketChannel channel, Duration idleLimit) {
        this.socket = channel.socket();
        this.idleLimit = idleLimit;
    }

    ClientRequest readRequest() throws IOException {
        socket.setTcpNoDelay(true);
        isAnswered = false;
        expireIn(idleLimit);
        ClientRequest request = ClientRequest.read(received, input);
        deadline = OptionalLong.empty();
        return request;
    }

    /** Returns the body of the last request, which throws if it is truncated. */
    InputStream body(ClientRequest request) {
        return request.length() == ForwardRequest.UNKNOWN_LENGTH
                ? new ChunkedInputStream(received, new ClientRequest.FramedInput(input, Long.MAX_VALUE), LIMITS)
                : new ContentLengthInputStream(received, input, request.length());
    }

    /** Returns all further bytes, without framing. */
    InputStream rest() {
        return new IdentityInputStream(received, input);
    }

    /** Waits until the client sends more, and returns false if it has closed its direction instead. */
    boolean awaitInput() throws IOException {
        return received.hasBufferedData() || received.fillBuffer(input) >= 0;
    }

    /** Returns whether the client may have its whole response. If it leaves then, the server still gets the rest of the request. */
    boolean isAnswered() {
        return isAnswered;
    }

    void sendContinue() throws IOException {
        write("HTTP/1.1 100 Continue\r\n\r\n");
    }

    /** Writes a response as its body arrives. */
    void respond(ClientRequest request, ResponseHead head, InputStream body) throws IOException {
        String connection = request.isPersistent() ? "" : "Connection: close\r\n";
        socket.setSoLinger(true, 0);
        if (head.isSwitch()) {
            writeHead(head, "Connection: Upgrade\r\nUpgrade: websocket\r\n");
            body.transferTo(socket.getOutputStream());
        } else if (request.method().equals("HEAD")
                || head.status() == 204
                || head.status() == 304
                || head.length().equals(Optional.of(0L))) {
            isAnswered = true;
            writeHead(head, connection);
        } else {
            boolean isChunked = head.length().isEmpty() && request.isHttp11();
            writeHead(head, connection + (isChunked ? "Transfer-Encoding: chunked\r\n" : ""));
            ResponseOutput output =
                    new ResponseOutput(socket.getOutputStream(), isChunked, head.length(), () -> isAnswered = true);
            body.transferTo(output);
            output.finish();
        }
        socket.setSoLinger(false, 0);
        if (head.isSwitch() || !request.isPersistent()) {
            socket.shutdownOutput();
        }
    }

    /** Bounds the wait for the client again, since its request is over. */
    void becomeIdle() {
        expireIn(socket.isOutputShutdown() ? LINGER : idleLimit);
    }

    /** Writes a problem as the last response, and waits briefly for the client to close. */
    void refuse(HttpProblem problem) throws IOException {
        writeHead(ResponseHead.of(problem), "Connection: close\r\n");
        socket.getOutputStream().write(problem.document());
        socket.shutdownOutput();
        drain();
    }

    /** Discards the input, since closing with unread bytes would reset the connection. */
    void drain() throws IOException {
        expireIn(LINGER);
        input.transferTo(OutputStream.nullOutputStream());
    }

    private void writeHead(ResponseHead head, String framing) throws IOException {
        String fields = head.fields().stream()
                .map(field -> field.name() + ": " + field.value() + "\r\n")
                .collect(Collectors.joining());
        write("HTTP/1.1 " + head.status() + " " + head.reason() + "\r\n" + fields + framing + "\r\n");
    }

    private void write(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    private void expireIn(Duration time) {
        deadline = OptionalLong.of(System.nanoTime() + time.toNanos());
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException ignored) {
            // The descriptor is released anyway.
        }
    }

    @Override
    public String toString() {
        return socket.getInetAddress().getHostAddress() + ":" + socket.getPort();
    }

    private final class TimedInput extends InputStream {
        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int offset, int most) throws IOException {
            for (long millis = nextWait(); millis > 0; millis = nextWait()) {
                socket.setSoTimeout((int) millis);
                try {
                    return socket.getInputStream().read(bytes, offset, most);
                } catch (SocketTimeoutException ignored) {
                    // The writing thread may have set a deadline meanwhile.
                }
            }
            throw new SocketTimeoutException("the client was idle for too long");
        }

        private long nextWait() {
            long now = System.nanoTime();
            return Math.min(
                    LINGER.toMillis(), TimeUnit.NANOSECONDS.toMillis(deadline.orElse(now + LINGER.toNanos()) - now));
        }
    }
}
