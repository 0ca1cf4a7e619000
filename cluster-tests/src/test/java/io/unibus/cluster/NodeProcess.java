package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.JsonObject;
import io.unibus.testsupport.HangLimit;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A node in a process of its own. {@link Scenario#aNode} makes it; the scenario also ends it and checks its log. */
public final class NodeProcess {
    public static final Duration START_LIMIT = HangLimit.DURATION;
    public static final Duration STOP_LIMIT = TierLimit.ofSeconds(20);

    private static final Pattern READY = Pattern.compile(
            "node ready http=(\\S+) nats=(\\S+) store=(\\S+) replicas=(\\d+) version=(\\S+) in=([0-9.]+)s");
    /** The size of a pipe on Linux. */
    private static final int PIPE_BYTES = 64 * 1024;

    private static final String EPHEMERAL = "127.0.0.1:0";

    private final Path dataDirectory;
    private final Process process;
    private final Path log;
    private final CompletableFuture<Ready> ready = new CompletableFuture<>();

    private NodeProcess(Path dataDirectory, Process process, Path log, String name) {
        this.dataDirectory = dataDirectory;
        this.process = process;
        this.log = log;
        Thread reader = new Thread(this::readOutput, name + "-output");
        reader.setDaemon(true);
        reader.start();
    }

    /** The line with which a node says that it is ready. */
    public record Ready(URI http, String nats, String store, int replicas, String version, double seconds) {}

    /** The content of {@code node.json}. */
    public record Announcement(long pid, long childPid, URI http, String nats) {}

    /** Collects the options of a node. Unless they set bus-auth, it believes the names that callers give. */
    public static final class Builder {
        private static final String BUS_AUTH = "UNIBUS_BUS_AUTH";

        private final Scenario scenario;
        private final Map<String, String> environment = new LinkedHashMap<>(Map.of(BUS_AUTH, "off"));
        private final List<String> arguments = new ArrayList<>();
        private List<String> prefix = List.of();
        private String kind = "node";
        private Path dataDirectory;
        private String http = EPHEMERAL;
        private String nats = EPHEMERAL;

        Builder(Scenario scenario) {
            this.scenario = scenario;
            this.dataDirectory = scenario.directory("data");
        }

        public Builder in(Path directory) {
            dataDirectory = directory;
            return this;
        }

        public Builder http(String address) {
            http = address;
            return this;
        }

        public Builder nats(String address) {
            nats = address;
            return this;
        }

        /** Puts the bus on an address of its own, where no other socket takes its port between two children. */
        public Builder withStableBusPort() {
            return nats(LoopbackNetwork.unused().host(1) + ":0");
        }

        public Builder with(String... more) {
            arguments.addAll(List.of(more));
            return this;
        }

        /** Leaves bus-auth to the node's default, or to its configuration file. */
        public Builder withOwnBusAuth() {
            environment.remove(BUS_AUTH);
            return this;
        }

        /** Sets the beginning of the log's name. */
        public Builder named(String begin) {
            kind = begin;
            return this;
        }

        /** Runs the node through a command, such as {@code ip netns exec}. */
        public Builder through(List<String> command) {
            prefix = List.copyOf(command);
            return this;
        }

        public Builder environment(String variable, String value) {
            environment.put(variable, value);
            return this;
        }

        /** Starts the node, and does not wait until it is ready. */
        public NodeProcess start() {
            List<String> command = new ArrayList<>(List.of("node", "--data-dir", dataDirectory.toString()));
            command.addAll(List.of("--http", http, "--nats", nats));
            command.addAll(arguments);
            String name = scenario.nextName(kind);
            Path log = scenario.logs().resolve(name + ".log");
            try {
                ProcessBuilder builder = scenario.unibus().builder(command).redirectError(log.toFile());
                builder.environment().putAll(environment);
                builder.command().addAll(0, prefix);
                NodeProcess node = new NodeProcess(dataDirectory, builder.start(), log, name);
                scenario.started(node);
                return node;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /**
     * Returns the words to put before a command that is to run with a full pipe as standard error. Nobody reads the
     * pipe, as after Ctrl-S or behind a log driver that hangs.
     *
     * @param pipe a path where nothing is; it is free again when the command runs
     */
    public static List<String> withUnreadLog(Path pipe) {
        String script = "mkfifo \"$0\" && exec 2<>\"$0\" && rm \"$0\" && head -c " + PIPE_BYTES
                + " /dev/zero >&2 && exec \"$@\"";
        return List.of("sh", "-c", script, pipe.toString());
    }

    private void readOutput() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                parse(line).ifPresent(ready::complete);
            }
        } catch (IOException e) {
            ready.completeExceptionally(e);
        }
        ready.completeExceptionally(new IOException("the node ended without being ready"));
    }

    private static Optional<Ready> parse(String line) {
        Matcher matcher = READY.matcher(line);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        return Optional.of(new Ready(
                URI.create(matcher.group(1)),
                matcher.group(2),
                matcher.group(3),
                Integer.parseInt(matcher.group(4)),
                matcher.group(5),
                Double.parseDouble(matcher.group(6))));
    }

    public Ready awaitReady() {
        return awaitReady(START_LIMIT);
    }

    public Ready awaitReady(Duration limit) {
        try {
            return ready.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new AssertionError("the node did not become ready; its log:\n" + log(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    public boolean isReady() {
        return ready.isDone() && !ready.isCompletedExceptionally();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public long pid() {
        return process.pid();
    }

    public Path dataDirectory() {
        return dataDirectory;
    }

    /** Returns what the node has written to standard error so far. */
    public String log() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Path logFile() {
        return log;
    }

    /** Returns the content of {@code node.json}; empty while the node does not serve. */
    public Optional<Announcement> announcement() {
        try {
            JsonObject json = JsonObject.parse(Files.readAllBytes(announcementFile()));
            return Optional.of(new Announcement(
                    json.requiredLong("pid"),
                    json.requiredLong("child_pid"),
                    URI.create(json.requiredString("http")),
                    json.requiredString("nats")));
        } catch (IOException notThere) {
            return Optional.empty();
        }
    }

    /** Sends a request with the node's token, as a command on its host does. */
    public Http.Answer getAsOperator(String path) {
        return Http.getAsOperator(awaitReady().http(), dataDirectory, path);
    }

    public Path announcementFile() {
        return dataDirectory.resolve("node.json");
    }

    /** Returns the nats-server that the node names as its child. */
    public Proc child() {
        return announcement()
                .flatMap(node -> Proc.of(node.childPid()))
                .filter(child -> child.executable().startsWith(dataDirectory))
                .orElseThrow(() -> new AssertionError("node.json names no running child"));
    }

    /** Kills the nats-server child with SIGKILL. */
    public Proc killChild() {
        Proc child = child();
        child.kill();
        return child;
    }

    /** Kills the Java process with SIGKILL, and returns when it has ended. */
    public void killJvm() {
        process.destroyForcibly();
        awaitExit(HangLimit.DURATION);
    }

    /** Asks the node to end with SIGTERM, and returns at once. */
    public void terminate() {
        process.destroy();
    }

    public int awaitExit(Duration limit) {
        try {
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new AssertionError(
                        "node " + pid() + " did not end within " + limit.toMillis() + " ms; its log:\n" + log());
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /** Asks the node to end, as an operator does, requires that it does so in order, and returns how long that took. */
    public Duration stop() {
        long begin = System.nanoTime();
        terminate();
        awaitStopped();
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    /** Requires that the node ends in order after {@link #terminate}. */
    void awaitStopped() {
        assertThat(awaitExit(STOP_LIMIT)).as("exit code after SIGTERM").isZero();
    }
}
