package io.unibus.cluster;

import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * A network in which every node has a network namespace of its own. A bridge in a further namespace joins them; nothing
 * of it is seen outside. A cut makes packets vanish without a trace, as a dead switch does: the sender gets a wrong
 * hardware address for the receiver. The test reaches the HTTP and the nats-server of each node through a
 * {@link Relay}, which no cut touches. Skips the test where namespaces cannot be made.
 */
public final class NamespaceNetwork implements ClusterNetwork, AutoCloseable {
    private static final String PREFIX = "unibus-";
    private static final String NETWORK = "10.77.0.";
    private static final String NOBODY = "02:00:00:00:00:ff";
    private static final String CONGESTED = "rate 1mbit burst 4kb latency 200ms";
    private static final Path NAMESPACES = Path.of("/run/netns");
    private static final AtomicInteger COUNT = new AtomicInteger();

    private final String name = PREFIX + ProcessHandle.current().pid() + "-" + COUNT.incrementAndGet() + "-";
    private final int size;
    private final LoopbackNetwork outside;
    private final Path directory;
    private final List<Process> processes = new ArrayList<>();
    private final List<Relay> relays = new ArrayList<>();
    private final Set<Integer> congested = new TreeSet<>();
    private final Set<Integer> rejecting = new TreeSet<>();
    private boolean hasDelayPort;

    private NamespaceNetwork(int size, LoopbackNetwork outside, Path directory) {
        this.size = size;
        this.outside = outside;
        this.directory = directory;
    }

