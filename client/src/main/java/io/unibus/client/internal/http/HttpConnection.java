package io.unibus.client.internal.http;

import io.unibus.client.UntrustedNodeException;
import io.unibus.client.internal.runtime.ClientLog;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;

/**
 * One connection of HTTP/1.1, which works on the calling thread. One thread uses it at a time; an interrupt closes it.
 *
 * <p>The usual clients fit worse. On Java 17, {@code java.net.http} takes three times the processor time to read 42 MiB over TLS, and
 * hangs on a stalled body. {@code HttpURLConnection} can neither be interrupted nor limit the time of a write. With Apache HttpClient
 * 5.6.5, an interrupt does not end a request, and an unread upload has no time limit. It also adds 2.3 MB and SLF4J to every program.
 */
final class HttpConnection implements AutoCloseable {
    /** Shorter than a node's limit, so that no request meets the node's close. */
    private static final Duration IDLE_LIMIT = Duration.ofSeconds(45);

    private final SocketChannel channel;
    private final SocketAlarm alarm = new SocketAlarm(this::close);
    private InputStream in = InputStream.nullInputStream();
    private OutputStream out = OutputStream.nullOutputStream();
    private Optional<HttpProxy> forwarder = Optional.empty();
    private Optional<SSLSession> session = Optional.empty();
    private boolean isAnswering;

    private HttpConnection(SocketChannel channel) {
        this.channel = channel;
    }

    /**
     * Connects to a node.
     *
     * @param tls empty for plain HTTP
     * @throws SSLException when a server was reached, but not trusted; any other failure is a {@link ConnectException}
     */
    static HttpConnection open(URI url, Optional<HttpProxy> proxy, Optional<SSLContext> tls, Duration limit)
            throws IOException {
        int defaultPort = tls.isPresent() ? 443 : 80;
        int port = url.getPort() < 0 ? defaultPort : url.getPort();
        HttpConnection connection;
        try {
            connection = dial(
                    proxy.map(HttpProxy::address)
                            .orElseGet(() -> InetSocketAddress.createUnresolved(url.getHost(), port)),
                    limit);
        } catch (SocketTimeoutException e) {
            throw new ConnectTimeoutException();
        } catch (IOException | IllegalArgumentException e) { // the latter for a port that is too high
            throw unconnected(url, e);
        }
        try {
            connection.begin(url, port, proxy, tls);
            connection.alarm.ringIn(IDLE_LIMIT);
            if (connection.alarm.hasRung()) { // after the last byte of the handshake, which therefore did not fail
                throw new ConnectTimeoutException();
            }
            return connection;
        } catch (IOException | RuntimeException e) {
            connection.close();
            throw connection.alarm.hasRung() ? new ConnectTimeoutException() : unconnected(url, e);
        }
    }

    private static IOException unconnected(URI url, Exception failure) {
        if (failure instanceof SSLException distrust
                && UntrustedNodeException.of(url, distrust).isPresent()) {
            return distrust;
        }
        IOException unconnected =
                new ConnectException(HttpFailures.reason(failure).replace("Connection ", "connection "));
        unconnected.initCause(failure);
        return unconnected;
    }

    /** Connects, and leaves the rest of the time for the tunnel and for TLS. */
    private static HttpConnection dial(InetSocketAddress hop, Duration limit) throws IOException {
        List<InetAddress> addresses = HostDialer.addressesOf(hop.getHostString());
        long deadline = System.nanoTime() + limit.toNanos();
        HttpConnection connection = new HttpConnection(HostDialer.connect(addresses, hop.getPort(), deadline));
        connection.alarm.ringIn(Duration.ofNanos(deadline - System.nanoTime()));
        return connection;
    }

    private void begin(URI url, int port, Optional<HttpProxy> proxy, Optional<SSLContext> tls) throws IOException {
        Socket socket = channel.socket();
        socket.setTcpNoDelay(true);
        if (tls.isEmpty()) {
            forwarder = proxy;
        } else {
            if (proxy.isPresent()) {
                proxy.get().openTunnel(url.getHost() + ":" + port, socket.getInputStream(), socket.getOutputStream());
            }
            SSLSocket secure = HostCheckedTls.begin(tls.get(), socket, url.getHost());
            session = Optional.of(secure.getSession());
            socket = secure;
        }
        in = new BufferedInputStream(socket.getInputStream());
        out = new BufferedOutputStream(socket.getOutputStream());
    }

    /** Ends the idle time, and returns false if the connection was closed meanwhile, or has bytes that nobody asked for. */
    boolean resume() {
        alarm.ringIn(IDLE_LIMIT);
        try {
            channel.configureBlocking(false);
            boolean isSilent = channel.read(ByteBuffer.allocate(1)) == 0;
            channel.configureBlocking(true);
            return isSilent && in.available() == 0 && !alarm.hasRung();
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Sends a request and reads its answer. Closes the connection unless it can carry another.
     *
     * @param progressLimit the time for each further part of the answer's body
     */
    NodeAnswer exchange(NodeRequest request, Duration headLimit, Duration progressLimit) throws IOException {
        boolean isKept = false;
        isAnswering = false;
        alarm.ringIn(headLimit);
        try {
            boolean isSent = send(request);
            AnswerHead head = AnswerHead.read(in);
            isAnswering = true;
            while (head.status() < 200) {
                head = AnswerHead.read(in);
            }
            alarm.ringIn(progressLimit);
            byte[] body = request.method().equals("HEAD") || head.status() == 204 || head.status() == 304
                    ? new byte[0]
                    : new AnswerBody(in, () -> alarm.ringIn(progressLimit)).read(head);
            alarm.ringIn(IDLE_LIMIT);
            isKept = isSent && head.isHttp11() && !head.joined("connection").contains("close");
            return new NodeAnswer(head, body, session);
        } catch (IOException e) {
            throw alarm.hasRung() ? new SocketTimeoutException("no answer in time") : e;
        } finally {
            if (!isKept) {
                close();
            }
        }
    }

    /** Returns false if the connection has ended meanwhile. Its server may have sent a refusal before. */
    private boolean send(NodeRequest request) {
        byte[] body = request.body();
        try {
            out.write(request.head(forwarder));
            for (int from = 0; from < body.length; from += AnswerBody.SLICE_BYTES) {
                out.write(body, from, Math.min(AnswerBody.SLICE_BYTES, body.length - from));
            }
            out.flush();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether the last exchange has failed as it does when the server has just given up an idle connection. */
    boolean wasDropped() {
        return !isAnswering && !alarm.hasRung() && !Thread.currentThread().isInterrupted();
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    /** Closes the socket below TLS, since closing that of TLS would wait for a blocked write. Any thread may call it. */
    @Override
    public void close() {
        alarm.cancel();
        try {
            channel.close();
        } catch (IOException e) {
            ClientLog.debug("cannot close a connection to a node: {0}", e.getMessage());
        }
    }
}
