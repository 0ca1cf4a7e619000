package io.unibus.cluster.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNetwork;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Proc;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Retries;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SetbackException;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Timeline;
import io.unibus.cluster.Unibus;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Takes secured clusters through each shape of a cut, and judges calls, jobs, {@code check} and {@code safe-to-stop}. */
@Tag("alone")
final class CutShapesIT {
    /** Covers the move of the peers, and the elections that end at a node with routes to all others. */
    private static final Duration WORK_BOUND = Duration.ofSeconds(50);

    private static final Duration ROUTES_BOUND = Duration.ofSeconds(20);

    /** Outlasts the time after which a node without a majority advises its peers to move. */
    private static final Duration ADVICE = Duration.ofSeconds(20);

    private static final int WARNING = 1;
    private static final int CRITICAL = 2;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Identity admin = Identity.generate(Randoms.secure(Settings.random()));

    private enum Harm {
        DROPPED,
        RESET,
        /** Only the packets from the first node of a link to the second are dropped. */
        ONE_WAY
    }

    private record Link(int from, int to) {
        void cut(ClusterNetwork network, Harm harm) {
            switch (harm) {
                case DROPPED -> {
                    network.cut(from, to);
                    network.cut(to, from);
                }
                case RESET -> {
                    network.reject(from, to);
                    network.reject(to, from);
                }
                case ONE_WAY -> network.cut(from, to);
            }
        }

        String gap() {
            return "between node" + Math.min(from, to) + " and node" + Math.max(from, to);
        }
    }

    @Test
    void threeNodesPassThroughEachShape() {
        Cluster cluster = start(3);
        int round = 0;
        for (Harm harm : Harm.values()) {
            // Each harm gives the nodes other roles, since their names decide which one yields.
            int one = ++round;
            int other = 1 + one % 3;
            int third = 1 + other % 3;
            Link first = new Link(one, other);

            withCut(cluster, harm, List.of(first), peers -> {
                awaitWork(peers);
                cluster.nodes().forEach(node -> requireCheck(cluster, node, WARNING, first.gap()));
                assertThat(refusal(cluster, third)).contains("no route " + first.gap());
                cluster.awaitSafeToStop(cluster.node(one), cluster.node(third));
            });
            withCut(cluster, harm, List.of(first, new Link(one, third)), peers -> {
                awaitWork(peers);
                requireCheck(cluster, cluster.node(one), CRITICAL, "no quorum");
                requireCheck(cluster, cluster.node(other), WARNING, "node" + one + " does not answer");
                assertThat(refusal(cluster, other)).contains("node" + one + " is missing");
                cluster.awaitSafeToStop(cluster.node(one), cluster.node(third));
            });
            withCut(cluster, harm, List.of(first, new Link(other, third), new Link(third, one)), peers -> {
                for (ClusterNode node : cluster.nodes()) {
                    requireCheck(cluster, node, CRITICAL, "no quorum");
                    assertThat(refusal(cluster, node.number())).contains("no quorum");
                }
                peers.requireNoJobAccepted();
                if (harm == Harm.RESET) { // each node looks like the last that runs
                    Await.pause(ADVICE);
                    peers.requireCallsWithinFirstNode();
                }
            });
        }
    }

    @Test
    void fiveNodesPassThroughTwoShapes() {
        Cluster cluster = start(5);

        List<Link> two = List.of(new Link(1, 2), new Link(3, 4));
        withCut(cluster, Harm.DROPPED, two, peers -> {
            awaitWork(peers);
            cluster.nodes()
                    .forEach(node -> requireCheck(
                            cluster,
                            node,
                            WARNING,
                            two.get(0).gap() + ", nor " + two.get(1).gap()));
            assertThat(refusal(cluster, 5))
                    .contains(two.get(0).gap(), two.get(1).gap());
            cluster.awaitSafeToStop(cluster.node(1), cluster.node(5));
        });

        List<Link> minority = Stream.of(1, 2)
                .flatMap(from -> Stream.of(3, 4, 5).map(to -> new Link(from, to)))
                .toList();
        withCut(cluster, Harm.RESET, minority, peers -> {
            awaitWork(peers);
            requireCheck(cluster, cluster.node(1), CRITICAL, "no quorum");
            requireCheck(cluster, cluster.node(3), WARNING, "node1 and node2 do not answer");
            assertThat(refusal(cluster, 3)).contains("node1 and node2 are missing");
            cluster.awaitSafeToStop(cluster.node(1), cluster.node(3));
        });
    }

