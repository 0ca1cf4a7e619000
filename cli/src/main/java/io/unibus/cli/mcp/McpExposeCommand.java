package io.unibus.cli.mcp;

import io.unibus.cli.call.ServingCommand;
import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.options.HttpTargetConverter;
import io.unibus.cli.peer.ServingLoop;
import io.unibus.cli.peer.StderrNotices;
import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.gateway.forward.HttpTarget;
import io.unibus.mcp.ExposedServer;
import io.unibus.mcp.McpService;
import io.unibus.mcp.RootsPolicy;
import io.unibus.mcp.http.HttpExposure;
import io.unibus.mcp.stdio.StdioExposure;
import java.util.ArrayList;
import java.util.List;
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
            "Members use the server with `unibus mcp connect`. COMMAND is started once for each"
                    + " client, without a shell. When the client exits, that process and its children are"
                    + " stopped. The standard error of the server appears in this log. The server runs with your"
                    + " permissions, and each allowed member can use all its tools."
        },
        footer = {
            "",
            "Examples:",
            "  unibus mcp expose team.chat files -- npx -y @modelcontextprotocol/server-filesystem /srv/docs",
            "  unibus mcp expose team.chat db --allow Alice --concurrency 2 -- ./db-server",
            "  unibus mcp expose team.chat wiki --http http://127.0.0.1:8000/mcp"
        })
final class McpExposeCommand extends ServingCommand {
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
            names = "--http",
            paramLabel = "URL",
            converter = HttpTargetConverter.class,
            description = "Relay to the Streamable HTTP server at this URL, instead of starting a command.")
    private @Nullable HttpTarget http;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            converter = ArgumentConverters.ToCount.class,
            description = "Serve this many clients at once. Default: 16.")
    private long concurrency = 16;

    @Option(
            names = "--allow",
            paramLabel = "MEMBER",
            description = "Serve only this member, specified by public key or signed name. Can be repeated."
                    + " Default: all members.")
    private List<String> allowed = List.of();

    @Option(
            names = "--pass-roots",
            description = "Pass each client's roots (its open folders) to the server. A file server then lets the"
                    + " client choose any folder of this machine. Default: the server gets no roots.")
    private boolean passesRoots;

    @Option(
            names = "--description",
            paramLabel = "TEXT",
            description = "A description that members see in `unibus who`.")
    private String description = "";

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        if (command.isEmpty() == (http == null)) {
            throw new ParameterException(spec.commandLine(), "name the server: either -- COMMAND or --http URL");
        }
        StderrNotices notices = notices();
        if (http == null) {
            ServiceOffer offer = stdioOffer();
            expose(identity, notices, List.of(offer), stdioServer(offer, notices));
        } else {
            HttpExposure server = new HttpExposure(http.url(), clients(), roots(), notices::tell);
            expose(identity, notices, server.offers(new McpService(name, McpService.Form.HTTP), description), server);
        }
    }

    private ServiceOffer stdioOffer() {
        return ServiceOffer.named(new McpService(name, McpService.Form.STDIO).service())
                .description(description)
                .concurrency(clients());
    }

    private RootsPolicy roots() {
        return passesRoots ? RootsPolicy.PASS : RootsPolicy.WITHHOLD;
    }

    private int clients() {
        return (int) Math.min(concurrency, Integer.MAX_VALUE);
    }

    private ExposedServer stdioServer(ServiceOffer offer, StderrNotices notices) {
        requireProgram(command.get(0));
        return new StdioExposure(new ServerProgram(command), offer.concurrency(), roots(), notices::tell);
    }

    /** Serves until a signal comes or the room is lost, and closes the server. */
    private void expose(Identity identity, StderrNotices notices, List<ServiceOffer> offers, ExposedServer server) {
        serveInRoom(identity, notices, (bus, room) -> {
            List<ServiceHandle> offered = new ArrayList<>();
            try (server) {
                try {
                    ServingLoop.run(bus, notices, () -> {
                        offers.forEach(offer -> offered.add(room.serve(limited(offer, room), server)));
                        err().println("exposing " + name + " in "
                                + room.subject().value());
                        err().flush();
                    });
                } finally {
                    offered.forEach(ServiceHandle::close);
                }
            }
        });
    }

    private ServiceOffer limited(ServiceOffer offer, BusRoom room) {
        return allowed.isEmpty() ? offer : offer.allow(members(room, allowed));
    }
}
