package io.unibus.bootstrap;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The round-trip times of the routes between servers.
 *
 * @param byServer for each server that answered, the time to each server with which it has a route
 */
public record RouteLatencies(Map<String, Map<String, Duration>> byServer) {

    static final Duration MIN_SLOW = Duration.ofMillis(100);
    private static final int SLOWER_BY = 4;
    private static final Pattern GO_DURATION = Pattern.compile("(\\d+(?:\\.\\d+)?)(s|ms)");

    /** Parses a time as nats-server prints it. Less than a millisecond counts as zero. A route is closed long before a minute. */
    static Duration parse(String text) {
        Matcher time = GO_DURATION.matcher(text);
        return time.matches()
                ? Duration.ofMillis(Math.round(
                        Double.parseDouble(time.group(1)) * (time.group(2).equals("s") ? 1_000 : 1)))
                : Duration.ZERO;
    }

    /** Returns whether a server is slow to reach a quorum, while another one reaches a quorum several times as fast. */
    public boolean isOutlier(String server, int clusterSize) {
        Duration own = toQuorum(server, clusterSize).orElse(Duration.ZERO);
        return own.compareTo(MIN_SLOW) >= 0
                && byServer.keySet().stream()
                        .flatMap(other -> toQuorum(other, clusterSize).stream())
                        .anyMatch(time -> time.multipliedBy(SLOWER_BY).compareTo(own) <= 0);
    }

    /** Returns whether only a server itself has answered, although it has routes to enough others for a quorum without it. */
    public boolean isUnanswered(String server, int clusterSize) {
        return byServer.size() == 1 && routesOf(server).size() >= Math.max(2, Quorum.majority(clusterSize));
    }

    private Optional<Duration> toQuorum(String server, int clusterSize) {
        return routesOf(server).keySet().stream()
                .map(other -> Collections.max(List.of(reported(server, other), reported(other, server))))
                .sorted()
                .skip(Math.max(0, Quorum.majority(clusterSize) - 2))
                .findFirst();
    }

    /** Returns a time that can be too short: a server counts from its latest ping, even if an earlier one was answered. */
    private Duration reported(String from, String to) {
        return routesOf(from).getOrDefault(to, Duration.ZERO);
    }

    private Map<String, Duration> routesOf(String server) {
        return byServer.getOrDefault(server, Map.of());
    }
}
