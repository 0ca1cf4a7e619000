package io.unibus.testsupport;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Provides ports of 127.0.0.1 that stay free until a test uses them. They lie below the ephemeral ports, which the kernel gives to any
 * listener or connection. This JVM listens on the port before each until it ends, which keeps other test JVMs away. Thread-safe.
 */
public final class ReservedPorts {
    private static final int FIRST_PORT = 24_000;
    private static final int LAST_PORT = 32_000;
    private static final List<ServerSocket> reservations = new ArrayList<>();

    private ReservedPorts() {}

    /** Returns a port on which nothing listens, for a server that starts later or for a connection that must be refused. */
    public static synchronized int next() throws IOException {
        for (int port = FIRST_PORT; port < LAST_PORT; port += 2) {
            try {
                reservations.add(listen(port));
                listen(port + 1).close();
                return port + 1;
            } catch (BindException taken) {
                // another test or program has this pair
            }
        }
        throw new IOException("127.0.0.1 has no free pair of ports from " + FIRST_PORT + " to " + LAST_PORT);
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
