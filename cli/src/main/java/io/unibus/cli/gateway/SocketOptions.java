package io.unibus.cli.gateway;

import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.Peer;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.program.OperatingSystem;
import io.unibus.cli.program.Version;
import io.unibus.client.ClientListener;
import io.unibus.client.HostUser;
import io.unibus.client.UnibusClient;
import io.unibus.gateway.Gateway;
import io.unibus.gateway.socket.SocketFile;
import io.unibus.gateway.socket.SocketServer;
import io.unibus.gateway.socket.SocketSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.BindException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The options of a gateway that several programs share, and its run. */
final class SocketOptions {
    private static final Duration DEFAULT_SILENCE = Duration.ofSeconds(60);
    private static final Duration SHORTEST_SILENCE = Duration.ofSeconds(1);

    /** The time in which the last gateway at a socket notices its signal, or the end of its command. */
    private static final Duration HANDOVER_LIMIT = Duration.ofSeconds(5);

    private static final Duration HANDOVER_CHECK = Duration.ofMillis(100);

    @Option(
            names = "--socket",
            paramLabel = "FILE",
            converter = SocketPathConverter.class,
            description = "Serve many programs on this Unix socket. They find it in UNIBUS_GATEWAY.")
    private @Nullable Path path;

    @Option(
            names = "--socket-group",
            paramLabel = "GROUP",
            description = "Let this group connect too, and so act as the identity. It is a name or a number.")
    private @Nullable String group;

    @Option(
            names = "--frozen-after",
            paramLabel = "TIME",
            converter = ArgumentConverters.ToTimeout.class,
            description = "Take the work from a program in another container after this much silence. Default: 60s.")
    private @Nullable Duration frozenAfter;

    @Parameters(
            paramLabel = "COMMAND",
            arity = "0..*",
            description = "After --, a program that shares the gateway with its children. The gateway ends after it.")
    private List<String> command = List.of();

    /** Keeps the options of a command without {@code --} from being reported as misspelt ones of the gateway. */
    @Spec(Spec.Target.MIXEE)
    void stopAtCommand(CommandSpec gateway) {
        gateway.parser().stopAtPositional(true);
    }

    boolean isChosen() {
        return path != null || !command.isEmpty();
    }

    /** Returns whether an option lacks the socket that it is about, or a word lacks the {@code --} that makes it a command. */
    boolean hasStrayArgument(List<String> arguments) {
        return (!isChosen() && (group != null || frozenAfter != null))
                || (!command.isEmpty() && arguments.indexOf("--") != arguments.size() - command.size() - 1);
    }

    /** Serves until a signal or the end of the command, and returns the exit code. */
    int serve(
            Supplier<Peer> resolve,
            BiFunction<Peer, ClientListener, UnibusClient> connect,
            GraceOption grace,
            PrintWriter out) {
        OperatingSystem.requireUnix("a gateway that programs share");
        Duration silence = frozenAfter == null ? DEFAULT_SILENCE : frozenAfter;
        if (silence.compareTo(SHORTEST_SILENCE) < 0) {
            throw new FatalException(ExitCode.USAGE, "--frozen-after must be at least 1s");
        }
        CompletableFuture<Peer> peer = new CompletableFuture<>();
        SocketSettings settings =
                new SocketSettings(() -> peer.join().identity().seedDigest(), ProgramWatch::of, silence);
        Optional<TemporaryDirectory> temporary =
                path == null ? Optional.of(TemporaryDirectory.create(group != null)) : Optional.empty();
        Path file = path == null ? temporary.orElseThrow().socket() : path;
        Optional<LauncherProcess> launcher = LauncherProcess.find();
        try (CommandGuard guard = command.isEmpty()
                        ? CommandGuard.none()
                        : CommandGuard.start(temporary.map(TemporaryDirectory::socket));
                SocketFile socket = bind(file, temporary);
                Gateway gateway = BatchScheduling.watching(Gateway.start(Version.current(), listener -> {
                    peer.complete(resolve.get());
                    return connect.apply(peer.join(), listener);
                }));
                SocketServer server = SocketServer.start(gateway, socket, settings)) {
            if (launcher.isPresent()) {
                launcher.get().await(gateway, guard, () -> reportReady(file.toAbsolutePath(), out));
                stop(socket, server, () -> grace.drain(gateway));
                return 0;
            }
            Runnable stop = () -> stop(socket, server, () -> grace.drainUntilSignal(gateway));
            int exitCode = StopSignals.during(() -> run(gateway, file, guard, out), stop);
            stop.run();
            return exitCode;
        }
    }

    private int run(Gateway gateway, Path file, CommandGuard guard, PrintWriter out) {
        gateway.awaitConnection();
        if (!command.isEmpty()) {
            return GatewayChild.start(command, file, guard).await(gateway);
        }
        reportReady(file, out);
        gateway.awaitEnd();
        return 0;
    }

    private static void reportReady(Path file, PrintWriter out) {
        out.println("gateway ready socket=" + file);
        out.flush();
    }

    private void stop(SocketFile socket, SocketServer server, Runnable drain) {
        socket.allowReplacement();
        drain.run();
        if (path == null) {
            server.close(); // no gateway will follow at a temporary socket
        } else {
            server.stop();
        }
    }

    private SocketFile bindAfterHandover(Path file) throws IOException {
        for (long left = HANDOVER_LIMIT.dividedBy(HANDOVER_CHECK); ; left--) {
            try {
                return SocketFile.bind(file, Optional.ofNullable(group));
            } catch (BindException e) {
                if (left == 0) {
                    throw e;
                }
                LockSupport.parkNanos(HANDOVER_CHECK.toNanos());
            }
        }
    }

    private SocketFile bind(Path file, Optional<TemporaryDirectory> temporary) {
        try {
            return temporary.isPresent()
                    ? SocketFile.bind(file, Optional.ofNullable(group), temporary.get())
                    : bindAfterHandover(file);
        } catch (IOException e) {
            String reason = e instanceof FileSystemException
                    ? "its directory must exist, and be writable for " + HostUser.name()
                    : e.getMessage();
            throw new FatalException(
                    ExitCode.CONFIGURATION, "cannot create the socket " + file + ", since " + reason, e);
        }
    }
}
