package io.unibus.node.http.bus;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.undertow.util.WorkerUtils;
import io.unibus.embeddednats.HostPort;
import io.unibus.node.bus.system.ConnectionId;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.xnio.IoFuture;
import org.xnio.IoUtils;
import org.xnio.OptionMap;
import org.xnio.Options;
import org.xnio.StreamConnection;
import org.xnio.XnioExecutor;
import org.xnio.XnioIoThread;

/**
 * Opens a WebSocket to the child for one client, and reads the child's first frame, which names the connection. Nothing of
 * the client's request is passed on: its path and fields could select other protocols, or compression. Used on one I/O
 * thread.
 */
final class ChildHandshake {
    private static final int MAX_GREETING_BYTES = 4 * 1024;
    /** Limits what the kernel buffers for a slow reader; its default is several MiB per connection. */
    private static final int SOCKET_BUFFER_BYTES = 128 * 1024;

    private static final OptionMap SOCKET_OPTIONS = OptionMap.builder()
            .set(Options.TCP_NODELAY, true)
            .set(Options.RECEIVE_BUFFER, SOCKET_BUFFER_BYTES)
            .set(Options.SEND_BUFFER, SOCKET_BUFFER_BYTES)
            .getMap();
    /** Matches the head of the answer, and the header of a frame with a whole {@code INFO}. */
    private static final Pattern GREETING =
            Pattern.compile("HTTP/1\\.1 101 .*?\r\n\r\n(?<frame>.{2,4}INFO (?<info>[^\n]*)\n)", Pattern.DOTALL);

    private static final Pattern CLIENT_ID = Pattern.compile("\"client_id\":(\\d{1,18})");

    private final HostPort address;
    private final String serverId;
    private final InetAddress client;
    private final ByteBuffer answer = ByteBuffer.allocate(MAX_GREETING_BYTES);
    private final Consumer<Greeted> succeeded;
    private final Consumer<IOException> failed;

    private XnioExecutor.@Nullable Key deadline;
    private @Nullable StreamConnection opened;
    private boolean ended;

    /**
     * An open WebSocket to the child, which its receiver closes.
     *
     * @param frames the bytes that were read from it, which the client must get first
     */
    record Greeted(StreamConnection connection, ConnectionId id, ByteBuffer frames) {}

    /**
     * Prepares a handshake, of which exactly one of the two consumers is told.
     *
     * @param serverId the id of the child; after its end, any process of this host can listen at its address
     */
    ChildHandshake(
            HostPort address,
            String serverId,
            InetAddress client,
            Consumer<Greeted> succeeded,
            Consumer<IOException> failed) {
        this.address = address;
        this.serverId = serverId;
        this.client = client;
        this.succeeded = succeeded;
        this.failed = failed;
    }

    /** Begins the handshake, which ends within the limit. */
    void start(XnioIoThread thread, Duration limit) {
        deadline = WorkerUtils.executeAfter(
                thread,
                () -> fail(new IOException("no answer within " + limit.toMillis() + " ms")),
                limit.toMillis(),
                TimeUnit.MILLISECONDS);
        thread.openStreamConnection(new InetSocketAddress(address.host(), address.port()), null, SOCKET_OPTIONS)
                .addNotifier((connected, none) -> sendRequest(connected), null);
    }

    private void sendRequest(IoFuture<? extends StreamConnection> connected) {
        try {
            StreamConnection connection = connected.get();
            opened = connection;
            if (ended) {
                connection.close();
                return;
            }
            ByteBuffer request = ISO_8859_1.encode(request());
            connection.getSinkChannel().write(request);
            if (request.hasRemaining()) {
                throw new IOException("a new socket did not take the request");
            }
            connection.getSourceChannel().setReadListener(readable -> read(connection));
            connection.getSourceChannel().resumeReads();
        } catch (IOException e) {
            fail(e);
        }
    }

    /** Returns the request. The child writes the forwarded address into its log lines; the key protects nothing here. */
    private String request() {
        return String.join(
                "\r\n",
                "GET / HTTP/1.1",
                "Host: " + address,
                "Upgrade: websocket",
                "Connection: Upgrade",
                "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==",
                "Sec-WebSocket-Version: 13",
                "X-Forwarded-For: " + client.getHostAddress(),
                "",
                "");
    }

    private void read(StreamConnection connection) {
        try {
            if (connection.getSourceChannel().read(answer) < 0) {
                throw new EOFException("it has closed the connection");
            }
            Matcher greeting = GREETING.matcher(new String(answer.array(), 0, answer.position(), ISO_8859_1));
            if (greeting.lookingAt()) {
                connection.getSourceChannel().suspendReads();
                connection.getSourceChannel().setReadListener(null);
                ConnectionId id = idIn(greeting.group("info"));
                end();
                succeeded.accept(new Greeted(
                        connection,
                        id,
                        ByteBuffer.wrap(
                                Arrays.copyOfRange(answer.array(), greeting.start("frame"), answer.position()))));
            } else if (!answer.hasRemaining()) {
                throw new IOException("its answer has no INFO");
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    private ConnectionId idIn(String info) throws IOException {
        Matcher number = CLIENT_ID.matcher(info);
        if (!info.contains("\"server_id\":\"" + serverId + '"') || !number.find()) {
            throw new IOException("another server answers at " + address);
        }
        return new ConnectionId(serverId, Long.parseLong(number.group(1)));
    }

    private void fail(IOException failure) {
        if (!ended) {
            end();
            IoUtils.safeClose(opened);
            failed.accept(failure);
        }
    }

    private void end() {
        ended = true;
        if (deadline != null) {
            deadline.remove();
        }
    }
}