    private Cluster start(int size) {
        Cluster cluster = scenario.aCluster()
                .withNodes(size)
                .withPartitions()
                .secured()
                .start()
                .awaitReady();
        cluster.awaitReplicas(size);
        cluster.addAdmin(admin.endpoint());
        cluster.awaitKnown(admin);
        return cluster;
    }

    /** Connects peers to all nodes, judges the cluster during a cut, and requires that all is well after it. */
    private void withCut(Cluster cluster, Harm harm, List<Link> links, Consumer<SpreadPeers> judgment) {
        List<Proc> servers =
                cluster.nodes().stream().map(node -> node.process().child()).toList();
        try (SpreadPeers peers = SpreadPeers.on(cluster, admin)) {
            peers.awaitWork();
            awaitHealthy(cluster);
            Timeline.print("cutting " + links + ": " + harm);
            links.forEach(link -> link.cut(cluster.network(), harm));
            judgment.accept(peers);

            cluster.heal();
            Duration routes = Await.until("all routes", HangLimit.DURATION, () -> haveAllRoutes(cluster));
            Timeline.print("the routes were back after " + routes.toMillis() + " ms");
            FullTier.requireWithin("the return of the routes", routes, ROUTES_BOUND);
            peers.awaitWork();
            awaitHealthy(cluster);
            peers.requireEachJobRanOnce();
        }
        assertThat(servers).allMatch(Proc::isRunning);
    }

    private static void awaitWork(SpreadPeers peers) {
        Duration took = peers.awaitWork();
        Timeline.print("all peers heard each other after " + took.toMillis() + " ms");
        FullTier.requireWithin("calls and jobs between all peers", took, WORK_BOUND);
    }

    private static boolean haveAllRoutes(Cluster cluster) {
        Await.pause(Duration.ofMillis(200));
        return cluster.node(1).status().flatMap(status -> status.object("cluster")).stream()
                        .flatMap(state -> state.objects("nodes").stream())
                        .filter(node -> node.strings("links").size() == cluster.size() - 1)
                        .count()
                == cluster.size();
    }

    private static void awaitHealthy(Cluster cluster) {
        for (ClusterNode node : cluster.nodes()) {
            Retries.value(
                    node + " to be healthy",
                    () -> node.status()
                            .flatMap(status -> status.object("health"))
                            .filter(health -> health.objects("problems").isEmpty())
                            .orElseThrow(() -> new SetbackException(
                                    node.getAsOperator("/status").toString())));
        }
    }

    /** Waits until {@code check} says something, with at least that exit code. */
    private static void requireCheck(Cluster cluster, ClusterNode node, int state, String text) {
        Unibus.Result result = Retries.value("the check of " + node + " to say " + text, () -> {
            Unibus.Result said = cluster.on(node, "check", "--data-dir=" + node.dataDirectory());
            return Optional.of(said)
                    .filter(it -> it.output().contains(text))
                    .orElseThrow(() -> new SetbackException(said.output() + said.errors()));
        });
        Timeline.print(result.output().strip());
        assertThat(result.exitCode()).isBetween(state, CRITICAL);
    }

    /** Requires that {@code safe-to-stop} refuses the stop of a node on its host, and returns its output. */
    private static String refusal(Cluster cluster, int number) {
        ClusterNode node = cluster.node(number);
        Unibus.Result result = cluster.on(node, "cluster", "safe-to-stop", "--data-dir=" + node.dataDirectory());
        assertThat(result.exitCode()).as(result.output()).isNotZero();
        return result.output() + result.errors();
    }
}
