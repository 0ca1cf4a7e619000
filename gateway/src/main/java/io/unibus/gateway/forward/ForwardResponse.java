package io.unibus.gateway.forward;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A response whose body is still arriving. One thread reads it; any thread may close it, which ends the exchange at once. */
public final class ForwardResponse implements AutoCloseable {
    private static final Duration UPLOAD_TIMEOUT = Duration.ofSeconds(10);

    private final ServerResponse response;
    private final ServerConnection connection;
    private final RequestSender sender;

    ForwardResponse(ServerResponse response, ServerConnection connection, RequestSender sender) {
        this.response = response;
        this.connection = connection;
        this.sender = sender;
    }

    /** Returns 101 after an upgrade, and otherwise 200 to 999. Interim responses are skipped. */
    public int status() {
        return response.status();
    }

    public String reason() {
        return response.reason();
    }

    /** Returns the end-to-end fields, with {@code Content-Length} if it applies, and {@code Upgrade} after an upgrade. */
    public List<HttpField> fields() {
        return response.fields();
    }

    public Optional<String> field(String name) {
        return HttpField.joined(fields(), name);
    }

    /**
     * Returns the body, or what the server sends after an upgrade. A read throws if the body is truncated, if the body of the
     * request has failed, or if the thread is interrupted.
     */
    public InputStream body() {
        return new BodyInput();
    }

    /**
     * Waits while a server whose response was read to its end still takes the body of the request. Returns when all is sent,
     * when the server closes, or when it has taken nothing for 10 s.
     */
    public void awaitUpload() throws IOException, InterruptedException {
        awaitUpload(UPLOAD_TIMEOUT);
    }

    void awaitUpload(Duration timeout) throws IOException, InterruptedException {
        sender.await(timeout);
    }

    @Override
    public void close() {
        connection.close();
    }

    private final class BodyInput extends InputStream {
        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int offset, int most) throws IOException {
            int length;
            try {
                length = most == 0 ? 0 : response.body().read(bytes, offset, most);
            } catch (IOException e) {
                sender.throwIfBodyFailed();
                throw e;
            }
            sender.throwIfBodyFailed();
            return length;
        }
    }
}
