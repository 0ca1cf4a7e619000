package io.unibus.node.cli.dev;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.embeddednats.NatsServerException;
import io.unibus.node.Node;
import io.unibus.node.config.NodeConfigLoader;
import io.unibus.node.config.NodeOption;
import io.unibus.node.config.OptionValues;
import io.unibus.node.host.DataDirectory;
import java.io.IOException;
import java.net.BindException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The node of {@code unibus dev}, in this process. No variable configures it. It prefers its last ports, so that programs in other
 * terminals find it again. Closing it stops it.
 */
final class DevNode implements AutoCloseable {
    /** Allows for a machine that compiles at the same time. */
    static final Duration OP_TIMEOUT = Duration.ofSeconds(9);

    private final Node node;
    private final URI url;

    private DevNode(Node node, URI url) {
        this.node = node;
        this.url = url;
    }

    /** Starts the node, which locks the folder against a second one. */
    static DevNode start(DevFolder folder, Consumer<String> notices) {
        try {
            return startOn(Ports.read(folder), folder);
        } catch (FatalException e) {
            if (!isPortTaken(e)) {
                throw e.exitCode() == ExitCode.TRY_AGAIN ? inUse(folder).orElse(e) : e;
            }
            notices.accept("a port of the last start is taken, so the node gets new ones: restart the programs that"
                    + " still use it in other terminals");
            return startOn(Ports.FREE, folder);
        }
    }

    private static DevNode startOn(Ports ports, DevFolder folder) {
        Map<NodeOption, String> options = Map.of(
                NodeOption.DATA_DIR,
                folder.nodeData().toString(),
                NodeOption.NAME,
                "dev",
                NodeOption.HTTP,
                "127.0.0.1:" + ports.http(),
                NodeOption.NATS,
                "127.0.0.1:" + ports.nats(),
                NodeOption.OP_TIMEOUT,
                OP_TIMEOUT.toSeconds() + "s");
        Node node = new Node(NodeConfigLoader.load(OptionValues.resolve(options, Map.of())));
        Thread.setDefaultUncaughtExceptionHandler(node::threadFailed);
        // The node only passes an Error on to this thread, so nobody would report one of this thread.
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> failure.printStackTrace());
        try {
            node.start();
            DataDirectory.RunningNode running =
                    DataDirectory.findRunning(folder.nodeData()).orElseThrow();
            URI url = URI.create(running.http());
            new Ports(url.getPort(), URI.create(running.nats()).getPort()).write(folder);
            return new DevNode(node, url);
        } catch (RuntimeException | Error e) {
            node.stop();
            throw e;
        }
    }

    private static boolean isPortTaken(FatalException failure) {
        return failure.getCause() instanceof BindException
                || (failure.getCause() instanceof NatsServerException server
                        && server.reason() == NatsServerException.Reason.ADDRESS_IN_USE);
    }

    private static Optional<FatalException> inUse(DevFolder folder) {
        return DataDirectory.findHolder(folder.nodeData())
                .filter(pid -> pid != ProcessHandle.current().pid())
                .map(pid -> new FatalException(
                        ExitCode.TRY_AGAIN,
                        "`unibus dev` already runs in " + folder.path() + " (process " + pid + "): stop it, or use"
                                + " its queue from this terminal after `"
                                + DevEnvironment.ofProcess(folder.profile()).shellLine() + "`"));
    }

    URI url() {
        return url;
    }

    /** Waits until the node is closed, or throws why it cannot go on. */
    void awaitEnd() {
        node.awaitEnd();
    }

    @Override
    public void close() {
        node.stop();
    }

    private record Ports(int http, int nats) {
        static final Ports FREE = new Ports(0, 0);
        private static final Pattern LINE = Pattern.compile("(\\d{1,5}) (\\d{1,5})\n");

        /** Returns the last ports, or free ones if their file is missing or cut off. */
        static Ports read(DevFolder folder) {
            try {
                Matcher line = LINE.matcher(Files.readString(folder.ports()));
                return line.matches()
                        ? new Ports(Integer.parseInt(line.group(1)), Integer.parseInt(line.group(2)))
                        : FREE;
            } catch (IOException e) {
                return FREE;
            }
        }

        void write(DevFolder folder) {
            try {
                Files.writeString(folder.ports(), http + " " + nats + "\n");
            } catch (IOException e) {
                throw folder.unusable(e);
            }
        }
    }
}