    /** @param outside the addresses at which the test reaches the nodes */
    public static NamespaceNetwork of(int size, LoopbackNetwork outside) {
        removeLeftovers();
        try {
            // Short: a socket's path has at most 107 bytes.
            NamespaceNetwork network = new NamespaceNetwork(size, outside, Files.createTempDirectory("unibus-relays"));
            network.makeOrSkip();
            return network;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Removes the namespaces of test runs that were killed. */
    private static void removeLeftovers() {
        if (!Files.isDirectory(NAMESPACES)) {
            return;
        }
        try (Stream<Path> all = Files.list(NAMESPACES)) {
            all.map(path -> path.getFileName().toString())
                    .filter(namespace -> namespace.matches(PREFIX + "\\d+-\\d+-.*"))
                    .filter(namespace -> ProcessHandle.of(
                                    Long.parseLong(namespace.split("-", -1)[1]))
                            .isEmpty())
                    .forEach(namespace -> Command.problemOf(List.of("ip", "netns", "del", namespace)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void makeOrSkip() {
        String problem = Command.problemOf(List.of("ip", "netns", "add", name + "bridge"));
        if (problem.isEmpty()) {
            try {
                make();
                return;
            } catch (AssertionError e) {
                problem = e.getMessage();
            }
        }
        close();
        Assumptions.abort("this user cannot make network namespaces: " + problem);
    }

    private void make() {
        inBridge("link", "add", "bridge", "type", "bridge");
        inBridge("link", "set", "bridge", "up");
        for (int node = 1; node <= size; node++) {
            ip("netns", "add", name + node);
            String port = "port" + node;
            ip("link add name eth0 netns %s address %s type veth peer name %s netns %sbridge"
                    .formatted(name + node, station(node), port, name)
                    .split(" ", -1));
            inBridge("link", "set", port, "master", "bridge");
            inBridge("link", "set", port, "up");
            in(node, "addr", "add", NETWORK + node + "/24", "dev", "eth0");
            in(node, "link", "set", "lo", "up");
            in(node, "link", "set", "eth0", "up");
        }
        heal();
        for (int node = 1; node <= size; node++) {
            openDoors(node);
        }
    }

    /** Starts the relays to both HTTP listeners and the nats-server of a node. */
    private void openDoors(int node) {
        Map<Path, Integer> doors = Map.of(
                directory.resolve(node + "h"), HTTP_PORT,
                directory.resolve(node + "a"), ADMIN_PORT,
                directory.resolve(node + "n"), NATS_PORT);
        List<String> command = new ArrayList<>(on(node));
        command.addAll(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(List.of("-Xmx128m", "-Xss256k", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Relay.class.getName()));
        doors.forEach((socket, port) -> command.addAll(List.of(socket.toString(), host(node), port.toString())));
        start(command);
        doors.forEach((socket, port) -> {
            Await.until("the relay into " + name + node, HangLimit.DURATION, () -> Files.exists(socket));
            relays.add(
                    Relay.start(new InetSocketAddress(outside.host(node), port), UnixDomainSocketAddress.of(socket)));
        });
    }

    private void start(List<String> command) {
        try {
            processes.add(new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start());
        } catch (IOException e) {
            throw new AssertionError(e.toString(), e);
        }
    }

    /** Returns the hardware address at which {@code delay.py} takes the packets for a node. */
    private static String delayedStation(int node) {
        return "02:00:00:00:01:%02x".formatted(node);
    }

    private static String station(int node) {
        return "02:00:00:00:00:%02x".formatted(node);
    }

    @Override
    public List<String> on(int node) {
        return List.of("ip", "netns", "exec", name + node);
    }

    @Override
    public String clusterAddress(int node) {
        return NETWORK + node + ":" + CLUSTER_PORT;
    }

    /** Returns the address that the node's relays have outside, so that what the node advertises leads to it. */
    @Override
    public String host(int node) {
        return outside.host(node);
    }

    @Override
    public URI url(int node) {
        return outside.url(node);
    }

    @Override
    public Optional<URI> adminUrl(int node) {
        return Optional.of(URI.create("http://" + outside.host(node) + ":" + ADMIN_PORT));
    }

    @Override
    public String nats(int node) {
        return outside.nats(node);
    }

    @Override
    public void cut(int from, int to) {
        pointTo(from, to, NOBODY);
    }

    @Override
    public void reject(int from, int to) {
        // Resets pass, or else two nodes that reject each other would only see silence.
        filter(from, to, "resets", "tcp flags & rst == 0 reject with tcp reset");
        rejecting.add(to);
    }

    @Override
    public void forbidDialing(int from, int to) {
        filter(from, to, "dialing", "tcp dport " + CLUSTER_PORT + " drop");
    }

    private void filter(int from, int to, String table, String rule) {
        nft(to, "add table ip " + table);
        nft(to, "add chain ip " + table + " incoming { type filter hook input priority 0; }");
        nft(to, "add rule ip " + table + " incoming ip saddr " + NETWORK + from + " " + rule);
    }

    private void nft(int node, String command) {
        Command.run(Stream.concat(on(node).stream(), Stream.of("nft", command)).toList());
    }

    @Override
    public void congest(int node) {
        limitLink(node, CONGESTED);
    }

    @Override
    public void throttle(int node, int megabits) {
        limitLink(node, "rate " + megabits + "mbit burst 128kb latency 100ms");
    }

    @Override
    public void slowAll() {
        if (!hasDelayPort) {
            addDelayPort();
            hasDelayPort = true;
        }
        pointAllTo(NamespaceNetwork::delayedStation);
    }

    private void addDelayPort() {
        inBridge("tuntap", "add", "delay", "mode", "tap");
        inBridge("link", "set", "delay", "master", "bridge", "txqueuelen", "10000", "up");
        Path program = Unibus.root().resolve("cluster-tests/src/test/network/delay.py");
        String millis = Long.toString(SLOW_ROUND_TRIP.toMillis() / 2);
        start(List.of("ip", "netns", "exec", name + "bridge", "python3", program.toString(), "delay", millis));
        List<String> forwards =
                List.of("sh", "-c", "ip -d -n " + name + "bridge link show delay | grep -q 'state forwarding'");
        Await.until(
                "the port that delays packets",
                HangLimit.DURATION,
                () -> Command.problemOf(forwards).isEmpty());
    }

    private void limitLink(int node, String shape) {
        limit(name + node, "eth0", shape);
        limit(name + "bridge", "port" + node, shape);
        congested.add(node);
    }

    /** Makes a link narrow and its queue short. Packets wait in the queue, and are lost when it is full. */
    private static void limit(String namespace, String device, String shape) {
        Command.run(
                List.of(("tc -n " + namespace + " qdisc replace dev " + device + " root tbf " + shape).split(" ", -1)));
    }

    @Override
    public void heal() {
        for (int node : congested) {
            Command.run(List.of(("tc -n " + name + node + " qdisc del dev eth0 root").split(" ", -1)));
            Command.run(List.of(("tc -n " + name + "bridge qdisc del dev port" + node + " root").split(" ", -1)));
        }
        congested.clear();
        rejecting.forEach(node -> nft(node, "delete table ip resets"));
        rejecting.clear();
        pointAllTo(NamespaceNetwork::station);
    }

    private void pointAllTo(IntFunction<String> stations) {
        for (int one = 1; one <= size; one++) {
            for (int other = 1; other <= size; other++) {
                if (one != other) {
                    pointTo(one, other, stations.apply(other));
                }
            }
        }
    }

    private void pointTo(int one, int other, String station) {
        in(one, "neigh", "replace", NETWORK + other, "lladdr", station, "dev", "eth0", "nud", "permanent");
    }

    private void in(int node, String... arguments) {
        inNamespace(name + node, arguments);
    }

    private void inBridge(String... arguments) {
        inNamespace(name + "bridge", arguments);
    }

    private static void inNamespace(String namespace, String... arguments) {
        List<String> command = new ArrayList<>(List.of("ip", "-n", namespace));
        command.addAll(List.of(arguments));
        Command.run(command);
    }

    private static void ip(String... arguments) {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(arguments));
        Command.run(command);
    }

    /** Ends the relays and removes the namespaces, and with them all that is in them. */
    @Override
    public void close() {
        for (Process process : processes) {
            process.destroy();
            try {
                process.waitFor(HangLimit.MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        try {
            for (Relay relay : relays) {
                relay.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        for (int node = 1; node <= size; node++) {
            Command.problemOf(List.of("ip", "netns", "del", name + node));
        }
        Command.problemOf(List.of("ip", "netns", "del", name + "bridge"));
        Scenario.delete(directory);
    }
}
