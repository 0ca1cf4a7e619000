package io.unibus.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * A network whose nodes share 127.0.0.1, in a block of free ports. It listens on the first port of the block until it is closed, which
 * keeps other tests out. The block lies outside the kernel's ephemeral ports, unless those leave no room.
 */
public final class OneAddressNetwork extends DirectNetwork implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final Path EPHEMERAL_RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
    private static final String DYNAMIC_PORTS = "49152 65535"; // RFC 6335, which macOS follows
    private static final List<Integer> USUAL_PORTS = List.of(HTTP_PORT, ADMIN_PORT, NATS_PORT, CLUSTER_PORT);
    private static final int MOST_NODES = 5;
    private static final int BLOCK = 1 + MOST_NODES * USUAL_PORTS.size();
    private static final int FIRST_PORT = 12_000;
    private static final int LAST_PORT = 65_535;

    private final ServerSocket reservation;

    private OneAddressNetwork(ServerSocket reservation) {
        this.reservation = reservation;
    }

    public static OneAddressNetwork reserve() {
        for (int first : blocks()) {
            try {
                ServerSocket reservation = new ServerSocket(first, 1, InetAddress.getLoopbackAddress());
                if (IntStream.range(first + 1, first + BLOCK).allMatch(port -> isFree(HOST, port))) {
                    return new OneAddressNetwork(reservation);
                }
                reservation.close();
            } catch (IOException taken) {
                // another test has this block
            }
        }
        throw new AssertionError(HOST + " has no " + BLOCK + " free ports in a row");
    }

    /** Returns the first port of each block. Blocks with ephemeral ports come last. */
    private static List<Integer> blocks() {
        try {
            String line = Files.exists(EPHEMERAL_RANGE)
                    ? Files.readAllLines(EPHEMERAL_RANGE).get(0)
                    : DYNAMIC_PORTS;
            String[] range = line.split("\\s+", -1);
            int lowest = Integer.parseInt(range[0]);
            int highest = Integer.parseInt(range[1]);
            return IntStream.iterate(FIRST_PORT, first -> first + BLOCK <= LAST_PORT, first -> first + BLOCK)
                    .boxed()
                    .sorted(Comparator.comparing(first -> first + BLOCK > lowest && first <= highest))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String host(int node) {
        return HOST;
    }

    @Override
    public int port(int node, int usual) {
        int before = Objects.checkIndex(node - 1, MOST_NODES) * USUAL_PORTS.size();
        return reservation.getLocalPort() + 1 + before + USUAL_PORTS.indexOf(usual);
    }

    @Override
    public void close() throws IOException {
        reservation.close();
    }
}
