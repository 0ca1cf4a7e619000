package io.unibus.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.unibus.client.BrowserScript;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Command;
import io.unibus.cluster.PostgresServer;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.MemberName;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Unchanged clients use their servers through ports on three nodes, also while their node is killed. The scripts in {@code
 * src/test/ports} check the results. Needs PostgreSQL, git, Chromium, and Node.js 22 in {@code $MCP_TEST_TOOLS/bin}.
 */
@Tag("alone")
final class PortClientsIT {
    private static final Path SCRIPTS = Path.of("src/test/ports");

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void agentsStayInTheRoomAndNoConnectionBreaksWithTheNode() throws Exception {
        assumeTrue(Command.problemOf(List.of("git", "--version")).isEmpty(), "this test needs git");
        String postgres = PostgresServer.programs(scenario).toString();
        BrowserScript script = BrowserScript.install(
                SCRIPTS.resolve("port-clients.mjs"),
                SCRIPTS,
                Optional.ofNullable(SdkTools.pinned("node").getParent()));
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .with("--bus-auth", "enforce")
                .start()
                .awaitReady();
        Identity alice = Identity.create(scenario.directory("alice.seed"));
        Identity bob = Identity.create(scenario.directory("bob.seed"));
        cluster.addAdmin(alice.endpoint());
        cluster.addAdmin(bob.endpoint());
        cluster.awaitReplicas(3);
        ClusterNode victim = cluster.node(1);
        try (UnibusClient bus =
                UnibusClient.builder(victim.url()).identity(alice).stateless().connect()) {
            bus.createRoom(Optional.of(new Subject("team")), RoomPolicy.DEFAULT, Optional.of(new MemberName("Alice")))
                    .invite(bob.endpoint(), "Bob");
        }
        ProcessBuilder launcher = scenario.unibus().builder(List.of());

        String printed = script.withEnvironment(launcher.environment())
                .on("kill their node", victim::killHost)
                .run(
                        launcher.command().get(0),
                        victim.url().toString(),
                        scenario.root().toString(),
                        postgres);

        System.out.print(printed);
        assertThat(printed).contains("requests came through the room", "no connection broke");
    }
}
