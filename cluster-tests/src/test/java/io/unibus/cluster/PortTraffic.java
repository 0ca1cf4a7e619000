package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.UnibusClient;
import io.unibus.gateway.loopback.LoopbackAddress;
import io.unibus.gateway.port.PortService;
import io.unibus.gateway.port.RemotePort;
import io.unibus.gateway.port.TcpExposure;
import io.unibus.gateway.port.TcpListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * TCP connections of each peer through a port of the next one to an {@link EchoServer}. Each peer always has one open, so every fault
 * meets some. A connection may be reset. Its bytes are never wrong, and it ends in order only if it is whole.
 */
final class PortTraffic implements PeerTraffic {
    /** Takes more than one part of a call, and fits into the buffers of the sockets. */
    private static final int HALF_BYTES = 20 << 10;

    private static final int SMALL_HALF_BYTES = 200;
    private static final Duration PAUSE = Duration.ofMillis(800);

    private final EchoServer server;
    private final TcpExposure exposure;
    private final List<TcpListener> listeners = new ArrayList<>();
    /** The connection of each peer that has carried the first half of its bytes. */
    private final Map<Integer, Socket> open = new ConcurrentHashMap<>();

    private final AtomicInteger whole = new AtomicInteger();
    private final AtomicInteger reset = new AtomicInteger();
    private volatile int halfBytes = HALF_BYTES;

    private PortTraffic(EchoServer server) {
        this.server = server;
        this.exposure = new TcpExposure(server.target(), PortTraffic::logTrouble);
    }

    /** @param state the state directory of the listeners */
    static PortTraffic in(List<BusRoom> rooms, Path state) throws IOException {
        PortTraffic traffic = new PortTraffic(EchoServer.open());
        for (int peer = 0; peer < rooms.size(); peer++) {
            rooms.get(peer).serve(new PortService("echo-" + peer, PortService.Form.TCP).service(), traffic.exposure);
        }
        for (int peer = 0; peer < rooms.size(); peer++) {
            RemotePort port = find(rooms.get(peer), "echo-" + (peer + 1) % rooms.size(), state);
            traffic.listeners.add(TcpListener.start(
                    LoopbackAddress.parse("127.0.0.1:0"), port, /* admitsAnyOrigin= */ false, PortTraffic::logTrouble));
        }
        return traffic;
    }

    private static RemotePort find(BusRoom room, String name, Path state) {
        return Retries.value("the offer of a port", () -> {
            try {
                return RemotePort.find(room, name, List.of(), state, PortTraffic::logTrouble);
            } catch (CallException e) {
                throw new SetbackException(name, e);
            }
        });
    }

    private static void logTrouble(String line) {
        if (!line.contains(" connected")) {
            Timeline.print("port: " + line);
        }
    }

    /** Opens the next connection of a peer, and then finishes its previous one. */
    @Override
    public void attempt(int peer, String text) throws IOException {
        Random bytes = new Random(text.hashCode());
        try {
            Socket previous = open.put(peer, begin(peer, bytes));
            if (previous != null) {
                finish(previous, bytes);
            }
        } catch (SocketException e) {
            reset.incrementAndGet();
            throw new SetbackException("connection " + text, e);
        }
    }

    private Socket begin(int peer, Random bytes) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setSoTimeout((int) PeerWorkload.LIMIT.toMillis());
            socket.connect(listeners.get(peer).address().socketAddress());
            byte[] half = half(bytes);
            socket.getOutputStream().write(half);
            requireEcho(half, socket.getInputStream().readNBytes(half.length));
            return socket;
        } catch (IOException | AssertionError e) {
            socket.close();
            throw e;
        }
    }

    private void finish(Socket socket, Random bytes) throws IOException {
        try (socket) {
            byte[] half = half(bytes);
            half[half.length - 1] = EchoServer.END;
            socket.getOutputStream().write(half);
            socket.shutdownOutput();
            requireEcho(half, socket.getInputStream().readAllBytes());
            whole.incrementAndGet();
        }
    }

    private byte[] half(Random bytes) {
        byte[] half = new byte[halfBytes / 2];
        bytes.nextBytes(half);
        return HexFormat.of().formatHex(half).getBytes(StandardCharsets.US_ASCII);
    }

    private static void requireEcho(byte[] sent, byte[] received) {
        assertThat(Arrays.mismatch(sent, received))
                .as(
                        "the first wrong or missing byte, where %d of %d came back without a reset",
                        received.length, sent.length)
                .isEqualTo(-1);
    }

    @Override
    public Duration pause() {
        return PAUSE;
    }

    @Override
    public void setSmall(boolean isSmall) {
        halfBytes = isSmall ? SMALL_HALF_BYTES : HALF_BYTES;
    }

    /** Breaks the open connections first, since most faults break none. */
    @Override
    public String judge(UnibusClient latecomer) {
        exposure.close();
        for (Socket socket : open.values()) {
            assertThatThrownBy(() -> socket.getInputStream().read(), "a read from a broken connection")
                    .isInstanceOf(SocketException.class);
        }
        assertThat(server.truncated())
                .as("broken connections that looked whole to the server")
                .isZero();
        assertThat(whole).as("the whole connections").hasPositiveValue();
        return whole + " whole connections and " + reset + " resets";
    }

    @Override
    public void close() {
        try (server;
                exposure) {
            for (TcpListener listener : listeners) {
                listener.close();
            }
            for (Socket socket : open.values()) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
