package io.unibus.node.cli.mcp;

import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.mcp.ExposedServer;
import io.unibus.mcp.McpService;
import io.unibus.mcp.stdio.StdioServer;
import io.unibus.node.cli.call.BusRoomCommand;
import io.unibus.node.cli.options.ArgumentConverters;
import io.unibus.node.cli.peer.StderrNotices;
import io.unibus.node.cli.terminal.ProcessSignals;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code unibus mcp expose}: offers an MCP server to a room. */
@Command(
        name = "expose",
        description = {
            "Offer an MCP server to the members of an encrypted room, until Ctrl-C.",
            "",
            "Each client gets a process of its own, started without a shell, which ends with all that it has started"
                    + " when the client goes. Its standard error appears here."
        },
        footer = {
            "",
            "Examples:",
            "  unibus mcp expose team files -- npx -y @modelcontextprotocol/server-filesystem /srv/docs",
            "  unibus mcp expose team db --allow Alice --concurrency 2 -- ./db-server"
        })
final class McpExposeCommand extends BusRoomCommand {
    @Parameters(index = "1", paramLabel = "NAME", description = "The name that clients use.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String name;

    @Parameters(
            index = "2..*",
            arity = "0..*",
            paramLabel = "COMMAND",
            description = "The server's program and its arguments, after --.")
    private List<String> command = List.of();

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            converter = ArgumentConverters.ToCount.class,
            description = "Serve this many clients at once. Default: 16.")
    private long concurrency = 16;

    @Option(
            names = "--allow",
            paramLabel = "MEMBER",
            description = "Serve only this member, by endpoint or signed name; repeatable. Default: all.")
    private List<String> allowed = List.of();

    @Option(names = "--description", paramLabel = "TEXT", description = "Shown by `unibus who`.")
    private String description = "";

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        StderrNotices notices = notices();
        ServiceOffer offer = offer(McpService.Form.STDIO);
        expose(identity, notices, offer, stdioServer(offer, notices));
    }

    private ServiceOffer offer(McpService.Form form) {
        return ServiceOffer.named(new McpService(name, form).service())
                .description(description)
                .concurrency((int) Math.min(concurrency, Integer.MAX_VALUE));
    }

    private ExposedServer stdioServer(ServiceOffer offer, StderrNotices notices) {
        if (command.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "the server is missing: write its command after --");
        }
        requireProgram(command.get(0));
        return new StdioServer(new ServerProgram(command), offer.concurrency(), notices::tell);
    }

    /** Serves until a signal comes or the room is lost, and closes the server. */
    private void expose(Identity identity, StderrNotices notices, ServiceOffer offer, ExposedServer server) {
        inRoom(identity, notices, (bus, room) -> {
            AtomicReference<@Nullable RuntimeException> loss = new AtomicReference<>();
            notices.onEnd((lost, reason) -> {
                loss.set(reason);
                bus.stop();
            });
            try (server) {
                serve(bus, room, allowed.isEmpty() ? offer : offer.allow(members(room, allowed)), server);
            }
            RuntimeException reason = loss.get();
            if (reason != null) {
                throw reason;
            }
        });
    }

    private void serve(UnibusClient bus, BusRoom room, ServiceOffer offer, ExposedServer server) {
        List.of("TERM", "INT").forEach(signal -> ProcessSignals.handle(signal, bus::stop));
        ServiceHandle offered = room.serve(offer, server);
        try (offered) {
            err().println("exposing " + name + " in " + room.subject().value());
            err().flush();
            bus.run();
        }
    }
}
