package io.unibus.cli.port;

import io.unibus.cli.call.ServingCommand;
import io.unibus.cli.options.ArgumentConverters;
import io.unibus.cli.peer.ServingLoop;
import io.unibus.cli.peer.StderrNotices;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.call.CallHandler;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.gateway.forward.HttpTarget;
import io.unibus.gateway.port.PortService;
import io.unibus.gateway.port.ProcessTag;
import io.unibus.gateway.port.TcpExposure;
import io.unibus.gateway.port.TcpTarget;
import io.unibus.gateway.port.a2a.AgentCards;
import io.unibus.gateway.port.a2a.AgentResponder;
import io.unibus.gateway.port.http.ExposedRequest;
import io.unibus.gateway.port.http.HttpPortExposure;
import io.unibus.gateway.port.http.TargetServer;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code unibus port expose}: offers a server to a room. */
@Command(
        name = "expose",
        description = {
            "Offer a server to the members of an encrypted room, until Ctrl-C.",
            "",
            "Members reach TARGET and nothing else. The server sees them as clients on this machine,"
                    + " so it should not trust a client because of its address.",
            "",
            "With a URL as TARGET, the server gets the headers Caller-Endpoint and Caller-Name, and callers reach only the path of that URL and those below it."
        },
        footer = {
            "",
            "Examples:",
            "  unibus port expose team.chat db 127.0.0.1:5432 --allow Alice",
            "  unibus port expose team.chat llm http://127.0.0.1:11434/v1",
            "  unibus port expose team.chat planner http://127.0.0.1:41241 --a2a"
        })
final class PortExposeCommand extends ServingCommand {
    @Parameters(index = "1", paramLabel = "NAME", description = "The name that members connect to.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String name;

    @Parameters(index = "2", paramLabel = "TARGET", description = "The server: HOST:PORT for TCP, or a URL for HTTP.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String target;

    @Option(
            names = "--allow",
            paramLabel = "MEMBER",
            description = "Serve only this member, specified by public key or signed name. Can be repeated."
                    + " Default: all members.")
    private List<String> allowed = List.of();

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            converter = ArgumentConverters.ToCount.class,
            description =
                    "Carry this many connections or HTTP requests at once, and refuse further ones. Default and maximum: "
                            + PortService.MAX_CONNECTIONS + ".")
    private long concurrency = PortService.MAX_CONNECTIONS;

    @Option(
            names = "--description",
            paramLabel = "TEXT",
            description = "A description that members see in `unibus who`.")
    private String description = "";

    @Option(
            names = "--a2a",
            description = "The URL is that of an A2A agent: rewrite its cards, and refuse push notifications.")
    private boolean isAgent;

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        StderrNotices notices = notices();
        if (isAgent || target.contains("://")) {
            overHttp(identity, notices);
        } else {
            overTcp(identity, notices);
        }
    }

    private void overHttp(Identity identity, StderrNotices notices) {
        TargetServer server = httpServer();
        ServiceOffer offer = offer(isAgent ? PortService.Form.A2A : PortService.Form.HTTP);
        HttpPortExposure.Responder responder = ExposedRequest::forward;
        if (isAgent) {
            AgentCards cards = new AgentCards(server, notices::tell);
            responder = new AgentResponder(cards);
            offer = description.isEmpty() ? offer.description(cards.description()) : offer;
        }
        try (HttpPortExposure exposure = new HttpPortExposure(server, responder, notices::tell)) {
            expose(identity, notices, offer, exposure, exposure::close);
        }
    }

    private TargetServer httpServer() {
        try {
            return new TargetServer(HttpTarget.parse(target));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(
                    spec.commandLine(), (isAgent ? "TARGET of --a2a: " : "TARGET: ") + e.getMessage(), e);
        }
    }

    private void overTcp(Identity identity, StderrNotices notices) {
        try (TcpExposure server = new TcpExposure(tcpTarget(), notices::tell)) {
            expose(identity, notices, offer(PortService.Form.TCP), server, server::close);
        }
    }

    private TcpTarget tcpTarget() {
        try {
            return TcpTarget.parse(target);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private ServiceOffer offer(PortService.Form form) {
        if (concurrency > PortService.MAX_CONNECTIONS) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--concurrency is at most " + PortService.MAX_CONNECTIONS
                            + ": for more connections, expose the server under a second name");
        }
        return ServiceOffer.named(new PortService(name, form).service())
                .description(description)
                .concurrency((int) concurrency)
                .bufferLimit(PortService.BUFFER_BYTES);
    }

    /**
     * Serves until a signal comes or the room is lost.
     *
     * @param endConnections runs while the client can still tell the callers
     */
    private void expose(
            Identity identity, StderrNotices notices, ServiceOffer offer, CallHandler server, Runnable endConnections) {
        serveInRoom(identity, notices, (bus, room) -> {
            ServiceOffer limited = allowed.isEmpty() ? offer : offer.allow(members(room, allowed));
            ProcessTag.announce(room);
            ServiceHandle offered = room.serve(limited, server);
            try (offered) {
                ServingLoop.run(bus, notices, () -> {
                    err().println("serving " + name + " in " + room.subject().value());
                    err().flush();
                });
            } finally {
                endConnections.run();
            }
        });
    }
}
