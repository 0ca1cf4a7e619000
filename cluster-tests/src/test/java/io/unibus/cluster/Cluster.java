package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.internal.http.AuthorityFile;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.UserRole;
import io.unibus.store.records.Bucket;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;

/** Several nodes that form one cluster. {@link Scenario#aCluster} makes it; the scenario also ends its nodes. */
public final class Cluster {
    /** The time after a fault within which all nodes must serve again. */
    public static final Duration RECOVERY_LIMIT = TierLimit.ofSeconds(60);

    private static final Duration REPLICAS_LIMIT = TierLimit.ofSeconds(90);
    private static final String AUTHORITY = "cluster-ca.pem";
    private static final int BUCKETS = 5;
    private static final Duration POLL = Duration.ofMillis(50);

    private final Scenario scenario;
    private final ClusterNetwork network;
    private final Path key;
    private final List<ClusterNode> nodes;

    private Cluster(Scenario scenario, ClusterNetwork network, Path key, List<ClusterNode> nodes) {
        this.scenario = scenario;
        this.network = network;
        this.key = key;
        this.nodes = List.copyOf(nodes);
    }

    /** Collects the options of a cluster. */
    public static final class Builder {
        private final Scenario scenario;
        private final Map<String, String> options = new LinkedHashMap<>();
        private final Map<String, String> environment = new LinkedHashMap<>();
        private int size = 3;
        private boolean partitions;
        private boolean oneAddress;
        private boolean secured;

        Builder(Scenario scenario) {
            this.scenario = scenario;
        }

        public Builder withNodes(int count) {
            size = count;
            return this;
        }

        /** Lets the test cut the paths between the nodes. Skips the test where that cannot be done. */
        public Builder withPartitions() {
            partitions = true;
            return this;
        }

        /** Puts all nodes on free ports of 127.0.0.1. That excludes partitions and {@link Cluster#nodeAt}. */
        public Builder onOneAddress() {
            oneAddress = true;
            return this;
        }

        /** Lets operations on the store outlast a busy machine. {@link Judge#REVOCATION_BOUND} then does not hold. */
        public Builder withLongOpTimeout() {
            return with("--op-timeout", Unibus.LONG_OP_TIMEOUT);
        }

        /** Sets {@code --bus-auth enforce} and {@code --tls auto}, as {@code unibus init} does. */
        public Builder secured() {
            secured = true;
            return this;
        }

        /** Makes the nodes check their disks again and again, so that checks run during faults. */
        public Builder withQuickChecks() {
            return environment("UNIBUS_JAVA_OPTS", Unibus.QUICK_CHECKS);
        }

        /** Sets an option of every node. */
        public Builder with(String flag, String value) {
            options.put(flag, value);
            return this;
        }

        /** Sets an environment variable of every node. */
        public Builder environment(String variable, String value) {
            environment.put(variable, value);
            return this;
        }

        /** Returns a cluster on whose hosts nothing runs yet. */
        public Cluster prepare() {
            ClusterNetwork network = network();
            String routes = String.join(
                    ",",
                    IntStream.rangeClosed(1, size)
                            .mapToObj(network::clusterAddress)
                            .toList());
            Path key = makeKey(scenario, "cluster.key");
            List<ClusterNode> nodes = new ArrayList<>();
            for (int number = 1; number <= size; number++) {
                ClusterNode node = new ClusterNode(scenario, network, number)
                        .option("--routes", routes)
                        .option("--cluster-key", key.toString());
                options.forEach(node::option);
                environment.forEach(node::environment);
                nodes.add(node);
            }
            if (secured) {
                SSLContext trust = AuthorityFile.trust(writeAuthority(key));
                nodes.forEach(node -> node.secure(trust));
            }
            ServerErrors.ofClusters().forEach(scenario::expectError);
            return new Cluster(scenario, network, key, nodes);
        }

