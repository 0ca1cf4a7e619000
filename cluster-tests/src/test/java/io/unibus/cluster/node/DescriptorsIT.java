package io.unibus.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.cluster.Command;
import io.unibus.cluster.Http;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Scenario;
import java.io.File;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a node that has no file descriptors left when its nats-server dies. */
final class DescriptorsIT {
    private static final Duration SHORTAGE = Duration.ofSeconds(5);
    private static final Duration BACK_WITHIN = Duration.ofSeconds(2);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void aShortageIsNoFailureOfTheChildAndIsOverWhenItEnds() {
        scenario.expectError("descriptors");
        NodeProcess node = scenario.aNode().withStableBusPort().start();
        URI url = node.awaitReady().http();
        int open = Optional.ofNullable(new File("/proc/" + node.pid() + "/fd").list())
                .orElseThrow()
                .length;
        limit(node, Integer.toString(open - 8)); // fewer than it has: the child's pipes are closed with it
        node.killChild();
        for (long end = System.nanoTime() + SHORTAGE.toNanos(); System.nanoTime() < end; ) {
            Http.get(url, "/livez"); // each is a connection that cannot be taken
            Await.pause(Duration.ofMillis(100));
        }
        assertThat(node.isAlive()).as(node.log()).isTrue();
        assertThat(node.log()).containsOnlyOnce("nats-server cannot be started");

        limit(node, "4096");
        Duration deaf = Await.until(
                "an answer", BACK_WITHIN, () -> Http.get(url, "/livez").status() == 200);
        Duration unready = Await.until("the node to be ready", BACK_WITHIN, () -> Http.isReady(url));
        System.out.printf(
                "DescriptorsIT: answers after %d ms, ready after %d ms more%n", deaf.toMillis(), unready.toMillis());
    }

    private static void limit(NodeProcess node, String files) {
        Command.run(List.of("prlimit", "--pid", Long.toString(node.pid()), "--nofile=" + files + ":"));
    }
}
