package io.unibus.cli.port;

import io.unibus.cli.call.BusRoomCommand;
import io.unibus.cli.gateway.TokenFile;
import io.unibus.cli.options.TimeConverters;
import io.unibus.cli.peer.ServingLoop;
import io.unibus.cli.peer.StderrNotices;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.gateway.loopback.BearerToken;
import io.unibus.gateway.loopback.LoopbackAddress;
import io.unibus.gateway.port.PortService;
import io.unibus.gateway.port.RemotePort;
import io.unibus.gateway.port.TcpListener;
import io.unibus.gateway.port.TrustedMembers;
import io.unibus.gateway.port.http.HttpListener;
import io.unibus.protocol.Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code unibus port connect}: stands in, on loopback, for a server that a member of a room exposes. */
@Command(
        name = "connect",
        description = {
            "Listen on this machine for a server that a member of an encrypted room exposes, until Ctrl-C.",
            "",
            "To prevent impersonation, the command remembers who offered NAME when you first used it,"
                    + " and connects only to those members. Without --balance, all connections go to the same"
                    + " instance for as long as it runs.",
            "",
            "An HTTP port refuses a foreign Host or Origin, and --token-file keeps other local users out.",
            "",
            "A TCP port refuses the web pages of other hosts, but checks no token: every user of this machine can use it."
        },
        footer = {
            "",
            "Examples:",
            "  unibus port connect team.chat db --listen 127.0.0.1:15432 --from Bob",
            "  unibus port connect team.chat llm --listen 127.0.0.1:8000 --token-file llm.token"
        })
final class PortConnectCommand extends BusRoomCommand {
    private static final Duration POLL = Duration.ofMillis(250);

    @Parameters(index = "1", paramLabel = "NAME", description = "The name that the server is exposed under.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String name;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            description = "Listen on this loopback address. Default: a free port of 127.0.0.1.")
    private String listen = "127.0.0.1:0";

    @Option(
            names = "--from",
            paramLabel = "MEMBER",
            description = "Use only the server of this member, specified by public key or signed name. Can be"
                    + " repeated. Default: the member that offered it first. If several did, name one.")
    private List<String> workers = List.of();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = TimeConverters.ToDuration.class,
            description = "At the start, wait this long for NAME to be offered. Default: 1m.")
    private Duration timeout = Duration.ofMinutes(1);

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description =
                    "HTTP only: require the token in this file, as a bearer token or in the header Unibus-Token. A missing file is created.")
    private @Nullable Path tokenFile;

    @Option(
            names = "--balance",
            description = "HTTP only: spread requests over all instances, and wait for a free slot.")
    private boolean balances;

    @Option(
            names = "--any-origin",
            description = "TCP only: admit HTTP requests with any Host or Origin, and so those of any web page.")
    private boolean admitsAnyOrigin;

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        LoopbackAddress address = address();
        Optional<BearerToken> token = Optional.ofNullable(tokenFile).map(TokenFile::open);
        StderrNotices notices = notices();
        inRoom(identity, notices, (bus, room) -> {
            RemotePort port = awaitPort(room, notices);
            checkOptions(port.service().form());
            requireCall(room, identity, port.service().service());
            try {
                if (port.service().form() == PortService.Form.TCP) {
                    overTcp(bus, port, address, notices);
                } else {
                    overHttp(bus, port, address, token, notices);
                }
            } catch (IOException e) {
                throw new FatalException(
                        ExitCode.UNAVAILABLE,
                        "cannot listen on " + address + " (" + e.getMessage()
                                + "): stop what uses that address, or choose another with --listen; port 0 takes a free one",
                        e);
            }
        });
    }

    private LoopbackAddress address() {
        try {
            return LoopbackAddress.parse(listen);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--listen: " + e.getMessage(), e);
        }
    }

    /** Waits for the offer, which says what protocol the listener speaks. */
    private RemotePort awaitPort(BusRoom room, StderrNotices notices) {
        List<Endpoint> from = List.of(members(room, workers));
        long start = System.nanoTime();
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                return RemotePort.find(room, name, from, peer().state().get(), notices::tell);
            } catch (CallException e) {
                if (e.code().equals(TrustedMembers.AMBIGUOUS)) {
                    throw new FatalException(ExitCode.USAGE, e.getMessage() + " (" + e.code() + ")", e);
                }
                if (Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) >= 0) {
                    throw new FatalException(ExitCode.UNAVAILABLE, String.valueOf(e.getMessage()), e);
                }
                if (isFirst) {
                    notices.tell(
                            "waiting up to " + timeout.plusMillis(999).toSeconds() + " s, since " + e.getMessage());
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }

    private void checkOptions(PortService.Form form) {
        if (form == PortService.Form.TCP && (tokenFile != null || balances)) {
            throw new ParameterException(
                    spec.commandLine(),
                    name + " is a TCP port, which takes neither --token-file nor --balance:"
                            + " leave them out, or have the server exposed by its http:// URL");
        }
        if (form != PortService.Form.TCP && admitsAnyOrigin) {
            throw new ParameterException(
                    spec.commandLine(),
                    name
                            + " is an HTTP port, which always checks Host and Origin: leave out --any-origin, or have the server exposed by HOST:PORT");
        }
        if (form == PortService.Form.A2A && balances) {
            throw new ParameterException(
                    spec.commandLine(),
                    name + " is an A2A agent, whose tasks must stay with their instance: leave out --balance");
        }
    }

    private void overHttp(
            UnibusClient bus,
            RemotePort port,
            LoopbackAddress address,
            Optional<BearerToken> token,
            StderrNotices notices)
            throws IOException {
        HttpListener.Settings settings = new HttpListener.Settings(token, balances, HttpListener.Limits.DEFAULT);
        try (HttpListener listener = HttpListener.start(address, port, settings, notices::tell)) {
            serve(bus, listener.address(), notices);
        }
    }

    private void overTcp(UnibusClient bus, RemotePort port, LoopbackAddress address, StderrNotices notices)
            throws IOException {
        try (TcpListener listener = TcpListener.start(address, port, admitsAnyOrigin, notices::tell)) {
            notices.tell(name + " is a TCP port, which checks no token: every user of this machine can use it"
                    + (admitsAnyOrigin ? ", and any web page can send to it" : ""));
            serve(bus, listener.address(), notices);
        }
    }

    private void serve(UnibusClient bus, LoopbackAddress address, StderrNotices notices) {
        ServingLoop.run(bus, notices, () -> {
            err().println("listening on " + address);
            err().flush();
        });
    }
}
