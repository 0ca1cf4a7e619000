package io.unibus.benchmarks;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A TCP server on loopback, and its clients. The first byte of a connection asks it to echo, count or flood. The creator closes it. */
final class PortServer implements AutoCloseable {
    private static final int ECHO = 1;
    private static final int COUNT = 2;
    private static final int FLOOD = 3;
    private static final int PART_BYTES = 128 << 10;

    private final ServerSocket server = new ServerSocket(0, 1_024, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private PortServer() throws IOException {}

    static PortServer start() throws IOException {
        PortServer started = new PortServer();
        started.threads.execute(started::serveNext);
        return started;
    }

    int port() {
        return server.getLocalPort();
    }

    private void serveNext() {
        try (Socket socket = server.accept()) {
            threads.execute(this::serveNext);
            socket.setTcpNoDelay(true);
            InputStream input = socket.getInputStream();
            int mode = input.read();
            if (mode == FLOOD) {
                socket.setSendBufferSize(PART_BYTES);
                byte[] part = new byte[8 << 10];
                while (!server.isClosed()) {
                    socket.getOutputStream().write(part);
                }
            } else if (mode == ECHO) {
                socket.getOutputStream().write(ECHO);
                input.transferTo(socket.getOutputStream());
            } else {
                socket.getOutputStream().write(count(input));
            }
        } catch (IOException ignored) {
            // The server was closed, or the client reports the failure.
        }
    }

    /** Reads to the end, and returns the number of bytes in eight bytes. */
    static byte[] count(InputStream input) throws IOException {
        byte[] buffer = new byte[PART_BYTES];
        long total = 0;
        for (int length = input.read(buffer); length >= 0; length = input.read(buffer)) {
            total += length;
        }
        return ByteBuffer.allocate(Long.BYTES).putLong(total).array();
    }

    private static Socket connect(int port, int mode) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) MessagePath.LIMIT.toMillis());
        socket.getOutputStream().write(mode);
        return socket;
    }

    /** Returns a connection that echoes, once the server has answered on it. */
    static Socket openEcho(int port) throws IOException {
        Socket socket = connect(port, ECHO);
        socket.getInputStream().skipNBytes(1);
        return socket;
    }

    /** Returns a connection on which the server sends without end. */
    static Socket openFlood(int port) throws IOException {
        return connect(port, FLOOD);
    }

    static Socket echo(Socket socket, byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        socket.getInputStream().skipNBytes(bytes.length);
        return socket;
    }

    /** Sends through a port for a time, and returns the MiB that arrived in a second. */
    static double upload(int port, Duration time) throws IOException {
        try (Socket socket = connect(port, COUNT)) {
            return upload(socket.getOutputStream(), socket::shutdownOutput, socket.getInputStream(), time);
        }
    }

    static double upload(OutputStream body, Closeable finish, InputStream answer, Duration time) throws IOException {
        byte[] part = MessagePath.randomBytes(PART_BYTES);
        long begin = System.nanoTime();
        long sent = 0;
        for (; System.nanoTime() - begin < time.toNanos(); sent += part.length) {
            body.write(part);
        }
        finish.close();
        if (ByteBuffer.wrap(answer.readAllBytes()).getLong() != sent) {
            throw new IOException("the server has not counted " + sent + " bytes");
        }
        return sent * 1e9 / (1 << 20) / (System.nanoTime() - begin);
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdown();
    }
}
