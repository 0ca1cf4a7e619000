package io.unibus.node.cli;

import io.unibus.client.Identity;
import io.unibus.client.Profile;
import io.unibus.client.internal.http.AuthorityFile;
import io.unibus.node.Node;
import io.unibus.node.NodeLogging;
import io.unibus.node.bus.keys.ClusterKey;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.config.NodeConfigLoader;
import io.unibus.node.config.NodeOption;
import io.unibus.node.config.OptionValues;
import io.unibus.protocol.JavaCrypto;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts nodes of both stores and sends a message through them, so that Java can archive the classes that starts, first requests
 * and common commands load. The launcher runs it once for each jar and Java.
 */
public final class TrainingRun {
    private static final Logger log = LoggerFactory.getLogger(TrainingRun.class);

    private static final String ANY_PORT = "127.0.0.1:0";
    /** The operator's first command waits for this run. */
    private static final String CLUSTER_LIMIT = "30s";

    private final Path directory;

    private TrainingRun(Path directory) {
        this.directory = directory;
    }

    /** @param args an existing directory, in which the nodes leave their files */
    public static void main(String[] args) throws IOException {
        JavaCrypto.prefer();
        Path directory = Path.of(args[0]);
        TrainingRun training = new TrainingRun(directory);
        try {
            training.runCluster();
        } catch (RuntimeException e) { // then there is class data for the other store at least
            log.warn("no cluster was formed", e);
        }
        training.runAlone();
        Main.main(new String[] {
            "node",
            "--stop-when-ready",
            "--data-dir=" + directory.resolve("new"),
            "--http=" + ANY_PORT,
            "--nats=" + ANY_PORT
        });
    }

    /** Runs a cluster of two nodes, the smallest. */
    private void runCluster() throws IOException {
        Path key = directory.resolve("cluster.key");
        ClusterKey.createNew(key, new SecureRandom());
        String routes = freeAddress() + "," + freeAddress();
        Node first = clusterNode("first", key, routes, 0);
        Node second = clusterNode("second", key, routes, 1);
        try {
            CompletableFuture<String> ready = CompletableFuture.supplyAsync(second::start);
            String line = first.start();
            ready.join();
            String seed = directory.resolve("peer.seed").toString();
            runCommand(List.of(), "identity", "new", seed);
            runCommands("first", List.of("--url=" + urlIn(line), "--identity=" + seed));
        } finally {
            first.stop();
            second.stop();
        }
    }

    /** Runs a node with TLS until the input ends. Its one line of output is the path of a user's profile. */
    static final class NodeForPeers {
        private NodeForPeers() {}

        /** @param args an existing directory, in which the node leaves its files */
        public static void main(String[] args) throws IOException {
            JavaCrypto.prefer();
            TrainingRun training = new TrainingRun(Path.of(args[0]));
            Node node = training.deployedNode();
            try {
                System.out.println(training.addUser(node.start()));
                System.in.transferTo(OutputStream.nullOutputStream());
            } finally {
                node.stop();
            }
        }
    }

    /** Returns a node as {@code unibus init} sets it up, with TLS and an allowlist. */
    private Node deployedNode() {
        return node("alone", Map.of(NodeOption.TLS, "auto"));
    }

    /** Adds a user to that node, and returns its profile. */
    private Path addUser(String readyLine) throws IOException {
        Identity user = Identity.generate(new SecureRandom());
        List<String> operator = List.of("--data-dir=" + directory.resolve("alone"));
        runCommand(operator, "user", "add", user.endpoint().nkey(), "--handle=peer");
        Path authority = Files.writeString(directory.resolve("ca.pem"), runCommand(operator, "ca"));
        List<URI> urls = List.of(URI.create(urlIn(readyLine)));
        return Profile.create(directory.resolve("profile"), user, urls, AuthorityFile.certificates(authority))
                .file();
    }

    private void runAlone() throws IOException {
        Node node = deployedNode();
        try {
            List<String> peer = List.of("--profile=" + addUser(node.start()), "--state=" + directory.resolve("state"));
            runCommands("alone", peer);
            runCommand(peer, "room", "create", "jobs", "--queue", "--history-bytes=1M");
            runCommand(peer, "job", "submit", "--transport=websocket", "jobs", "work", "text");
            runCommand(peer, "room", "create", "kept", "--history=1h", "--history-bytes=1M");
            runCommand(peer, "send", "kept", "text");
            runCommand(peer, "file", "put", "kept", directory.resolve("ca.pem").toString());
            runCommand(
                    peer,
                    "file",
                    "get",
                    "kept",
                    "ca.pem",
                    "-o",
                    directory.resolve("copy").toString());
        } finally {
            node.stop();
        }
    }

    /** Returns the URL in a node's line {@code node ready http=URL ...}. */
    private static String urlIn(String readyLine) {
        return readyLine.replaceFirst(".* http=(\\S+) .*", "$1");
    }

    private void runCommands(String node, List<String> peer) {
        runCommand(peer, "room", "create", "training");
        runCommand(peer, "room", "show", "training");
        runCommand(peer, "send", "training", "text");
        runGateway(peer);
        runCommand(List.of("--data-dir=" + directory.resolve(node)), "status");
    }

    private static void runGateway(List<String> peer) {
        String requests = """
                {"jsonrpc":"2.0","id":1,"method":"hello"}
                {"jsonrpc":"2.0","id":2,"method":"subscribe","params":{"room":"training"}}
                {"jsonrpc":"2.0","id":3,"method":"publish","params":{"room":"training","text":"text"}}
                """;
        System.setIn(new ByteArrayInputStream(requests.getBytes(StandardCharsets.UTF_8)));
        runCommand(peer, "gateway", "--stdio");
    }

    /** Runs a command, and returns its output. */
    private static String runCommand(List<String> options, String... command) {
        String[] args = Stream.concat(Stream.of(command), options.stream()).toArray(String[]::new);
        StringWriter output = new StringWriter();
        if (RootCommand.commandLineFor(args).setOut(new PrintWriter(output)).execute(args) != 0) {
            log.warn("the command {} failed, so its classes may be missing", args[0]);
        }
        return output.toString();
    }

    private Node clusterNode(String name, Path key, String routes, int own) {
        return node(
                name,
                Map.of(
                        NodeOption.STORE,
                        "kv",
                        NodeOption.CLUSTER,
                        routes.split(",", -1)[own],
                        NodeOption.ROUTES,
                        routes,
                        NodeOption.CLUSTER_KEY,
                        key.toString(),
                        NodeOption.REPLICAS,
                        "2",
                        NodeOption.BOOTSTRAP_TIMEOUT,
                        CLUSTER_LIMIT));
    }

    private Node node(String name, Map<NodeOption, String> ownOptions) {
        Map<NodeOption, String> options = new HashMap<>(ownOptions);
        options.put(NodeOption.DATA_DIR, directory.resolve(name).toString());
        options.put(NodeOption.NAME, name);
        options.put(NodeOption.HTTP, ANY_PORT);
        options.put(NodeOption.NATS, ANY_PORT);
        NodeConfig config = NodeConfigLoader.load(OptionValues.resolve(options, Map.of()));
        NodeLogging.forNode(config);
        return new Node(config);
    }

    private static String freeAddress() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }
}
