package io.unibus.benchmarks;

import io.nats.client.Connection;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A packaged node, started through {@code bin/unibus} in a directory of its own. The creator closes it. */
final class NodeUnderTest implements RunningBus {
    private static final Pattern READY = Pattern.compile("node ready http=(\\S+) nats=(\\S+) .*");

    private final ChildProcess process;
    private final Path data;
    private final double millisUntilReady;
    private final Matcher ready;

    private NodeUnderTest(ChildProcess process, Path data, double millisUntilReady, Matcher ready) {
        this.process = process;
        this.data = data;
        this.millisUntilReady = millisUntilReady;
        this.ready = ready;
    }

    /** Returns the options for {@code enforce} and TLS, and further ones. */
    static String[] asDeployed(String... more) {
        return Stream.concat(Stream.of("--bus-auth", "enforce", "--tls", "auto"), Stream.of(more))
                .toArray(String[]::new);
    }

    /** Starts a node with additional command-line options, and returns when it is ready. */
    static NodeUnderTest start(Path root, Path directory, String... options) throws IOException {
        return startWith(new ProcessBuilder(), root, directory, options);
    }

    /** Starts the node of a release's tree, whatever {@code UNIBUS_JAR} says. */
    static NodeUnderTest startRelease(Path tree, Path directory, String... options) throws IOException {
        ProcessBuilder builder = new ProcessBuilder();
        builder.environment().remove("UNIBUS_JAR");
        return startWith(builder, tree, directory, options);
    }

    private static NodeUnderTest startWith(ProcessBuilder builder, Path root, Path directory, String... options)
            throws IOException {
        Path data = directory.resolve("data");
        Path log = directory.resolve("node.log");
        List<String> command = new ArrayList<>(List.of(
                root.resolve("bin/unibus").toString(), "node", "--data-dir", data.toString(), "--nats", "127.0.0.1:0"));

        command.addAll(List.of(options));
        builder.environment()
                .putAll(Map.of("UNIBUS_HTTP", "127.0.0.1:0", "UNIBUS_BUS_AUTH", "off")); // options override them
        builder.command(command).redirectError(log.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        long begin = System.nanoTime();
        ChildProcess process = ChildProcess.start(builder);
        BufferedReader lines = process.process().inputReader(StandardCharsets.UTF_8);
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Matcher ready = READY.matcher(line);
            if (ready.matches()) {
                return new NodeUnderTest(process, data, (System.nanoTime() - begin) / 1e6, ready);
            }
        }
        throw process.failure("did not become ready");
    }

    @Override
    public URI url() {
        return URI.create(ready.group(1));
    }

    @Override
    public URI bus() {
        return URI.create(ready.group(2));
    }

    @Override
    public Connection connectToBuckets() throws Exception {
        return ControlLogin.connect(bus().getAuthority(), data.resolve("cluster.key"));
    }

    @Override
    public Path data() {
        return data;
    }

    @Override
    public double millisUntilReady() {
        return millisUntilReady;
    }

    long pid() {
        return process.process().pid();
    }

    /** Kills the node and its server, as if the host had died. */
    void kill() throws IOException {
        new NodeMemory(data).processes().forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() {
        process.close();
    }
}
