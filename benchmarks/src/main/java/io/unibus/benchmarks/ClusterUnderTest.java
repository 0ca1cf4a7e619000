package io.unibus.benchmarks;

import io.nats.client.Connection;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import javax.net.ssl.SSLContext;

/** Three packaged nodes, started through {@code bin/unibus-cluster} in a directory of their own. The creator closes it. */
final class ClusterUnderTest implements RunningBus {
    private final Path script;
    private final Path directory;
    private final String network;
    private final boolean isDeployed;
    private double millisUntilReady;

    private ClusterUnderTest(Path root, Path directory, boolean isDeployed) {
        this.isDeployed = isDeployed;
        this.script = root.resolve("bin/unibus-cluster");
        this.directory = directory;
        this.network = networkOf(directory);
    }

    /** Starts a cluster, and returns when all three nodes are ready. */
    static ClusterUnderTest start(Path root, Path directory) throws IOException, InterruptedException {
        return up(root, new ClusterUnderTest(root, directory, false));
    }

    /** Starts a cluster with {@code enforce} and TLS. */
    static ClusterUnderTest deploy(Path root, Path directory) throws IOException, InterruptedException {
        return up(root, new ClusterUnderTest(root, directory, true));
    }

    private static ClusterUnderTest up(Path root, ClusterUnderTest cluster) throws IOException, InterruptedException {
        cluster.createKeyIfMissing(root.resolve("bin/unibus"));
        long begin = System.nanoTime();
        try {
            cluster.run("up");
        } catch (IOException | InterruptedException e) {
            cluster.close();
            throw e;
        }
        cluster.millisUntilReady = (System.nanoTime() - begin) / 1e6;
        return cluster;
    }

    /** Returns the first three numbers of loopback addresses: the same for each start in a directory, others elsewhere. */
    static String networkOf(Path directory) {
        Random random = new Random(directory.hashCode());
        return "127." + random.nextInt(1, 255) + "." + random.nextInt(1, 255);
    }

    @Override
    public double millisUntilReady() {
        return millisUntilReady;
    }

    @Override
    public URI url() {
        return url(1);
    }

    /** Returns the URL of a node, 1 to 3. */
    URI url(int node) {
        return URI.create((isDeployed ? "https://" : "http://") + network + "." + node + ":8420");
    }

    @Override
    public Path data() {
        return data(1);
    }

    /** Returns the data directory of a node, 1 to 3. */
    Path data(int node) {
        return directory.resolve("node" + node + "/data");
    }

    @Override
    public URI bus() {
        return URI.create("nats://" + network + ".1:4222");
    }

    /** Kills a node and its server, as if the host had died. */
    void kill(int node) throws IOException, InterruptedException {
        run("kill", Integer.toString(node), "--host");
    }

    /** Runs {@code unibus snapshot export} or {@code import} on the first node. */
    void snapshot(String command, String file) throws IOException, InterruptedException {
        run(
                new ProcessBuilder(
                        script.resolveSibling("unibus").toString(),
                        "snapshot",
                        command,
                        file,
                        "--data-dir",
                        data().toString()),
                command + ".log");
    }

    @Override
    public Connection connectToBuckets() throws Exception {
        return ControlLogin.connect(network + ".1:4222", key());
    }

    /** Returns a connection to the account of histories and files at the first node, which the caller closes. */
    Connection connectToHistories(Optional<SSLContext> tls) throws Exception {
        return ControlLogin.connect(network + ".1:4222", key(), "HISTORY", tls);
    }

    private Path key() {
        return directory.resolve("cluster.key");
    }

    /** Creates the key, which an operator does once and which is no part of a start. */
    private void createKeyIfMissing(Path launcher) throws IOException, InterruptedException {
        if (Files.notExists(key())) {
            run(new ProcessBuilder(launcher.toString(), "cluster-key", key().toString()), "key.log");
        }
    }

    private void run(String command, String... arguments) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(script.toString(), command);
        builder.command().addAll(List.of(arguments));
        builder.environment().put("UNIBUS_CLUSTER_DIR", directory.toString());
        builder.environment().put("UNIBUS_CLUSTER_NETWORK", network);
        builder.environment().putAll(isDeployed ? Map.of("UNIBUS_TLS", "auto") : Map.of("UNIBUS_BUS_AUTH", "off"));
        run(builder, command + ".log");
    }

    private void run(ProcessBuilder builder, String log) throws IOException, InterruptedException {
        builder.redirectErrorStream(true).redirectOutput(directory.resolve(log).toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        try (ChildProcess process = ChildProcess.start(builder)) {
            process.awaitSuccess();
        }
    }

    @Override
    public void close() throws IOException {
        UninterruptedStep.run(() -> run("down"));
    }
}
