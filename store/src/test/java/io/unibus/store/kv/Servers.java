package io.unibus.store.kv;

import static io.nats.client.support.JsonValueUtils.readLong;
import static io.nats.client.support.JsonValueUtils.readString;
import static io.nats.client.support.JsonValueUtils.readValue;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.KeyValueManagement;
import io.nats.client.KeyValueOptions;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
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
import io.unibus.embeddednats.ServerState;
import io.unibus.store.records.Bucket;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * The real servers of one test, alone or as a cluster on loopback, each supervised as in a node. The caller who started
 * them closes them, which also closes the connections that were made through them.
 */
public final class Servers implements AutoCloseable {
    /** For tests that are not about time-outs. A lost request is repeated after a fraction of it. */
    public static final Duration OP_TIMEOUT = HangLimit.DURATION.dividedBy(4);

    private static final Duration ATTEMPT = Duration.ofMillis(150);
    private static final Duration MANAGEMENT_LIMIT = Duration.ofSeconds(5);
    private static final Secret PASSWORD = Secret.of("control-password");
    private static final Secret SYSTEM_PASSWORD = Secret.of("system-password");

    /** A loopback address that only this process uses, so that nobody takes a port between its choice and its use. */
    private static final String HOST = loopbackOf(ProcessHandle.current().pid());

    private final Path directory;
    private final InstalledBinary binary;
    private final List<HostPort> clients;
    private final List<HostPort> routes;
    private final @Nullable NatsServer[] servers;
    private final Queue<Connection> connections = new ConcurrentLinkedQueue<>();

    private Servers(Path directory, int count) {
        List<HostPort> ports = freePorts(2 * count);
        this.directory = directory;
        this.binary = NatsBinary.bundled().installInto(directory.resolve("bin"));
        this.clients = ports.subList(0, count);
        this.routes = ports.subList(count, 2 * count);
        this.servers = new @Nullable NatsServer[count];
    }

    /** Starts one server, and waits until it is ready. */
    public static Servers single(Path directory) {
        return cluster(directory, 1);
    }

    /**
     * Starts a cluster, and waits until its servers are ready. They may not have elected a leader yet; {@link
     * #createBuckets} waits for that.
     */
    public static Servers cluster(Path directory, int count) {
        Servers servers = new Servers(directory, count);
        try {
            servers.all(servers::start);
            return servers;
        } catch (RuntimeException e) {
            servers.close();
            throw e;
        }
    }

    public int count() {
        return servers.length;
    }

    public NatsServer server(int index) {
        NatsServer server = servers[index];
        if (server == null) {
            throw new IllegalStateException("server " + index + " was not started");
        }
        return server;
    }

    /** Starts a server, for the first time or after {@link #stop}, on the same ports; returns when it is ready. */
    public void start(int index) {
        ServerConfig.Builder config = ServerConfig.builder("n" + index)
                .clients(clients.get(index))
                .jetStream(home(index).resolve("jetstream"))
                .account(new NatsAccount("CONTROL", true, List.of(NatsUser.password("control", PASSWORD))))
                .account(new NatsAccount("SYS", false, List.of(NatsUser.password("system", SYSTEM_PASSWORD))))
                .systemAccount("SYS");
        if (servers.length > 1) {
            config.cluster(new ClusterConfig("test", routes.get(index), routes, Optional.empty()));
        }
        NatsServer server = NatsServer.builder(binary, config.build(), home(index))
                .probeLogin(ProbeLogin.password("control", PASSWORD))
                .build();
        servers[index] = server;
        server.start(HangLimit.DURATION);
    }

    /** Stops a server as planned: it hands its leaderships over. */
    public void stop(int index) {
        server(index).stop();
    }

    /** Kills the server's process and returns at once. Its supervisor starts another one. */
    public void kill(int index) {
        signal("KILL", index);
    }

