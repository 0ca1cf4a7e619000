package io.unibus.node.cli.monitor;

import io.unibus.cli.gateway.LoopbackListener;
import io.unibus.cli.gateway.PageCommand;
import io.unibus.cli.options.NodeChoice;
import io.unibus.cli.options.Peer;
import io.unibus.cli.options.PeerOptions;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.ProblemException;
import io.unibus.gateway.loopback.LoopbackAddress;
import io.unibus.gateway.loopback.LoopbackServer;
import io.unibus.gateway.loopback.OneTimeLink;
import java.nio.file.Files;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code unibus console}: serves the console to the browser of an admin, or of a node's user. */
@Command(
        name = "console",
        description = {
            "Watch a node and its cluster in a browser.",
            "",
            "Prints a link that works once, and serves the page until Ctrl-C. It only reads. With an admin's identity it"
                    + " works on any machine, and asks another node when one is lost. With --data-dir, or if you have no"
                    + " identity, it shows the node on this host: that needs neither an admin nor a quorum."
        },
        footer = {
            "",
            "Examples:",
            "  unibus console",
            "  unibus console --data-dir /var/lib/unibus",
            "  unibus console --url https://10.0.0.2:8420 --ca ca.pem --identity admin.seed"
        })
public final class ConsoleCommand extends PageCommand {
    @Mixin
    private final PeerOptions options = new PeerOptions();

    @Override
    public void run() {
        LoopbackAddress address = LoopbackListener.address(http);
        OneTimeLink link = new OneTimeLink("unibus console");
        ConsoleProxy proxy =
                new ConsoleProxy(isForHost() ? connectToHost()::get : connect(options.resolve())::get, link);
        // The proxy asks for the link's key itself, since the page's files need none.
        try (LoopbackServer server =
                LoopbackListener.start(address, LoopbackServer.Limits.ofBody(0), exchange -> {}, proxy)) {
            announce(link.to(server.url()));
            new CountDownLatch(1).await(); // until a signal ends the process
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isForHost() {
        NodeChoice node = options.node();
        return Stream.of("--identity", "--profile", "--url").noneMatch(node::isGiven)
                && (node.isGiven("--data-dir") || (!options.hasIdentity() && Files.exists(node.directory())));
    }

    private HostReader connectToHost() {
        options.node().addressInDirectory().statusClient().get("/console/activity"); // fails before there is a link
        return new HostReader(options.node().directory());
    }

    private static AdminReader connect(Peer admin) {
        AdminReader nodes = new AdminReader(admin);
        try {
            nodes.get("/users?limit=1"); // for admins only, whereas anybody on a node's host gets the status
        } catch (ProblemException e) {
            if (!e.hasCode("admin-only")) {
                throw e;
            }
            throw new FatalException(
                    ExitCode.UNEXPECTED,
                    "the console is for admins, and " + admin.identity().endpoint()
                            + " is none: name an admin with --profile or --identity, or on a node's host give --data-dir",
                    e);
        }
        nodes.get(AdminReader.STATUS); // learns the other nodes
        return nodes;
    }
}
