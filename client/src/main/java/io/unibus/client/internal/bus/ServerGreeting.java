package io.unibus.client.internal.bus;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.api.ServerInfo;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;

/** Reads the line with which a nats-server begins, and after which it waits. */
final class ServerGreeting {
    private static final int MAX_GREETING_BYTES = 32_768;

    private ServerGreeting() {}

    /** Returns the greeting on a new connection, without a login. An interrupt ends the wait. */
    static ServerInfo fetch(SocketAddress address, Duration limit) throws IOException {
        long begin = System.nanoTime();
        try (Socket socket = SocketChannel.open().socket()) {
            socket.connect(address, (int) limit.toMillis());
            socket.setSoTimeout((int)
                    Math.max(1, limit.minusNanos(System.nanoTime() - begin).toMillis() + 1));
            ServerInfo server = parse(read(socket.getInputStream()));
            if (server.isTLSRequired()) { // it takes plain text for a health check, but logs a mere end as an error
                socket.getOutputStream().write("PING\r\n".getBytes(UTF_8));
            }
            return server;
        }
    }

    static byte[] read(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        byte[] part = new byte[1_024];
        int count;
        do {
            count = in.read(part);
            if (count < 0) {
                throw new EOFException("it closed the connection without a greeting");
            }
            line.write(part, 0, count);
        } while (part[count - 1] != '\n' && line.size() < MAX_GREETING_BYTES);
        return line.toByteArray();
    }

    static ServerInfo parse(byte[] greeting) throws IOException {
        String line = new String(greeting, UTF_8);
        if (!line.startsWith("INFO {")) {
            throw new IOException("what answers there is no nats-server");
        }
        try {
            return new ServerInfo(line.strip());
        } catch (IllegalArgumentException e) {
            throw new IOException("its greeting is malformed", e);
        }
    }
}
