package io.unibus.node.health;

import static io.unibus.node.health.Sentences.byNumber;
import static io.unibus.node.health.Sentences.listed;

import io.unibus.bootstrap.Quorum;
import io.unibus.bootstrap.RouteMap;
import io.unibus.bootstrap.health.ClusterState;
import io.unibus.bootstrap.health.ClusterState.BucketState;
import io.unibus.bootstrap.health.Heartbeat;
import io.unibus.node.health.Finding.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the problems of a cluster. */
final class ClusterFindings {
    private static final String WAIT =
            "Replicas catch up by themselves once their nodes run. Before you stop a node: unibus cluster safe-to-stop";
    private static final String ELECTION =
            "Start the nodes that do not run, and wait some seconds for the election. If it lasts, run on a host: unibus verify";

    private ClusterFindings() {}

    /** @param hasQuorum false leaves out what only follows from the loss of the quorum */
    static List<Finding> of(ClusterFacts facts, Optional<Histories> histories, boolean hasQuorum) {
        List<Finding> found = new ArrayList<>();
        ClusterState state = facts.state();
        missingRoutes(state.routes().gaps()).ifPresent(found::add);
        if (!hasQuorum) {
            found.add(lostQuorum(facts));
        } else if (!state.servers().isEmpty()) {
            absentNodes(state).ifPresent(found::add);
            if (state.clusterSize() > 1 && state.metaLeader().isEmpty()) {
                found.add(Finding.warning(
                        Kind.CLUSTER,
                        "The cluster has no meta leader, so no history can be created.",
                        "Wait some seconds for the election. If it lasts, check the network between the nodes."));
            }
            found.addAll(buckets(state));
            histories.ifPresent(all -> found.addAll(histories(all)));
            histories
                    .flatMap(Histories::files)
                    .map(FileState::worst)
                    .filter(stream -> !stream.isWhole())
                    .ifPresent(stream -> found.add(files(stream)));
        }
        facts.conflicts().forEach((key, line) -> found.add(conflict(key, line)));
        differentReplicas(facts.nodes()).ifPresent(found::add);
        for (String trouble : facts.troubles()) {
            found.add(Finding.warning(
                    Kind.CLUSTER,
                    "A node cannot join the cluster: " + trouble + ".",
                    "Correct that on the node, and start it again."));
        }
        return found;
    }

    private static Finding lostQuorum(ClusterFacts facts) {
        ClusterState state = facts.state();
        int answering = state.servers().size();
        int needed = Quorum.majority(state.clusterSize());
        String text;
        if (facts.isolation().isPresent()) {
            text = "This node has disconnected its peers, since "
                    + facts.isolation().get() + ".";
        } else if (answering < needed) {
            text = "Only " + answering + " of " + state.clusterSize() + " nodes "
                    + byNumber(answering, "answers", "answer") + " (" + listed(state.servers())
                    + "), and a quorum needs "
                    + needed + ".";
        } else {
            List<String> lost = state.buckets().stream()
                    .filter(bucket -> !bucket.quorum())
                    .map(bucket -> bucket.bucket().bucketName())
                    .toList();
            return Finding.critical(
                    Kind.QUORUM,
                    "Too few replicas take part in " + Sentences.buckets(lost) + ".",
                    "After the loss of a node, the others need some seconds to elect new leaders. If it lasts, start the"
                            + " missing nodes with their data directories, or repair the network between them.");
        }
        return Finding.critical(
                Kind.QUORUM,
                text,
                "Start the other nodes with their data directories, or repair the network between them. The cluster then"
                        + " recovers by itself.");
    }

    private static Optional<Finding> missingRoutes(List<RouteMap.Gap> gaps) {
        return gaps.isEmpty()
                ? Optional.empty()
                : Optional.of(Finding.warning(
                        Kind.NODES,
                        Sentences.of(Sentences.aboutGaps(gaps) + ", although " + byNumber(gaps.size(), "both", "these")
                                + " nodes run"),
                        "Check the network and the firewalls between those hosts, and their --routes. Before you stop a node:"
                                + " unibus cluster safe-to-stop"));
    }

    /** Leaves out the nodes that only lack a route to this one. */
    private static Optional<Finding> absentNodes(ClusterState state) {
        Set<String> running = new HashSet<>(state.servers());
        state.routes().gaps().forEach(gap -> running.addAll(List.of(gap.one(), gap.other())));
        List<String> absent =
                state.absent().stream().filter(name -> !running.contains(name)).toList();
        int count = state.clusterSize() - running.size();
        if (absent.isEmpty()) { // only the meta leader knows their names
            return count < 1
                    ? Optional.empty()
                    : Optional.of(Finding.warning(
                            Kind.NODES,
                            count + " of " + state.clusterSize() + " nodes " + byNumber(count, "does", "do")
                                    + " not answer.",
                            byNumber(count, "Start it again.", "Start them again.")));
        }
        String advice = byNumber(absent.size(), "Start it again.", "Start them again.");
        if (state.buckets().stream().allMatch(BucketState::quorum)) { // a removal needs that
            advice += absent.size() == 1
                    ? " If it is gone for good: unibus cluster remove " + absent.get(0)
                    : " For each that is gone for good: unibus cluster remove NAME";
        }
        String text = byNumber(absent.size(), "Node %s does not answer.", "Nodes %s do not answer.");
        return Optional.of(Finding.warning(Kind.NODES, text.formatted(listed(absent)), advice));
    }