    /** Kills the server's process, and waits until another one is ready. */
    public void killAndAwaitRestart(int index) {
        int before = server(index).restarts();
        kill(index);
        await(
                "restart of server " + index,
                () -> server(index).restarts() > before && server(index).state() == ServerState.READY);
    }

    /** Suspends the server's process until {@link #resume}; its sockets stay open. */
    public void pause(int index) {
        signal("STOP", index);
    }

    public void resume(int index) {
        signal("CONT", index);
    }

    /** Connects to this server and no other. */
    public Connection connect(int index) {
        return connect(options(index).build());
    }

    /** Connects to any of the servers. */
    public Connection connectToAny() {
        return connect(options(clients).build());
    }

    /**
     * Returns the options for a connection to one server: it reconnects quickly and for ever, and buffers nothing while
     * disconnected.
     */
    public Options.Builder options(int index) {
        return options(clients.subList(index, index + 1));
    }

    private static Options.Builder options(List<HostPort> addresses) {
        return new Options.Builder()
                .servers(addresses.stream().map(address -> "nats://" + address).toArray(String[]::new))
                .userInfo("control", PASSWORD.reveal())
                .maxReconnects(-1)
                .reconnectWait(Duration.ofMillis(20))
                .reconnectJitter(Duration.ofMillis(10))
                .reconnectBufferSize(0)
                .connectionTimeout(Duration.ofSeconds(2))
                .pingInterval(Duration.ofSeconds(1))
                .maxPingsOut(2)
                .ignoreDiscoveredServers()
                .errorListener(new ErrorListener() {});
    }

