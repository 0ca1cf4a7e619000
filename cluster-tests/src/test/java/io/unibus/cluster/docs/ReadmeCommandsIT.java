package io.unibus.cluster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.ClusterNetwork;
import io.unibus.cluster.OneAddressNetwork;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SdkTools;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Types the commands of the README that {@link ReadmeTourIT} leaves out. {@code dev/full} runs it through {@code dev/like-a-mac}. */
final class ReadmeCommandsIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    @BeforeEach
    void linkTheSourceTree() throws IOException {
        for (String name : List.of("bin", "sdk")) {
            Files.createSymbolicLink(scenario.directory(name), Unibus.root().resolve(name));
        }
    }

    @Test
    void demoRunsToItsEnd() {
        assertThat(type("bin/unibus demo")).isNotBlank();
    }

    @Test
    void jobGetsItsApproval() throws IOException {
        scenario.aNode()
                .in(scenario.directory("unibus-data"))
                .withOwnBusAuth()
                .start()
                .awaitReady();
        type("bin/unibus invite --name alice --admin | bin/unibus join");

        String commands = Readme.blockWith("job answer")
                .replace("$PWD/bin:", "$PWD/bin:'" + SdkTools.pinned("python3").getParent() + "':")
                .replace("# in a terminal of its own", ">/dev/null & trap 'kill $!; wait' EXIT")
                .replaceAll("(.*)# after a moment.*", "until $1 | grep Publish; do sleep 1; done");

        assertThat(type(commands).strip()).contains("Publish GOOD MORNING?").endsWith("\"GOOD MORNING\"");
    }

    @Test
    void trialClusterNeedsOnlyOneAddress() throws IOException {
        OneAddressNetwork network = OneAddressNetwork.reserve();
        scenario.closeAfterwards(network);
        // Only dev/like-a-mac has a network of its own, in which the default ports are free. Later commands must
        // remember the port.
        boolean hasOwnNetwork = Files.exists(Path.of("/Proc"));
        int port = hasOwnNetwork ? 18_421 : network.port(1, ClusterNetwork.HTTP_PORT);
        String commands = Readme.blockWith("unibus-cluster up")
                .replaceAll("(.*)# DEGRADED", "until $1 | grep DEGRADED; do sleep 1; done");

        String output = type((hasOwnNetwork ? "" : "UNIBUS_CLUSTER_PORT=" + port + " ") + commands);

        assertThat(output).contains("killed node1", "All nodes were restarted", "All nodes are stopped");
        assertThat(output.lines().filter(line -> line.startsWith("node1: node ready")))
                .hasSize(3)
                .allMatch(line -> line.contains("http://127.0.0.1:" + port));
    }

    private String type(String commands) {
        ProcessBuilder shell = scenario.unibus().builder(List.of());
        shell.command("/bin/sh", "-euc", commands).directory(scenario.root().toFile());
        shell.environment().put("XDG_CONFIG_HOME", scenario.directory("config").toString());
        shell.environment().put("XDG_STATE_HOME", scenario.directory("state").toString());
        Unibus.Result result = scenario.unibus().run(shell, HangLimit.DURATION.multipliedBy(3));
        assertThat(result.exitCode()).as(result.output() + result.errors()).isZero();
        return result.output();
    }
}
