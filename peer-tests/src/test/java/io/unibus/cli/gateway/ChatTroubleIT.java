package io.unibus.cli.gateway;

import io.unibus.client.BrowserScript;
import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceHandle;
import io.unibus.gateway.loopback.LoopbackAddress;
import io.unibus.node.TestNode;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bob's room page, in Chromium, while a service hangs, messages fail, the node is down, and he is removed. The script has the assertions. */
class ChatTroubleIT {
    /** No other test uses this address, so the ports stay free between the two starts. */
    private static final String HOST = "127.83.7.1:0";

    private static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 4 << 20));

    @TempDir
    Path directory;

    private TestNode node;

    @BeforeEach
    void startNode() {
        node = TestNode.start(directory.resolve("data"), Map.of(NodeOption.HTTP, HOST, NodeOption.NATS, HOST));
    }

    @AfterEach
    void stopNode() {
        node.close();
    }

    @Test
    void pageSaysWhatIsWrongAndLosesNothingTyped() throws Exception {
        BrowserScript script = BrowserScript.install(Path.of("src/test/browser/chat-trouble.mjs"));
        Identity bob = Identity.create(directory.resolve("bob.seed"));
        Map<NodeOption, String> samePorts = Map.of(
                NodeOption.HTTP, node.http().getAuthority(),
                NodeOption.NATS, URI.create(node.bus()).getAuthority());
        try (UnibusClient alice = UnibusClient.builder(node.http())
                .identity(Identity.create(directory.resolve("alice.seed")))
                .stateless()
                .connect()) {
            BusRoom room =
                    alice.createRoom(Optional.of(new Subject("team")), KEPT, Optional.of(new MemberName("Alice")));
            room.invite(bob.endpoint(), "Bob");
            room.publish("Hello").join();
            room.publish(new MessageType("text/markdown"), "The **plan**".getBytes(StandardCharsets.UTF_8))
                    .join();
            CompletableFuture<String> output = new CompletableFuture<>();
            ServiceHandle slow = room.serve("slow", call -> {
                call.send(output.get(HangLimit.SECONDS, TimeUnit.SECONDS));
                new CompletableFuture<>().get(HangLimit.SECONDS, TimeUnit.SECONDS);
            });

            try (ChatPage page = pageOf(bob, Optional.of("team"));
                    ChatPage roomless = pageOf(Identity.create(directory.resolve("carol.seed")), Optional.empty())) {
                script.on("print a line", () -> output.complete("page 1"))
                        .on("end the service", slow::close)
                        .on("say more", () -> room.publish("More").join())
                        .on("stop the node", this::stopNode)
                        .on("start the node", () -> node = TestNode.start(directory.resolve("data"), samePorts))
                        .on("remove Bob", () -> room.remove(bob.endpoint()))
                        .run(page.link(), roomless.link());
            }
        }
    }

    private ChatPage pageOf(Identity person, Optional<String> room) {
        return ChatPage.start(
                LoopbackAddress.parse("127.0.0.1:0"),
                room,
                listener -> UnibusClient.builder(node.http())
                        .identity(person)
                        .listener(listener)
                        .stateless()
                        .connect());
    }
}
