package io.unibus.cli.mcp;

import io.unibus.cli.call.BusRoomCommand;
import io.unibus.cli.gateway.LoopbackListener;
import io.unibus.cli.gateway.TokenFile;
import io.unibus.cli.options.TimeConverters;
import io.unibus.cli.peer.ServingLoop;
import io.unibus.cli.peer.StderrNotices;
import io.unibus.cli.terminal.ExitHook;
import io.unibus.cli.terminal.InheritedInput;
import io.unibus.cli.terminal.PipeWatcher;
import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.gateway.loopback.BearerToken;
import io.unibus.gateway.loopback.LoopbackAddress;
import io.unibus.gateway.loopback.LoopbackServer;
import io.unibus.mcp.McpService;
import io.unibus.mcp.RemoteServer;
import io.unibus.mcp.http.HttpRelay;
import io.unibus.mcp.stdio.StdioBridge;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code unibus mcp connect}: stands in for an MCP server that a member of a room exposes. */
@Command(
        name = "connect",
        description = {
            "Connect an assistant to an MCP server that a member of an encrypted room exposes.",
            "",
            "Add this command to the assistant's configuration as a stdio server, or pass --http. To prevent"
                    + " impersonation, it remembers who offered NAME when you first used it, and connects only to those"
                    + " members. When the server is lost, open requests fail, and the next request finds a server again."
        },
        footer = {
            "",
            "Examples:",
            "  unibus mcp connect team.chat files",
            "  unibus mcp connect team.chat db --from Bob",
            "  unibus mcp connect team.chat wiki --http 127.0.0.1:8422 --token-file token"
        })
final class McpConnectCommand extends BusRoomCommand {
    @Parameters(index = "1", paramLabel = "NAME", description = "The name that the server is exposed under.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String name;

    @Option(
            names = "--from",
            paramLabel = "MEMBER",
            description = "Use only the server of this member, specified by public key or signed name. Can be repeated."
                    + " Default: the member that offered it first. If several did, name one.")
    private List<String> workers = List.of();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = TimeConverters.ToDuration.class,
            description =
                    "Over stdio, let a request wait this long for a node and a server with a free slot. Default: 10s.")
    private Duration timeout = Duration.ofSeconds(10);

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            description =
                    "Speak Streamable HTTP at /mcp of this loopback address, for a server that is exposed with --http.")
    private @Nullable String http;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description =
                    "With --http: file with the bearer token that clients must send. It is created if it is missing.")
    private @Nullable Path tokenFile;

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        if (http == null && tokenFile == null) {
            overStdio(identity, new McpService(name, McpService.Form.STDIO));
        } else if (http != null && tokenFile != null) {
            overHttp(
                    identity,
                    new McpService(name, McpService.Form.HTTP),
                    LoopbackListener.address(http),
                    TokenFile.open(tokenFile));
        } else {
            throw new ParameterException(
                    spec.commandLine(), "--http and --token-file go together: give both, or neither for stdio");
        }
    }

    private void overHttp(Identity identity, McpService service, LoopbackAddress address, BearerToken token) {
        StderrNotices notices = notices();
        inRoom(identity, notices, (bus, room) -> {
            HttpRelay relay = new HttpRelay(serverIn(room, service), service);
            try (LoopbackServer server = LoopbackListener.start(address, HttpRelay.LIMITS, token, relay)) {
                ServingLoop.run(bus, notices, () -> {
                    spec.commandLine().getOut().println("mcp ready http=" + server.url() + HttpRelay.PATH);
                    spec.commandLine().getOut().flush();
                });
            }
        });
    }

    private void overStdio(Identity identity, McpService service) {
        StderrNotices notices = notices();
        LateConnection connection =
                new LateConnection(() -> connect(identity, notices), bus -> serverIn(roomIn(bus), service));
        StdioBridge bridge =
                new StdioBridge(connection, timeout, new FileOutputStream(FileDescriptor.out), notices::tell);
        Runnable end = () -> {
            bridge.close();
            connection.close();
        };
        try (PipeWatcher pipe = new PipeWatcher(bridge::close)) {
            pipe.start();
            ExitHook.during(
                    () -> {
                        bridge.run(InheritedInput.open());
                        return true;
                    },
                    end);
        } finally {
            end.run();
        }
    }

    private RemoteServer serverIn(BusRoom room, McpService service) {
        requireCall(room, peer().identity(), service.service());
        return new RemoteServer(
                room, service, List.of(members(room, workers)), peer().state().get());
    }
}
