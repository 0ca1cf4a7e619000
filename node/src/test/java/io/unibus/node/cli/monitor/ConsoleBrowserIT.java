package io.unibus.node.cli.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BrowserScript;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.invitation.InvitationRequest;
import io.unibus.gateway.loopback.LoopbackAddress;
import io.unibus.gateway.loopback.LoopbackServer;
import io.unibus.gateway.loopback.OneTimeLink;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Subject;
import io.unibus.protocol.UserRole;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console of one node in Chromium. The assertions are in {@code src/test/browser/console.mjs}. */
class ConsoleBrowserIT {
    @Test
    void consoleShowsItsNodeToItsOwnOriginUntilTheNodeIsLost(@TempDir Path directory) throws Exception {
        BrowserScript script = BrowserScript.install(Path.of("src", "test", "browser", "console.mjs"));
        Path seed = directory.resolve("alice.seed");
        Identity alice = Identity.create(seed);
        try (TestNode node = TestNode.start(
                directory.resolve("data"),
                Map.of(NodeOption.BUS_AUTH, "enforce", NodeOption.HISTORY_MAX_BYTES, "500M"))) {
            node.addUser(alice, "alice", UserRole.ADMIN);
            OneTimeLink link = new OneTimeLink("unibus console");
            try (LoopbackServer console = LoopbackServer.start(
                            LoopbackAddress.parse("127.0.0.1:0"),
                            LoopbackServer.Limits.ofBody(0),
                            exchange -> {},
                            new ConsoleProxy(new HostReader(node.dataDir())::get, link));
                    UnibusClient client = UnibusClient.builder(node.http())
                            .identity(alice)
                            .stateless()
                            .connect()) {
                for (int number = 0; number < 25; number++) {
                    createRoom(client, "team.%02d".formatted(number));
                }
                script.on("create a room", () -> createRoom(client, "team.00-new"))
                        .on("create the last queue that fits", () -> {
                            String options = " --queue --url " + node.http() + " --identity " + seed + " --state "
                                    + directory.resolve("state");
                            CommandRun first = CommandRun.of("room create work" + options);
                            assertThat(first.exitCode()).as(first.err()).isZero();
                            assertThat(CommandRun.of("room create more" + options)
                                            .err())
                                    .contains("history-full");
                        })
                        .on(
                                "invite under a name that is taken",
                                () -> client.invitationStrings()
                                        .create(InvitationRequest.named("alice")
                                                .toRoom(client.room("team.00").id())))
                        .on("stop the node", node::close)
                        .run(link.to(console.url()), node.http().toString());
            }
        }
    }

    private static void createRoom(UnibusClient client, String subject) {
        client.controlPlane()
                .createRoom(CreateRoomRequest.unencrypted(Optional.empty(), Optional.of(new Subject(subject))));
    }
}
