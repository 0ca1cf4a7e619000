package io.unibus.cli.gateway;

import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.options.Peer;
import io.unibus.cli.options.PeerOptions;
import io.unibus.cli.peer.RekeyOption;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.program.Version;
import io.unibus.cli.terminal.ExitHook;
import io.unibus.cli.terminal.InheritedInput;
import io.unibus.client.ClientListener;
import io.unibus.client.UnibusClient;
import io.unibus.gateway.Gateway;
import io.unibus.gateway.http.HttpGateway;
import io.unibus.gateway.loopback.Authenticator;
import io.unibus.gateway.loopback.LoopbackAddress;
import io.unibus.gateway.loopback.LoopbackServer;
import io.unibus.gateway.stdio.StdioServer;
import io.unibus.gateway.thread.DaemonThreads;
import io.unibus.gateway.view.GatewayException;
import io.unibus.protocol.MalformedException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExitCodeGenerator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code unibus gateway}: offers the client's operations to a local program. */
@Command(
        name = "gateway",
        description = {
            "Let a program in any language use rooms, calls and jobs as one identity.",
            "",
            "The packages for Python and TypeScript start their own, unless UNIBUS_GATEWAY names a socket."
        },
        footer = {
            "",
            "Examples:",
            "  unibus gateway -- gunicorn -w 8 app:app",
            "  unibus gateway --socket /run/app/unibus.sock",
            "  unibus gateway --stdio --profile bot",
            "  unibus gateway --http 127.0.0.1:8421 --token-file token"
        })
public final class GatewayCommand extends BaseCommand implements IExitCodeGenerator {
    @Option(names = "--stdio", description = "Speak JSON-RPC on standard input and output, until the input ends.")
    private boolean stdio;

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            description = "Serve HTTP on this loopback address, described at /openapi.yaml. Port 0 takes a free one.")
    private @Nullable String http;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "File with the bearer token that HTTP clients must send. It is created if it is missing.")
    private @Nullable Path tokenFile;

    @Mixin
    private final SocketOptions socket = new SocketOptions();

    @Mixin
    private final GraceOption grace = new GraceOption();

    @Mixin
    private final PeerOptions options = new PeerOptions();

    @Mixin
    private final RekeyOption rekeys = new RekeyOption();

    private int exitCode;

    @Override
    public void run() {
        long ways = Stream.of(stdio, http != null, socket.isChosen())
                .filter(given -> given)
                .count();
        if (ways != 1
                || (http == null) != (tokenFile == null)
                || socket.hasStrayArgument(spec.commandLine().getParseResult().originalArgs())) {
            throw new ParameterException(
                    spec.commandLine(),
                    "say how the program reaches the gateway: give --stdio, or else --http with --token-file, or else --socket FILE or -- COMMAND");
        }
        if (stdio && spec.commandLine().getParseResult().hasMatchedOption("--grace")) {
            throw new ParameterException(
                    spec.commandLine(), "with --stdio, the program decides how long it drains: leave out --grace");
        }
        if (stdio) {
            serveStdio();
        } else if (http != null && tokenFile != null) {
            serveHttp(LoopbackListener.address(http), TokenFile.open(tokenFile));
        } else {
            exitCode = socket.serve(options::resolve, this::connectAs, grace, out());
        }
    }

    @Override
    public int getExitCode() {
        return exitCode;
    }

    private void serveHttp(LoopbackAddress address, Authenticator token) {
        try (Gateway gateway = BatchScheduling.watching(Gateway.start(Version.current(), this::connect));
                LoopbackServer server =
                        LoopbackListener.start(address, HttpGateway.LIMITS, token, new HttpGateway(gateway))) {
            gateway.awaitConnection();
            StopSignals.during(
                    () -> {
                        spec.commandLine().getOut().println("gateway ready http=" + server.url());
                        spec.commandLine().getOut().flush();
                        gateway.awaitEnd();
                        return true;
                    },
                    () -> stop(gateway));
        }
    }

    private void stop(Gateway gateway) {
        grace.drainUntilSignal(gateway);
        gateway.close();
    }

    private UnibusClient connect(ClientListener listener) {
        return connectAs(options.resolve(), listener);
    }

    private UnibusClient connectAs(Peer peer, ClientListener listener) {
        return rekeys.applyTo(peer.bus()).listener(listener).connect();
    }

    /** Connects, and gives a code to what is wrong with the options, since the program reads it as the answer to its request. */
    private UnibusClient connectForProgram(ClientListener listener) {
        try {
            return connect(listener);
        } catch (ParameterException | FatalException | MalformedException e) {
            GatewayException coded = new GatewayException(
                    options.hasIdentity() ? "bad-options" : "no-identity", String.valueOf(e.getMessage()));
            coded.addSuppressed(e);
            throw coded;
        }
    }

    private void serveStdio() {
        PrintStream protocol = System.out;
        System.setOut(System.err); // whatever a library prints must not get between the lines
        try (Gateway gateway = BatchScheduling.watching(Gateway.start(Version.current(), this::connectForProgram))) {
            StdioServer server = new StdioServer(gateway, InheritedInput.open(), new FailingOutput(protocol));
            Optional<ProgramProcess> program = ProgramProcess.find();
            program.ifPresent(ProgramSignals::leaveTo);
            Optional<Thread> watch = program.map(found -> DaemonThreads.start(
                    "program-watch", new ProgramWatch(found, gateway::setSuspended, server::programEnded)));
            try {
                ExitHook.during(
                        () -> {
                            server.run();
                            return true;
                        },
                        server::close);
            } finally {
                watch.ifPresent(Thread::interrupt);
            }
            gateway.awaitEnd();
        } catch (GatewayException e) {
            throw e.getSuppressed().length > 0 && e.getSuppressed()[0] instanceof RuntimeException original
                    ? original
                    : e;
        } finally {
            System.setOut(protocol);
        }
    }

    /** Throws the failure that a {@link PrintStream} only remembers. */
    private static final class FailingOutput extends OutputStream {
        private final PrintStream output;

        FailingOutput(PrintStream output) {
            this.output = output;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            output.write(bytes, offset, length);
            if (output.checkError()) { // which flushes
                throw new IOException("standard output is closed");
            }
        }
    }
}
