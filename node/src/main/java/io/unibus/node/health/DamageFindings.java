package io.unibus.node.health;

import io.unibus.bootstrap.RouteMap;
import io.unibus.bootstrap.health.ReplicaGroup;
import io.unibus.bootstrap.health.ReplicaSurvey;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.node.damage.DamagedReplica;
import io.unibus.node.health.Finding.Kind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells of damaged disks, in the health of a node and in the verdict on a stop. */
final class DamageFindings {
    private static final int MAX_NAMED = 5;

    private DamageFindings() {}

    /** Returns one finding for all replicas of a node that need the same action. */
    static List<Finding> of(List<DamagedReplica> replicas) {
        return replicas.stream()
                .filter(DamagedReplica::isOpen)
                .collect(Collectors.groupingBy(
                        replica -> List.of(replica.node(), replica.advice()), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(DamageFindings::ofAlike)
                .toList();
    }

    private static Finding ofAlike(List<DamagedReplica> alike) {
        DamagedReplica first = alike.get(0);
        String text = "Data on the disk of " + first.node() + " is damaged: "
                + alike.stream()
                        .limit(MAX_NAMED)
                        .map(replica ->
                                replica.subject() + ", where " + replica.fault().text())
                        .collect(Collectors.joining("; "))
                + (alike.size() > MAX_NAMED ? "; and " + (alike.size() - MAX_NAMED) + " more streams." : ".");
        return first.state() == DamagedReplica.State.LOST
                ? Finding.critical(Kind.DAMAGE, text, first.advice())
                : Finding.warning(Kind.DAMAGE, text, first.advice());
    }

    /** Returns the reasons against the stop of a node: streams that would have no majority of whole replicas. */
    static List<String> againstStop(
            String node, List<DamagedReplica> replicas, ReplicaSurvey buckets, ReplicaSurvey histories) {
        Map<String, List<DamagedReplica>> byStream = replicas.stream()
                .filter(DamagedReplica::isOpen)
                .collect(Collectors.groupingBy(DamagedReplica::stream, LinkedHashMap::new, Collectors.toList()));
        return byStream.values().stream()
                .filter(damaged -> groupOf(damaged.get(0).stream(), buckets, histories)
                        .filter(group -> !hasWholeMajority(group, histories.routes(), node, damaged))
                        .isPresent())
                .limit(MAX_NAMED)
                .map(damaged -> Sentences.of(damaged.get(0).subject() + " would have too few whole replicas: "
                        + Sentences.byNumber(damaged.size(), "that on %s is", "those on %s are")
                                .formatted(Sentences.listed(damaged.stream()
                                        .map(DamagedReplica::node)
                                        .toList()))
                        + " damaged"))
                .toList();
    }

    private static Optional<ReplicaGroup> groupOf(String stream, ReplicaSurvey buckets, ReplicaSurvey histories) {
        return stream.equals(ReplicaFolder.META)
                ? buckets.meta()
                : Optional.ofNullable(buckets.streams()
                        .getOrDefault(stream, histories.streams().get(stream)));
    }

    private static boolean hasWholeMajority(
            ReplicaGroup group, RouteMap routes, String stopped, List<DamagedReplica> damaged) {
        return group.keepsQuorumWithout(
                Stream.concat(Stream.of(stopped), damaged.stream().map(DamagedReplica::node))
                        .toList(),
                routes);
    }
}