    /** Returns one finding for all buckets that have the same problem. */
    private static List<Finding> buckets(ClusterState state) {
        Map<Finding, List<String>> alike = new LinkedHashMap<>();
        for (BucketState bucket : state.buckets()) {
            bucket(bucket, state.target())
                    .ifPresent(finding -> alike.computeIfAbsent(finding, first -> new ArrayList<>())
                            .add(bucket.bucket().bucketName()));
        }
        List<Finding> found = new ArrayList<>();
        alike.forEach((finding, names) -> found.add(new Finding(
                finding.kind(),
                finding.severity(),
                "In " + Sentences.buckets(names) + ", " + finding.text() + ".",
                finding.advice())));
        return found;
    }

    /** Returns the problem of a bucket, with a clause as its text. */
    private static Optional<Finding> bucket(BucketState bucket, int target) {
        if (bucket.leader().isEmpty()) {
            return replicas(
                    "no replica leads",
                    "Wait some seconds for the election. If it lasts, check the network between the nodes.");
        }
        if (bucket.identical().equals(Optional.of(false))) {
            return Optional.of(Finding.critical(
                    Kind.REPLICAS,
                    "the replicas differ, so the store of a node is damaged",
                    "If no node reports its damage within a minute, run on each node: unibus verify"));
        }
        int held = bucket.replicas().size();
        String count = "only " + held + " of " + Math.max(target, bucket.configured()) + " replicas "
                + byNumber(held, "exists", "exist");
        if (bucket.configured() < target) {
            return replicas(count, "Start more nodes, or lower --replicas.");
        }
        if (held < bucket.configured()) {
            return replicas(count, "To replace the node that was removed, start another node.");
        }
        return Sentences.aboutReplicas(bucket.replicas()).flatMap(clause -> replicas(clause, WAIT));
    }

    private static Optional<Finding> replicas(String clause, String advice) {
        return Optional.of(Finding.warning(Kind.REPLICAS, clause, advice));
    }

    private static List<Finding> histories(Histories histories) {
        List<Finding> found = new ArrayList<>();
        int lost = histories.withoutQuorum();
        int weak = histories.count() - histories.whole() - lost;
        if (lost > 0) {
            found.add(Finding.critical(
                    Kind.HISTORIES,
                    share(lost, histories) + byNumber(lost, " has no quorum, and stores", " have no quorum, and store")
                            + " no messages.",
                    ELECTION));
        }
        if (weak > 0) {
            found.add(Finding.warning(
                    Kind.HISTORIES,
                    share(weak, histories) + byNumber(weak, " has", " have") + " a replica that is missing or behind.",
                    WAIT));
        }
        return found;
    }

    private static Finding files(HistoryState stream) {
        return stream.hasQuorum()
                ? Finding.warning(Kind.FILES, "The stored files have a replica that is missing or behind.", WAIT)
                : Finding.critical(Kind.FILES, "The stored files have no quorum, so none can be stored.", ELECTION);
    }

    private static String share(int count, Histories histories) {
        if (count == histories.count()) {
            return byNumber(count, "The only history", "All " + count + " histories");
        }
        return count + " of " + histories.count() + " histories";
    }

    private static Finding conflict(String key, String line) {
        String text = Sentences.of(line);
        return switch (key.split(" ", 2)[0]) {
            case "clock" -> Finding.warning(Kind.CLOCKS, text, "Synchronize the clocks of the hosts, as with NTP.");
            case "version" -> Finding.warning(Kind.VERSIONS, text, "Finish the upgrade, one node at a time.");
            case "bus-auth" -> Finding.warning(Kind.MODES, text, "Give all nodes the same --bus-auth.");
            default -> Finding.warning(Kind.CLUSTER, text, "Stop one of the two, and give it another --name.");
        };
    }

    private static Optional<Finding> differentReplicas(List<Heartbeat> nodes) {
        if (nodes.stream().map(Heartbeat::replicas).distinct().count() < 2) {
            return Optional.empty();
        }
        List<String> wishes = nodes.stream()
                .map(node -> node.replicas() + " on " + node.name())
                .toList();
        return Optional.of(Finding.warning(
                Kind.MODES,
                "The nodes ask for different numbers of replicas: " + listed(wishes) + ".",
                "Give all nodes the same --replicas."));
    }
}
