package io.unibus.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BrowserScript;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Scenario;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.MemberName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two people write in the room page, in Chromium, while the node that both use is killed. The script compares what they see. */
final class ChatFailoverIT {
    private static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 4 << 20));

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final List<Process> chats = new ArrayList<>();

    @Test
    void nothingIsMissingOrTwice() throws Exception {
        BrowserScript script = BrowserScript.install(Path.of("src/test/browser/chat-failover.mjs"));
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        Identity alice = Identity.create(scenario.directory("alice.seed"));
        Identity bob = Identity.create(scenario.directory("bob.seed"));
        cluster.addAdmin(alice.endpoint());
        cluster.addAdmin(bob.endpoint());
        cluster.awaitReplicas(3);
        ClusterNode victim = cluster.node(1);
        try (UnibusClient bus =
                UnibusClient.builder(victim.url()).identity(alice).stateless().connect()) {
            bus.createRoom(Optional.of(new Subject("team")), KEPT, Optional.of(new MemberName("Alice")))
                    .invite(bob.endpoint(), "Bob");
        }

        try {
            assertThat(script.on("kill their node", victim::killHost).run(chat("alice", victim), chat("bob", victim)))
                    .contains("both see the same");
        } finally {
            chats.forEach(Process::destroyForcibly);
        }
    }

    /** Starts {@code unibus chat}, and returns its link. */
    private String chat(String person, ClusterNode node) throws IOException {
        String seed = scenario.directory(person + ".seed").toString();
        Process chat = scenario.unibus()
                .builder(List.of("chat", "team", "--url", node.url().toString(), "--identity", seed))
                .redirectError(scenario.directory(person + ".err").toFile())
                .start();
        chats.add(chat);
        String link = chat.inputReader(StandardCharsets.UTF_8).readLine();
        assertThat(link).startsWith("http://");
        return link;
    }
}
