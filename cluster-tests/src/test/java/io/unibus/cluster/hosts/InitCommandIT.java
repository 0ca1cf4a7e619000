package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.invitation.InvitationString;
import io.unibus.cluster.ClusterNetwork;
import io.unibus.cluster.LoopbackNetwork;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests three hosts that were set up only as {@code unibus init} says. */
final class InitCommandIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void hostsFormAClusterThatLetsInProvenUsersOnly() throws IOException {
        LoopbackNetwork network = LoopbackNetwork.unused();
        String hosts = network.host(1) + "," + network.host(2) + "," + network.host(3);
        Path secret = scenario.directory("etc-1").resolve("cluster.key");
        List<NodeProcess> nodes = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            Path directory = Files.createDirectory(scenario.directory("etc-" + number));
            if (number > 1) {
                Files.copy(secret, directory.resolve("cluster.key"));
            }
            Unibus.Result result = scenario.unibus()
                    .run("init", "--host=" + network.host(number), "--cluster=" + hosts, "--dir=" + directory);
            assertThat(result.exitCode()).as(result.errors()).isZero();
            nodes.add(scenario.aNode()
                    .in(scenario.directory("data-" + number))
                    .http(network.host(number) + ":" + ClusterNetwork.HTTP_PORT)
                    .nats(network.nats(number))
                    .withOwnBusAuth()
                    .with("--config", directory.resolve("node.properties").toString(), "--name", "host-" + number)
                    .start());
        }
        Path admin = scenario.directory("admin.seed");
        assertThat(scenario.unibus().run("identity", "new", admin.toString()).exitCode())
                .isZero();
        String data = "--data-dir=" + scenario.directory("data-2");
        String endpoint = Identity.load(admin).endpoint().nkey();
        Unibus unibus = scenario.unibus();
        Unibus.Result added = unibus.run( // while the nodes still join
                unibus.builder(List.of("user", "add", endpoint, "--handle=admin", "--admin", data)),
                HangLimit.DURATION);
        assertThat(added.exitCode()).as(added.errors()).isZero();
        assertThat(scenario.directory("data-2").resolve("unibus.db")).doesNotExist();
        nodes.forEach(node -> assertThat(node.awaitReady().replicas()).isEqualTo(3));
        Path ca = Files.writeString(
                scenario.directory("ca.pem"), scenario.unibus().run("ca", data).output());
        List<String> asking = List.of(
                "room",
                "list",
                "--all",
                "--url=https://" + network.host(3) + ":" + ClusterNetwork.HTTP_PORT,
                "--ca=" + ca);
        assertThat(ask(asking, admin).exitCode()).isZero();
        Path stranger = scenario.directory("stranger.seed");
        scenario.unibus().run("identity", "new", stranger.toString());
        assertThat(ask(asking, stranger).errors()).contains("user-unknown");

        String string = unibus.run("invite", "--name=alice", "--admin", data).output();
        assertThat(InvitationString.parse(string).urls()).hasSize(3);
        String profile = "--profile=" + scenario.directory("alice");
        Unibus.Result joined = unibus.run("join", string, profile);
        assertThat(joined.exitCode()).as(joined.errors()).isZero();
        assertThat(unibus.run("invite", "list", profile).output()).containsPattern("alice +admin +- +1/1 +used");
    }

    private Unibus.Result ask(List<String> words, Path identity) {
        List<String> all = new ArrayList<>(words);
        all.add("--identity=" + identity);
        return scenario.unibus().run(all.toArray(String[]::new));
    }
}
