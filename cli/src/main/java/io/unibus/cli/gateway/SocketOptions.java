package io.unibus.cli.gateway;

import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.Peer;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.program.OperatingSystem;
import io.unibus.cli.program.Version;
import io.unibus.cli.terminal.ExitHook;
import io.unibus.client.ClientListener;
import io.unibus.client.HostUser;
import io.unibus.client.UnibusClient;
import io.unibus.gateway.Gateway;
import io.unibus.gateway.socket.SocketFile;
import io.unibus.gateway.socket.SocketServer;
import io.unibus.gateway.socket.SocketSettings;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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

    /** The longest path of a directory that leaves space for a temporary directory with a socket. */
    private static final int MAX_PARENT_BYTES = 60;

    @Option(
            names = "--socket",
            paramLabel = "FILE",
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
            description =
                    "After --, a program that shares the gateway with its children. The gateway ends with its exit code.")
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
    int serve(Supplier<Peer> resolve, BiFunction<Peer, ClientListener, UnibusClient> connect, PrintWriter out) {
        OperatingSystem.requireUnix("a gateway that programs share");
        Duration silence = frozenAfter == null ? DEFAULT_SILENCE : frozenAfter;
        if (silence.compareTo(SHORTEST_SILENCE) < 0) {
            throw new FatalException(ExitCode.USAGE, "--frozen-after must be at least 1s");
        }
        CompletableFuture<Peer> peer = new CompletableFuture<>();
        SocketSettings settings =
                new SocketSettings(() -> peer.join().identity().seedDigest(), ProgramWatch::of, silence);
        Path file = path == null ? temporaryPath() : path;
        Optional<Path> temporary = path == null ? Optional.of(file) : Optional.empty();
        try (CommandGuard guard = command.isEmpty() ? CommandGuard.none() : CommandGuard.start(temporary);
                SocketFile socket = bind(file);
                Gateway gateway = Gateway.start(Version.current(), listener -> {
                    peer.complete(resolve.get());
                    return connect.apply(peer.join(), listener);
                });
                SocketServer server = SocketServer.start(gateway, socket, settings)) {
            return ExitHook.during(() -> run(gateway, file, guard, out), server::stop);
        }
    }

    private int run(Gateway gateway, Path file, CommandGuard guard, PrintWriter out) {
        gateway.awaitConnection();
        if (!command.isEmpty()) {
            return GatewayChild.start(command, file, guard).await(gateway);
        }
        out.println("gateway ready socket=" + file);
        out.flush();
        gateway.awaitEnd();
        return 0;
    }

    /** Returns a path in a directory of this user, so that no other one can take the place of a gateway that was killed. */
    private Path temporaryPath() {
        try {
            Path directory = Files.createTempDirectory(temporaryParent(), "unibus-");
            directory.toFile().deleteOnExit();
            if (group != null) {
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
            }
            return directory.resolve("socket");
        } catch (IOException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "cannot create " + e.getMessage() + " for the socket: give --socket FILE",
                    e);
        }
    }

    /** Returns {@code TMPDIR} if a socket can be made below it, and otherwise Java's temporary directory. */
    private Path temporaryParent() {
        return Optional.ofNullable(System.getenv("TMPDIR"))
                .filter(name -> group == null) // often only its owner may enter it
                .filter(name -> name.getBytes(StandardCharsets.UTF_8).length <= MAX_PARENT_BYTES)
                .map(File::new)
                .filter(directory -> directory.isAbsolute() && directory.isDirectory() && directory.canWrite())
                .map(File::toPath)
                .orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir")));
    }

    private SocketFile bind(Path file) {
        try {
            return SocketFile.bind(file, Optional.ofNullable(group));
        } catch (IOException e) {
            String reason = e instanceof FileSystemException
                    ? "its directory must exist, and be writable for " + HostUser.name()
                    : e.getMessage();
            throw new FatalException(
                    ExitCode.CONFIGURATION, "cannot create the socket " + file + ", since " + reason, e);
        }
    }
}