        private Path writeAuthority(Path key) {
            String certificate = Unibus.runInProcess("ca", "--cluster-key", key.toString());
            try {
                return Files.writeString(scenario.directory(AUTHORITY), certificate);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private ClusterNetwork network() {
            if (oneAddress) {
                OneAddressNetwork network = OneAddressNetwork.reserve();
                scenario.closeAfterwards(network);
                return network;
            }
            LoopbackNetwork loopback = LoopbackNetwork.unused();
            return partitions ? namespaces(loopback) : loopback;
        }

        private NamespaceNetwork namespaces(LoopbackNetwork loopback) {
            NamespaceNetwork network = NamespaceNetwork.of(size, loopback);
            scenario.closeAfterwards(network);
            return network;
        }

        /** Starts the nodes of a new cluster, and does not wait until they are ready. */
        public Cluster start() {
            Cluster cluster = prepare();
            cluster.start();
            return cluster;
        }
    }

    /** Creates a new secret for the nodes of a cluster, and returns its file. */
    public static Path makeKey(Scenario scenario, String name) {
        Path file = scenario.directory(name);
        Unibus.runInProcess("cluster-key", file.toString());
        return file;
    }

    /** Starts the nodes that do not run, and does not wait until they are ready. */
    public void start() {
        nodes.stream().filter(node -> !node.isRunning()).forEach(ClusterNode::start);
    }

    /** Returns a node by its number; the first is 1. */
    public ClusterNode node(int number) {
        return nodes.get(number - 1);
    }

    public List<ClusterNode> nodes() {
        return nodes;
    }

    /** Copies the content of the replicated store as of one moment. */
    StoreCopy copy() {
        try {
            Path directory = Files.createTempDirectory(scenario.root(), "copy-");
            return StoreCopy.of(this, scenario.unibus(), directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the file with the secret that the nodes share. */
    public Path key() {
        return key;
    }

    /** Returns the file with the CA certificate of a {@linkplain Builder#secured secured} cluster. */
    public Path authority() {
        return scenario.directory(AUTHORITY);
    }

    boolean isSecured() {
        return node(1).trust().isPresent();
    }

    /** Returns the node on the host of an address. */
    public ClusterNode nodeAt(URI address) {
        return nodes().stream()
                .filter(node -> node.url().getHost().equals(address.getHost()))
                .findFirst()
                .orElseThrow();
    }

    public int size() {
        return nodes.size();
    }

    /** Returns how many nodes are a majority. */
    public int quorum() {
        return size() / 2 + 1;
    }

    /** Waits until all nodes name the same leader of a bucket, and returns its node. */
    public ClusterNode awaitLeader(Bucket bucket) {
        return Await.value("one leader of " + bucket.bucketName() + " on all nodes", RECOVERY_LIMIT, () -> {
            Await.pause(POLL);
            List<String> leaders = nodes.stream()
                    .flatMap(node -> BucketStatus.of(node).stream())
                    .filter(status -> status.name().equals(bucket.bucketName()))
                    .flatMap(status -> status.leader().stream())
                    .toList();
            return nodes.stream()
                    .filter(node -> Collections.frequency(leaders, node.name()) == size())
                    .findFirst();
        });
    }

    public ClusterNode anyNode(Random random) {
        return nodes.get(random.nextInt(nodes.size()));
    }

    public List<ClusterNode> others(ClusterNode node) {
        return nodes.stream().filter(other -> other != node).toList();
    }

    public List<URI> urls() {
        return nodes.stream().map(ClusterNode::url).toList();
    }

    /** Waits until every node has announced that it is ready since its last start. */
    public Cluster awaitReady() {
        nodes.forEach(ClusterNode::awaitReady);
        return this;
    }

    /** Waits until all nodes say at the same time that they are ready, and returns how long that took. */
    public Duration awaitRecovered() {
        return Await.until("all nodes to be ready again", RECOVERY_LIMIT, () -> {
            Await.pause(POLL); // each question makes the node write
            return nodes.stream().allMatch(ClusterNode::isReady);
        });
    }

    /**
     * Waits until each of the five buckets was seen with so many replicas, all current, and returns how long that took.
     * Each bucket may be seen so at another moment: under load a replica is a little behind now and then.
     */
    public Duration awaitReplicas(int count) {
        Set<String> whole = new TreeSet<>();
        return Await.until("all buckets to have " + count + " current replicas", REPLICAS_LIMIT, () -> {
            Await.pause(POLL);
            nodes.stream()
                    .flatMap(node -> BucketStatus.of(node).stream())
                    .filter(bucket -> bucket.isWhole(count))
                    .forEach(bucket -> whole.add(bucket.name()));
            return whole.size() == BUCKETS;
        });
    }

    /** Waits until the other nodes have current replicas of all buckets and histories, so that they can do without a node. */
    public void awaitSafeToStop(ClusterNode node) {
        awaitSafeToStop(node, node);
    }

    public void awaitSafeToStop(ClusterNode node, ClusterNode asked) {
        Retries.value("the others to be able to do without " + node, () -> {
            Http.Answer answer = asked.getAsOperator("/nodes/" + node.name() + "/safe-to-stop");
            if (answer.status() != 200 || !answer.json().strings("reasons").isEmpty()) {
                throw new SetbackException(answer.toString());
            }
            return answer;
        });
    }

    /** Returns the network, for faults of single paths. */
    public ClusterNetwork network() {
        return network;
    }

    /** Drops all packets between a node and the others. */
    public void isolate(int number) {
        nodes.stream().map(ClusterNode::number).filter(other -> other != number).forEach(other -> {
            network.cut(number, other);
            network.cut(other, number);
        });
    }

    /** Drops all packets between some nodes and the others. */
    public void split(List<ClusterNode> side) {
        for (ClusterNode one : side) {
            nodes.stream().filter(other -> !side.contains(other)).forEach(other -> {
                network.cut(one.number(), other.number());
                network.cut(other.number(), one.number());
            });
        }
    }

    /** Drops all packets from a node to the others, but not those to it. */
    public void mute(int number) {
        nodes.stream()
                .map(ClusterNode::number)
                .filter(other -> other != number)
                .forEach(other -> network.cut(number, other));
    }

    /** Delays the packets from and to a node, and loses some. */
    public void congest(int number) {
        network.congest(number);
    }

    /** Makes each round trip between two nodes take 600 ms, without a loss, until {@link #heal}. */
    public void slowAll() {
        network.slowAll();
    }

    /** Lets packets pass on all paths again. */
    public void heal() {
        network.heal();
    }

    public void stop() {
        List<ClusterNode> running =
                nodes.stream().filter(ClusterNode::isRunning).toList();
        running.forEach(node -> node.process().terminate());
        running.forEach(node -> node.process().awaitStopped());
    }

    /** Stops the nodes, starts them without their data, and imports a snapshot. */
    public void restoreOnEmptyDisks(String snapshot) {
        Timeline.print("restoring a backup on empty disks");
        stop();
        nodes.forEach(ClusterNode::wipeData);
        start();
        awaitReady().operate(node(1), "snapshot", "import", snapshot);
    }

    /** Adds an admin through the first node that runs, with the command that an operator uses on its host. */
    public void addAdmin(Endpoint endpoint) {
        ClusterNode node =
                nodes.stream().filter(ClusterNode::isRunning).findFirst().orElseThrow();
        String handle = "--handle=admin-" + endpoint.nkey().substring(50);
        if (node.here().isEmpty() && node.jar().equals(Unibus.jar())) {
            Unibus.runInProcess(
                    "user", "add", endpoint.nkey(), handle, "--admin", "--data-dir=" + node.dataDirectory());
        } else {
            operate(node, "user", "add", endpoint.nkey(), handle, "--admin");
        }
    }

    /** Adds users who are no admins, and waits until all nodes serve them. */
    public void addMembers(Identity admin, List<Identity> members) {
        awaitKnown(admin);
        ControlPlaneClient client = node(1).client(admin);
        for (Identity member : members) {
            Handle handle = new Handle("member-" + member.endpoint().nkey().substring(48));
            Retries.change(
                    "the addition of " + handle,
                    "user-exists",
                    () -> client.addUser(new AddUserRequest(member.endpoint(), handle, UserRole.MEMBER)));
        }
        awaitKnown(members.get(members.size() - 1)); // nodes apply the additions in their order
    }

    /** Waits until all nodes serve a user. */
    public void awaitKnown(Identity user) {
        nodes.forEach(node -> Await.until("a new user to be known at " + node, RECOVERY_LIMIT, () -> node.knows(user)));
    }

    /** Runs an operator's command with the data directory of a node, requires its success, and returns its output. */
    public String operate(ClusterNode node, String... arguments) {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.add("--data-dir=" + node.dataDirectory());
        Unibus.Result result = on(node, command.toArray(String[]::new));
        assertThat(result.exitCode())
                .as("%s: %s%s", command, result.output(), result.errors())
                .isZero();
        return result.output();
    }

    /** Runs {@code bin/unibus} on the host of that node. */
    public Unibus.Result on(ClusterNode node, String... arguments) {
        ProcessBuilder builder = scenario.unibus().builder(List.of(arguments));
        builder.command().addAll(0, node.here());
        builder.environment().put("UNIBUS_JAR", node.jar().toString());
        return scenario.unibus().run(builder, HangLimit.DURATION);
    }
}
