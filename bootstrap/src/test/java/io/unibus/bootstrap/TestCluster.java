package io.unibus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.unibus.embeddednats.ClusterConfig;
import io.unibus.embeddednats.HostPort;
import io.unibus.embeddednats.InstalledBinary;
import io.unibus.embeddednats.NatsAccount;
import io.unibus.embeddednats.NatsBinary;
import io.unibus.embeddednats.NatsServer;
import io.unibus.embeddednats.NatsUser;
import io.unibus.embeddednats.ProbeLogin;
import io.unibus.embeddednats.Secret;
import io.unibus.embeddednats.ServerConfig;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * Runs real servers of one cluster, or one server without a cluster, each with its own store. Servers can be stopped
 * and restarted.
 */
final class TestCluster implements AutoCloseable {
    private static final Secret PASSWORD = Secret.of("secret");

    /**
     * A loopback address that only this process uses, so that no other process takes a port between its choice and its
     * use.
     */
    private static final String HOST = loopbackOf(ProcessHandle.current().pid());

    private final Path root;
    private final InstalledBinary binary;
    private final List<HostPort> addresses = new ArrayList<>();
    private final List<@Nullable NatsServer> servers = Collections.synchronizedList(new ArrayList<>());
    private final List<Connection> connections = new CopyOnWriteArrayList<>();

    /** Creates the cluster without starting a server. */
    TestCluster(int size) throws IOException {
        root = Files.createTempDirectory("unibus-bootstrap-").toRealPath();
        binary = NatsBinary.bundled().installInto(root.resolve("bin"));
        List<ServerSocket> held = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(HOST));
            held.add(socket);
            addresses.add(new HostPort(HOST, socket.getLocalPort()));
            servers.add(null);
        }
        for (ServerSocket socket : held) {
            socket.close();
        }
    }

    private static String loopbackOf(long pid) {
        return "127." + (pid >> 14 & 0xff) + "." + (pid >> 7 & 0x7f) + "." + (1 + (pid & 0x7f));
    }

    static TestCluster started(int size) throws IOException {
        TestCluster cluster = new TestCluster(size);
        for (int i = 0; i < size; i++) {
            cluster.start(i);
        }
        return cluster;
    }

    static String name(int index) {
        return "n" + (index + 1);
    }

    /** Returns the route address of a server. */
    HostPort address(int index) {
        return addresses.get(index);
    }

    List<PeerAddress> peers() {
        return addresses.stream()
                .map(address -> new PeerAddress(address.host(), address.port()))
                .toList();
    }

    void start(int index) {
        NatsServer server = NatsServer.builder(binary, config(index), root.resolve(name(index)))
                .probeLogin(ProbeLogin.password("control", PASSWORD))
                .build();
        server.start(HangLimit.DURATION);
        servers.set(index, server);
    }

    void stop(int index) {
        @Nullable NatsServer server = servers.get(index);
        if (server != null) {
            server.stop();
            servers.set(index, null);
        }
    }

    String serverId(int index) {
        return server(index).serverId().orElseThrow();
    }

    long pid(int index) {
        return server(index).pid().orElseThrow();
    }

    private NatsServer server(int index) {
        @Nullable NatsServer server = servers.get(index);
        if (server == null) {
            throw new IllegalStateException(name(index) + " is not running");
        }
        return server;
    }

    private ServerConfig config(int index) {
        ServerConfig.Builder config = ServerConfig.builder(name(index))
                .jetStream(root.resolve(name(index)).resolve("jetstream"))
                .account(new NatsAccount("SYS", false, List.of(NatsUser.password("sys", PASSWORD))))
                .account(new NatsAccount("CONTROL", true, List.of(NatsUser.password("control", PASSWORD))))
                .systemAccount("SYS");
        if (addresses.size() > 1) {
            config.cluster(
                    new ClusterConfig("test", addresses.get(index), others(index), Optional.of((NatsUser.Password)
                            NatsUser.password("route", PASSWORD))));
        }
        return config.build();
    }

    /**
     * Returns the addresses of the other servers. If a server's own address were among its routes, a new cluster would
     * elect a leader only once all servers are running.
     */
    private List<HostPort> others(int index) {
        return addresses.stream()
                .filter(address -> !address.equals(addresses.get(index)))
                .toList();
    }

    /** Returns a connection to a server with the account of the buckets. It is closed with the cluster. */
    ConnectionSource control(int index) throws IOException, InterruptedException {
        return link(index, "control");
    }

    ConnectionSource system(int index) throws IOException, InterruptedException {
        return link(index, "sys");
    }

    private ConnectionSource link(int index, String user) {
        Options options = Options.builder()
                .server("nats://" + server(index).clientAddress())
                .userInfo(user, PASSWORD.reveal())
                .connectionTimeout(Duration.ofSeconds(2))
                .maxReconnects(-1)
                .reconnectWait(Duration.ofMillis(20))
                .reconnectBufferSize(0)
                .errorListener(new ErrorListener() {})
                .build();
        // The attempts are short, since jnats also uses their time-out for each request to JetStream.
        Connection connection = Awaitility.await("a connection")
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .atMost(HangLimit.DURATION)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> Nats.connect(options), made -> true);
        connections.add(connection);
        return () -> connection;
    }

    void signal(int index, String name) throws IOException, InterruptedException {
        String waiting = name.equals("STOP") ? awaitStop(pid(index)) : "";
        Process kill = new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " " + pid(index) + waiting).start();
        assertThat(kill.waitFor()).isZero();
    }

    static void await(String what, Duration limit, BooleanSupplier condition) throws InterruptedException {
        Awaitility.await(what)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .atMost(limit)
                .until(condition::getAsBoolean, Boolean::booleanValue);
    }

    @Override
    public void close() throws IOException {
        try {
            for (Connection connection : connections) {
                connection.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        for (int i = 0; i < servers.size(); i++) {
            stop(i);
        }
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /**
     * Returns a command that waits until every thread of a process has stopped: the signal lets them run on for a
     * moment.
     */
    private static String awaitStop(long pid) {
        return " && while grep -L '^State:.T' /proc/" + pid
                + "/task/*/status 2>/dev/null | grep -q .; do sleep 0.01; done";
    }
}
