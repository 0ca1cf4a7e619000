package io.unibus.node.health;

import static io.unibus.node.health.Sentences.byNumber;

import io.unibus.bootstrap.RouteMap;
import io.unibus.bootstrap.health.ReplicaGroup;
import io.unibus.bootstrap.health.ReplicaSurvey;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.records.Bucket;
import io.unibus.streams.history.stream.StreamNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The answer to whether every bucket, every history, the files and the meta group keep their quorum without a node. Only replicas that
 * answer, keep up and have routes to each other count.
 *
 * @param reasons the reasons against the stop, as sentences; empty if it is safe
 */
public record StopVerdict(String node, List<String> reasons) {
    private static final int MAX_ROOMS_NAMED = 3;

    public StopVerdict {
        reasons = List.copyOf(reasons);
    }

    /** Judges the stop of a node by two surveys, of which that of the histories is the later one. */
    static StopVerdict of(String node, ReplicaSurvey buckets, ReplicaSurvey histories) {
        if (buckets.meta().isEmpty()) {
            return new StopVerdict(node, List.of("The nats-server of the node that was asked does not answer."));
        }
        List<String> reasons = new ArrayList<>();
        obstacle(buckets.meta(), buckets.routes(), node)
                .ifPresent(why -> reasons.add(reason("the meta group, which places buckets and histories,", why)));
        Map<String, List<String>> alike = new TreeMap<>();
        for (Bucket bucket : Bucket.values()) {
            obstacle(Optional.ofNullable(buckets.streams().get(bucket.stream())), buckets.routes(), node)
                    .ifPresent(why -> add(alike, why, bucket.bucketName()));
        }
        alike.forEach((why, names) -> reasons.add(reason(Sentences.buckets(names), why)));
        reasons.addAll(aboutHistories(histories, node));
        firstObstacle(histories, StreamNames.OF_FILES::contains, node)
                .ifPresent(why -> reasons.add(reason("the stored files", why)));
        firstObstacle(histories, name -> StreamNames.shardOf(name).isPresent(), node)
                .ifPresent(why -> reasons.add(reason("shared histories", why)));
        if (!histories.servers().containsAll(buckets.servers())) {
            reasons.add("Not all nodes have reported their histories in time.");
        }
        return new StopVerdict(node, reasons);
    }

    private static Optional<String> firstObstacle(ReplicaSurvey survey, Predicate<String> names, String node) {
        return survey.streams().keySet().stream()
                .filter(names)
                .sorted()
                .flatMap(name ->
                        obstacle(Optional.ofNullable(survey.streams().get(name)), survey.routes(), node).stream())
                .findFirst();
    }

    private static List<String> aboutHistories(ReplicaSurvey histories, String node) {
        Map<String, List<String>> alike = new TreeMap<>();
        new TreeMap<>(histories.streams())
                .forEach((stream, group) -> StreamNames.roomOf(stream)
                        .ifPresent(room -> obstacle(Optional.of(group), histories.routes(), node)
                                .ifPresent(why -> add(alike, why, room.toString()))));
        return alike.entrySet().stream()
                .map(entry ->
                        reason(histories(entry.getValue().stream().distinct().toList()), entry.getKey()))
                .toList();
    }

    private static void add(Map<String, List<String>> alike, String why, String name) {
        alike.computeIfAbsent(why, first -> new ArrayList<>()).add(name);
    }

    private static String histories(List<String> rooms) {
        return rooms.size() > MAX_ROOMS_NAMED
                ? rooms.size() + " histories"
                : byNumber(rooms.size(), "the history of room ", "the histories of rooms ") + Sentences.listed(rooms);
    }

    private static String reason(String subject, String why) {
        return Sentences.of(subject + " would have no quorum: " + why);
    }

    /** Returns why a group has no quorum without the node, as a clause; empty if it has one. */
    private static Optional<String> obstacle(Optional<ReplicaGroup> found, RouteMap routes, String node) {
        if (found.isEmpty()) {
            return Optional.of("no node that answers has a replica");
        }
        ReplicaGroup group = found.get();
        if (group.leader().isEmpty()) {
            return Optional.of("there is no leader now");
        }
        if (group.keepsQuorumWithout(List.of(node), routes)) {
            return Optional.empty();
        }
        if (group.keepsQuorumWithout(List.of(node), RouteMap.UNKNOWN)) {
            return Optional.of(Sentences.aboutGaps(routes.gapsAmong(group.keepingUpWithout(List.of(node)))));
        }
        int count = group.replicas().size();
        return Sentences.aboutReplicas(group.replicas())
                .or(() -> Optional.of(
                        byNumber(count, "there is only one replica", "there are only " + count + " replicas")));
    }

    public boolean isSafe() {
        return reasons.isEmpty();
    }

    public void writeFields(JsonWriter json) {
        json.field("node", node);
        json.field("safe", isSafe());
        json.strings("reasons", reasons);
    }
}