    /** Connects in short attempts, since jnats also uses their time-out for each request to JetStream. */
    public Connection connect(Options options) {
        Connection connection = Awaitility.await("a connection")
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .atMost(HangLimit.DURATION)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> Nats.connect(options), made -> true);
        connections.add(connection);
        return connection;
    }

    /** Creates the five buckets, and waits for the leaders that this needs. */
    public void createBuckets(int replicas) {
        Connection connection = connect(0);
        for (Bucket bucket : Bucket.values()) {
            createBucket(connection, bucket, replicas);
        }
    }

    /** Creates one bucket, unless it exists with the right configuration. */
    public static void createBucket(Connection connection, Bucket bucket, int replicas) {
        await("creation of " + bucket, () -> isCreated(connection, bucket, replicas));
    }

    private static boolean isCreated(Connection connection, Bucket bucket, int replicas) {
        try {
            connection.jetStreamManagement().addStream(bucket.configuration(replicas));
            return true;
        } catch (IOException | JetStreamApiException e) {
            return false;
        }
    }

    /**
     * Removes all entries from every replica of the five buckets; their revisions continue. The leader confirms a purge before the
     * other replicas have applied it, and a store that read one of those would keep the old entries.
     */
    @SuppressWarnings("try") // an interrupted close is handled below
    public void emptyBuckets() throws IOException, JetStreamApiException {
        Options asSystem =
                options(0).userInfo("system", SYSTEM_PASSWORD.reveal()).build();
        try (Connection control = connect(0);
                Connection system = connect(asSystem)) {
            JetStreamManagement streams = control.jetStreamManagement(within(MANAGEMENT_LIMIT));
            Map<String, Long> firstRevisions = new HashMap<>();
            for (Bucket bucket : Bucket.values()) {
                streams.purgeStream(bucket.stream());
                firstRevisions.put(
                        bucket.stream(),
                        streams.getStreamInfo(bucket.stream()).getStreamState().getFirstSequence());
            }
            await(
                    "the purge on every server",
                    () -> IntStream.range(0, count()).allMatch(index -> hasPurged(system, index, firstRevisions)));
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Returns whether the replicas of one server have nothing before these revisions of their streams. */
    private static boolean hasPurged(Connection system, int index, Map<String, Long> firstRevisions) {
        String request = "{\"server_name\":\"n" + index + "\",\"account\":\"CONTROL\",\"streams\":true}";
        try {
            Message answer = system.request(
                    "$SYS.REQ.SERVER.PING.JSZ", request.getBytes(StandardCharsets.UTF_8), MANAGEMENT_LIMIT);
            if (answer == null) {
                return false;
            }
            JsonValue data = readValue(JsonParser.parseUnchecked(answer.getData()), "data");
            List<JsonValue> replicas =
                    readValue(readValue(data, "account_details").array.get(0), "stream_detail").array;
            return replicas.stream()
                    .allMatch(replica -> readLong(readValue(replica, "state"), "first_seq", 0)
                            >= firstRevisions.getOrDefault(readString(replica, "name"), 0L));
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Returns a client for the management of buckets; each call makes one attempt, of at most five seconds. */
    public static KeyValueManagement management(Connection connection) throws IOException {
        return connection.keyValueManagement(KeyValueOptions.builder()
                .jetStreamOptions(within(MANAGEMENT_LIMIT))
                .build());
    }

    /** Returns the index of the server that leads a bucket's stream; waits until there is one. */
    public int leaderOf(Connection connection, Bucket bucket) {
        AtomicInteger leader = new AtomicInteger(-1);
        await("leader of " + bucket, () -> {
            findLeader(connection, bucket).ifPresent(leader::set);
            return leader.get() >= 0;
        });
        return leader.get();
    }

    private static OptionalInt findLeader(Connection connection, Bucket bucket) {
        try {
            String name = connection
                    .jetStreamManagement(within(ATTEMPT))
                    .getStreamInfo(bucket.stream())
                    .getClusterInfo()
                    .getLeader();
            return name == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(name.substring(1)));
        } catch (IOException | JetStreamApiException e) {
            return OptionalInt.empty();
        }
    }

    private static JetStreamOptions within(Duration limit) {
        return JetStreamOptions.builder().requestTimeout(limit).build();
    }

    /** Waits for a condition, and fails at the {@link HangLimit}. */
    public static void await(String what, BooleanSupplier condition) {
        await(what, HangLimit.DURATION, condition);
    }

    /** Waits for a condition, and fails after the limit. */
    public static void await(String what, Duration limit, BooleanSupplier condition) {
        Awaitility.await(what)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .atMost(limit)
                .until(condition::getAsBoolean, Boolean::booleanValue);
    }

    @Override
    public void close() {
        connections.forEach(Servers::close);
        all(index -> {
            NatsServer server = servers[index];
            if (server != null) {
                server.pid().ifPresent(pid -> signal("CONT", pid));
                server.close();
            }
        });
    }

    private static void close(Connection connection) {
        try {
            connection.close();
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private void all(IntConsumer action) {
        CompletableFuture.allOf(IntStream.range(0, servers.length)
                        .mapToObj(index -> CompletableFuture.runAsync(
                                () -> action.accept(index), task -> new Thread(task, "test-server-" + index).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    private Path home(int index) {
        return directory.resolve("n" + index);
    }

    private void signal(String name, int index) {
        signal(name, server(index).pid().orElseThrow());
    }

    private static void signal(String name, long pid) {
        try {
            String waiting = name.equals("STOP") ? awaitStop(pid) : "";
            new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " " + pid + waiting)
                    .start()
                    .waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static IllegalStateException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IllegalStateException(cause);
    }

    private static String loopbackOf(long pid) {
        return "127." + (pid >> 14 & 0xff) + "." + (pid >> 7 & 0x7f) + "." + (1 + (pid & 0x7f));
    }

    /**
     * Returns ports that were free at the same time: the servers of a cluster must know each other's ports in advance.
     */
    private static List<HostPort> freePorts(int count) {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getByName(HOST)));
            }
            List<HostPort> ports = sockets.stream()
                    .map(socket -> new HostPort(HOST, socket.getLocalPort()))
                    .toList();
            for (ServerSocket socket : sockets) {
                socket.close();
            }
            return ports;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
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
