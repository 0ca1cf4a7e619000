package io.unibus.node.http;

import io.unibus.testsupport.HangLimit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** A connection that sends exactly the given bytes. Reads time out after ten seconds. */
public final class RawConnection implements AutoCloseable {
    private final Socket socket;

    private RawConnection(Socket socket) {
        this.socket = socket;
    }

    public static RawConnection to(String url) throws IOException {
        return connect(url, new Socket());
    }

    /** Opens a connection with a small receive buffer, for tests that do not read an answer. */
    static RawConnection withSmallBuffer(String url) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4096);
        return connect(url, socket);
    }

    private static RawConnection connect(String url, Socket socket) throws IOException {
        URI uri = URI.create(url);
        socket.connect(new InetSocketAddress(uri.getHost(), uri.getPort()), HangLimit.MILLIS);
        socket.setSoTimeout(HangLimit.MILLIS);
        socket.setTcpNoDelay(true);
        return new RawConnection(socket);
    }

    /** @param head the status line and header fields, each with its CRLF */
    public record Response(int status, String head, String body) {}

    /** Sends lines, each with CRLF. */
    RawConnection sendLines(String... lines) throws IOException {
        return send(String.join("\r\n", lines) + "\r\n");
    }

    public RawConnection send(String text) throws IOException {
        return send(text.getBytes(StandardCharsets.UTF_8));
    }

    RawConnection send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        socket.getOutputStream().flush();
        return this;
    }

    /** Reads the next response, with a body of its {@code Content-Length}. */
    Response read() throws IOException {
        return read(true);
    }

    /** Reads the next response, to a HEAD request. */
    Response readHead() throws IOException {
        return read(false);
    }

    /** Returns whether the server closes the connection without sending more. */
    boolean isClosedByServer() throws IOException {
        return socket.getInputStream().read() == -1;
    }

    /** Ends the output, and returns everything that the server sends until it closes the connection. */
    public String readAll() throws IOException {
        socket.shutdownOutput();
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /**
     * Sends until the server closes the connection, without reading its answers. Limited by the time-out of the test.
     */
    void awaitReset() throws InterruptedException {
        try {
            while (true) {
                send("\r\n");
                TimeUnit.MILLISECONDS.sleep(20);
            }
        } catch (IOException reset) {
            // as expected
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private Response read(boolean withBody) throws IOException {
        InputStream in = socket.getInputStream();
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the connection ended after \"" + head + "\"");
            }
            head.append((char) next);
        }
        int length = withBody ? contentLength(head.toString()) : 0;
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.write(in.readNBytes(length));
        return new Response(
                Integer.parseInt(head.substring(9, 12)), head.toString(), body.toString(StandardCharsets.UTF_8));
    }

    private static int contentLength(String head) {
        return head.lines()
                .filter(line -> line.toLowerCase(Locale.ROOT).startsWith("content-length:"))
                .mapToInt(line -> Integer.parseInt(line.substring(15).strip()))
                .findFirst()
                .orElse(0);
    }
}
