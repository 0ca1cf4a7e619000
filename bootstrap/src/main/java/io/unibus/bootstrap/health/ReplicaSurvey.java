package io.unibus.bootstrap.health;

import io.unibus.bootstrap.RouteMap;
import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The Raft groups of one account, and the meta group, as the servers of a cluster have just reported them.
 *
 * @param servers the names of the servers that answered
 * @param meta the meta group; empty if no server answered
 * @param streams the streams of which an answering server has a replica, by name
 * @param routes the routes between the servers, if they were asked for
 */
public record ReplicaSurvey(
        Set<String> servers, Optional<ReplicaGroup> meta, Map<String, ReplicaGroup> streams, RouteMap routes) {
    private static final long MILLIS_BETWEEN_LOOKS = 250;
    private static final StreamReport.Digest NO_CONTENT = new StreamReport.Digest(0, 0, 0, 0, 0, 0);

    public ReplicaSurvey {
        servers = Set.copyOf(servers);
        streams = Map.copyOf(streams);
    }

    /** Asks the servers, and a moment later again if a replica seems to be behind. */
    public static ReplicaSurvey take(Supplier<List<ServerReport>> reports) throws InterruptedException {
        List<ServerReport> first = reports.get();
        ReplicaSurvey survey = of(first, first);
        if (survey.meta().filter(ReplicaGroup::isUnsettled).isEmpty()
                && survey.streams().values().stream().noneMatch(ReplicaGroup::isUnsettled)) {
            return survey;
        }
        Thread.sleep(MILLIS_BETWEEN_LOOKS);
        return of(first, reports.get());
    }

    /** Judges the groups by two looks; see {@link ReplicaGroup}. */
    public static ReplicaSurvey of(List<ServerReport> first, List<ServerReport> second) {
        Map<String, Map<String, StreamReport>> before = byStream(first);
        Map<String, ReplicaGroup> streams = new HashMap<>();
        byStream(second)
                .forEach((name, held) -> streams.put(name, ReplicaGroup.of(before.getOrDefault(name, held), held)));
        return new ReplicaSurvey(
                second.stream().map(ServerReport::name).collect(Collectors.toSet()),
                second.isEmpty() ? Optional.empty() : Optional.of(ReplicaGroup.of(meta(first), meta(second))),
                streams,
                RouteMap.UNKNOWN);
    }

    /** Returns this survey with the routes of its servers. A route that neither end has reported counts as missing. */
    public ReplicaSurvey withRoutes(RouteMap reported) {
        return new ReplicaSurvey(servers, meta, streams, reported.assumingWorstOf(servers));
    }

    private static Map<String, Map<String, StreamReport>> byStream(List<ServerReport> reports) {
        Map<String, Map<String, StreamReport>> streams = new HashMap<>();
        for (ServerReport report : reports) {
            report.streams()
                    .forEach((name, held) -> streams.computeIfAbsent(name, first -> new TreeMap<>())
                            .put(report.name(), held));
        }
        return streams;
    }

    private static Map<String, StreamReport> meta(List<ServerReport> reports) {
        Map<String, StreamReport> held = new TreeMap<>();
        for (ServerReport report : reports) {
            held.put(
                    report.name(),
                    new StreamReport(report.metaLeader(), report.metaSize(), report.metaFollowers(), NO_CONTENT));
        }
        return held;
    }
}
