package io.unibus.cluster.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.ClusterNetwork;
import io.unibus.cluster.Command;
import io.unibus.cluster.LoopbackNetwork;
import io.unibus.cluster.NamespaceNetwork;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the network whose paths other tests cut. */
final class NamespaceNetworkIT {
    @Test
    void packetsVanishBetweenTwoNodesWhenTheirPathIsCutAndReturnWhenItHeals() {
        try (NamespaceNetwork network = NamespaceNetwork.of(3, LoopbackNetwork.unused())) {
            assertThat(canConnect(network, 1, 2)).isTrue();
            assertThat(canConnect(network, 2, 1)).isTrue();

            network.cut(1, 2);
            network.cut(2, 1);
            assertThat(canConnect(network, 1, 2)).isFalse();
            assertThat(canConnect(network, 2, 1)).isFalse();
            assertThat(canConnect(network, 1, 3)).isTrue();
            assertThat(canConnect(network, 3, 2)).isTrue();

            network.heal();
            assertThat(canConnect(network, 1, 2)).isTrue();
        }
    }

    @Test
    void packetsArriveLateOnSlowLinks() {
        try (NamespaceNetwork network = NamespaceNetwork.of(2, LoopbackNetwork.unused())) {
            network.slowAll();

            long begin = System.nanoTime();
            assertThat(canConnect(network, 1, 2, HangLimit.SECONDS)).isTrue();
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(ClusterNetwork.SLOW_ROUND_TRIP);
        }
    }

    /** Returns whether packets go both ways. Nothing listens there, so the answer is a refusal. */
    private static boolean canConnect(NamespaceNetwork network, int from, int to) {
        return canConnect(network, from, to, 1);
    }

    private static boolean canConnect(NamespaceNetwork network, int from, int to, int seconds) {
        String[] address = network.clusterAddress(to).split(":", -1);
        List<String> command = new ArrayList<>(network.on(from));
        command.addAll(List.of("timeout", Integer.toString(seconds), "bash", "-c"));
        command.add("exec 3<>/dev/tcp/%s/%s".formatted(address[0], address[1]));
        String problem = Command.problemOf(command);
        return problem.contains("refused");
    }
}
