package io.unibus.node.cli.mcp;

import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.mcp.McpService;
import io.unibus.mcp.RemoteServer;
import io.unibus.mcp.stdio.StdioBridge;
import io.unibus.node.cli.call.BusRoomCommand;
import io.unibus.node.cli.options.ArgumentConverters;
import io.unibus.node.cli.peer.StderrNotices;
import io.unibus.node.cli.terminal.ExitHook;
import io.unibus.node.cli.terminal.PipeWatcher;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code unibus mcp connect}: stands in for an MCP server that a member of a room exposes. */
@Command(
        name = "connect",
        description = {
            "Be, on standard input and output, the MCP server that a member of an encrypted room exposes.",
            "",
            "Name this command in the configuration of an assistant. It remembers which members first offered NAME,"
                    + " and takes others only with --from. When the server is lost, open requests fail, and the next"
                    + " one finds a server again."
        },
        footer = {"", "Examples:", "  unibus mcp connect team files", "  unibus mcp connect team db --from Bob"})
final class McpConnectCommand extends BusRoomCommand {
    @Parameters(index = "1", paramLabel = "NAME", description = "The name that the server is exposed under.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String name;

    @Option(
            names = "--from",
            paramLabel = "MEMBER",
            description = "Take the server only from this member, by endpoint or signed name; repeatable. Default:"
                    + " those that offered it first.")
    private List<String> workers = List.of();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = ArgumentConverters.ToHistoryAge.class,
            description =
                    "Over stdio, let a request wait this long for a node and a server with a free place. Default: 10s.")
    private Duration patience = Duration.ofSeconds(10);

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        overStdio(identity, new McpService(name, McpService.Form.STDIO));
    }

    private void overStdio(Identity identity, McpService service) {
        StderrNotices notices = notices();
        LateConnection connection =
                new LateConnection(() -> connect(identity, notices), bus -> serverIn(roomIn(bus), service));
        StdioBridge bridge =
                new StdioBridge(connection, patience, new FileOutputStream(FileDescriptor.out), notices::tell);
        Runnable end = () -> {
            bridge.close();
            connection.close();
        };
        try (PipeWatcher pipe = new PipeWatcher(bridge::close)) {
            pipe.start();
            ExitHook.during(
                    () -> {
                        bridge.run(System.in);
                        return true;
                    },
                    end);
        } finally {
            end.run();
        }
    }

    private RemoteServer serverIn(BusRoom room, McpService service) {
        return new RemoteServer(
                room, service, List.of(members(room, workers)), peer().state().get());
    }
}
