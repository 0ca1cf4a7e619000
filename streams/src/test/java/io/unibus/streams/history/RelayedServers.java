package io.unibus.streams.history;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValueUtils;
import io.unibus.embeddednats.NatsBinary;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A cluster of bare servers on loopback, whose routes pass relays that can fall silent. Closed by the test that started it. */
final class RelayedServers {
    private final Path directory;
    private final Path binary;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<AutoCloseable> opened = new ConcurrentLinkedQueue<>();
    private final Map<Integer, Process> processes = new ConcurrentHashMap<>();
    private volatile Set<Integer> cutOff = Set.of();

    private interface Transfer {
        void run() throws IOException;
    }

    RelayedServers(Path directory) {
        this.directory = directory;
        this.binary = NatsBinary.bundled().installInto(directory.resolve("bin")).executable();
    }

    void startAll(int count) throws IOException {
        int deadEnd = listen().getLocalPort(); // advertised, so that no server finds a way around the relays
        for (int from = 0; from < count; from++) {
            List<String> routes = new ArrayList<>();
            for (int to = 0; to < count; to++) {
                if (to != from) {
                    routes.add("'nats-route://127.0.0.1:" + relay(from, to) + "'");
                }
            }
            Files.writeString(Files.createDirectories(home(from)).resolve("config"), """
                    server_name: n%1$d
                    listen: "127.0.0.1:-1"
                    ports_file_dir: "%2$s"
                    jetstream { store_dir: "%2$s" }
                    cluster { name: test, listen: "127.0.0.1:-1", advertise: "127.0.0.1:%3$d", routes: [%4$s]
                      pool_size: -1, no_advertise: true, ping_interval: "1s" }
                    """.formatted(
                            from, home(from), deadEnd, String.join(",", routes)));
            start(from);
        }
    }

    Path home(int server) {
        return directory.resolve("n" + server);
    }

    void start(int server) throws IOException {
        processes.put(
                server,
                new ProcessBuilder(
                                binary.toString(),
                                "-c",
                                home(server).resolve("config").toString())
                        .redirectError(home(server).resolve("log").toFile())
                        .start());
        Polling.everyMillis(20)
                .await("the ports of a server", () -> address(server, "nats").isPresent());
    }

    void stop(int server) {
        Process process = Objects.requireNonNull(processes.get(server));
        process.destroy();
        Polling.everyMillis(20).await("the end of a server", () -> !process.isAlive());
    }

    /** Drops all bytes between these servers and the others. */
    void cutOff(Set<Integer> servers) {
        cutOff = servers;
    }

    Connection connect(int server) throws IOException, InterruptedException {
        Connection connection = Nats.connect(Options.builder()
                .server(address(server, "nats").orElseThrow().toString())
                .connectionTimeout(HangLimit.DURATION)
                .noReconnect()
                .errorListener(new ErrorListener() {})
                .build());
        opened.add(connection);
        return connection;
    }

    private Optional<URI> address(int server, String kind) {
        Process process = processes.get(server);
        if (process == null) {
            return Optional.empty();
        }
        try {
            String ports =
                    Files.readString(home(server).resolve(binary.getFileName() + "_" + process.pid() + ".ports"));
            return JsonValueUtils.readStringList(JsonParser.parse(ports), kind).stream()
                    .findFirst()
                    .map(URI::create);
        } catch (IOException notWrittenYet) {
            return Optional.empty();
        }
    }

    private ServerSocket listen() throws IOException {
        ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        opened.add(listener);
        return listener;
    }

    private int relay(int from, int to) throws IOException {
        ServerSocket listener = listen();
        inBackground(() -> {
            while (!listener.isClosed()) {
                Socket near = listener.accept();
                inBackground(() -> carry(near, from, to));
            }
        });
        return listener.getLocalPort();
    }

    private void carry(Socket near, int from, int to) throws IOException {
        try (near;
                Socket far = new Socket(
                        near.getLocalAddress(),
                        address(to, "cluster").orElseThrow(IOException::new).getPort())) {
            inBackground(() -> copy(far, near, from, to));
            copy(near, far, from, to);
        }
    }

    private void copy(Socket source, Socket target, int from, int to) throws IOException {
        try (target) {
            target.setTcpNoDelay(true);
            byte[] bytes = new byte[8192];
            for (int count; (count = source.getInputStream().read(bytes)) >= 0; ) {
                if (cutOff.contains(from) == cutOff.contains(to)) {
                    target.getOutputStream().write(bytes, 0, count);
                }
            }
        }
    }

    private void inBackground(Transfer transfer) {
        threads.execute(() -> {
            try {
                transfer.run();
            } catch (IOException closed) {
                // The server connects again, unless the test is over.
            }
        });
    }

    void close() throws Exception {
        processes.values().forEach(Process::destroyForcibly);
        processes.keySet().forEach(this::stop);
        for (AutoCloseable each : opened) {
            each.close();
        }
        threads.shutdownNow();
    }
}
