package io.unibus.bootstrap;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.kv.Deadline;
import io.unibus.store.nats.ServerJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries the servers through their system account. Servers answer from memory within milliseconds, even if no group
 * has a leader. Thread-safe.
 */
public final class SystemAccountMonitor implements ServerMonitor {
    private static final Logger log = LoggerFactory.getLogger(SystemAccountMonitor.class);

    private static final Duration LIMIT = Duration.ofMillis(500);

    private static final int HANDSHAKE_ROUND_TRIPS = 4;
    /** A route that takes longer is closed for its missing pongs. */
    public static final Duration CONGESTED_LIMIT = Duration.ofSeconds(3);

    private static final String PING = "$SYS.REQ.SERVER.PING.";
    private static final String SERVER = "$SYS.REQ.SERVER.";
    private static final String LAST_MAX_AGE = "unibus.last-max-age";
    private static final byte[] NOTHING = new byte[0];

    private final ConnectionSource system;
    private final String account;
    private final byte[] streamsOfAccount;
    private volatile Duration roundTrip = Duration.ZERO;
    private volatile Deadline roundTripExpiry = Deadline.in(Duration.ZERO, System::nanoTime);

    /**
     * Creates the monitor. Does not connect itself.
     *
     * @param system the connection to this node's own server, as a user of the system account
     * @param account the account whose streams are reported
     */
    public SystemAccountMonitor(ConnectionSource system, String account) {
        this.system = system;
        this.account = account;
        this.streamsOfAccount = ("{\"account\":\"" + account + "\",\"streams\":true,\"config\":true,\"raft\":true}")
                .getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public List<ServerReport> reports() {
        List<ServerReport> reports = new ArrayList<>();
        for (ServerJson answer : all("JSZ", streamsOfAccount, LIMIT, SystemAccountMonitor::isComplete)) {
            reports.add(report(answer));
        }
        return reports;
    }

    /** Returns the reports that have arrived once the named servers have answered, or at the limit. */
    public List<ServerReport> reportsOf(Collection<String> servers, Duration limit) {
        return all("JSZ", streamsOfAccount, limit, areFrom(servers)).stream()
                .map(SystemAccountMonitor::report)
                .toList();
    }

    @Override
    public RouteMap routesOf(Collection<String> servers) {
        return routesOf(servers, LIMIT, route -> true);
    }

    /** Returns the routes that have stood for 2 s. One that the servers close as a duplicate can stand for a round trip. */
    public RouteMap lastingRoutesOf(Collection<String> servers, Duration limit) {
        return routesOf(servers, limit, SystemAccountMonitor::isLasting);
    }

    /** Allows for the handshakes of TLS and of the route, which a server counts into the uptime. */
    static boolean isLasting(ServerJson route) {
        String uptime = route.text("uptime");
        Duration handshakes = RouteLatencies.parse(route.text("rtt")).multipliedBy(HANDSHAKE_ROUND_TRIPS);
        return !uptime.matches("\\d+s")
                || RouteLatencies.parse(uptime).minus(handshakes).toSeconds() >= 2;
    }

    private RouteMap routesOf(Collection<String> servers, Duration limit, Predicate<ServerJson> counts) {
        Map<String, Set<String>> routes = new HashMap<>();
        all("ROUTEZ", NOTHING, limit, areFrom(servers))
                .forEach(answer -> routes.put(sender(answer), remoteNames(data(answer), counts)));
        return new RouteMap(routes);
    }

    /** Returns the times of the routes of this node's server and of those connected to it. Allows for a congested link. */
    public RouteLatencies latencies() {
        int expected = 1 + connectedPeers().map(Set::size).orElse(0);
        Map<String, Map<String, Duration>> byServer = new HashMap<>();
        for (ServerJson answer : all("ROUTEZ", NOTHING, CONGESTED_LIMIT, answers -> answers.size() >= expected)) {
            byServer.put(sender(answer), timesOf(data(answer)));
        }
        return new RouteLatencies(byServer);
    }

    /** Returns whether a route of this node's server is slow, without asking any other. */
    public boolean hasSlowRoute() {
        return roundTrip().compareTo(RouteLatencies.MIN_SLOW) >= 0;
    }

    /** Returns the round-trip time of the slowest route of this node's server, as of the last second; zero without one. */
    public Duration roundTrip() {
        if (roundTripExpiry.hasPassed()) {
            roundTrip = own("ROUTEZ").stream()
                    .flatMap(routes -> timesOf(routes).values().stream())
                    .max(Duration::compareTo)
                    .orElse(Duration.ZERO);
            roundTripExpiry = Deadline.in(Duration.ofSeconds(1), System::nanoTime);
        }
        return roundTrip;
    }

    /** Leaves out new routes that report no delay, since their first ping may still be under way. */
    static Map<String, Duration> timesOf(ServerJson routes) {
        Map<String, Duration> times = new HashMap<>();
        for (ServerJson route : routes.objects("routes")) {
            Duration time = RouteLatencies.parse(route.text("rtt"));
            boolean isNew = route.text("uptime").matches("[0-2]s");
            if (!isNew || time.compareTo(RouteLatencies.MIN_SLOW) >= 0) {
                times.put(route.text("remote_name"), time);
            }
        }
        return times;
    }

    /** Returns the report of this node's own server, without asking any other. */
    public Optional<ServerReport> ownReport() {
        return ownReport(LIMIT);
    }

    public Optional<ServerReport> ownReport(Duration limit) {
        return ownAnswer("JSZ", streamsOfAccount, limit).map(SystemAccountMonitor::report);
    }

    /** The reports of two replicas. The other one had applied every entry of Raft's log that this node's had. */
    public record OrderedReports(StreamReport own, StreamReport other) {}

    /** Asks this node's server about a stream, and then another. Returns empty if that may be behind, or one is silent. */
    public Optional<OrderedReports> inLogOrder(String stream, String other, Duration limit) {
        ServerJson own = ownAnswer("JSZ", streamsOfAccount, limit).orElse(ServerJson.EMPTY);
        @Nullable ServerJson detail = streamDetails(data(own)).get(stream);
        if (detail == null) {
            return Optional.empty();
        }
        StreamReport earlier = stream(detail);
        boolean hasApplied = hasApplied(detail.text("stream_raft_group"), sender(own), other);
        return reportsOf(List.of(other), limit).stream()
                .filter(report -> report.name().equals(other))
                .flatMap(report -> Optional.ofNullable(report.streams().get(stream)).stream())
                .filter(later -> hasApplied
                        || later.digest().lastSequence() > earlier.digest().lastSequence())
                .map(later -> new OrderedReports(earlier, later))
                .findFirst();
    }

    /** Returns whether the other server has applied all that the own one knows to be committed in a Raft group. */
    private boolean hasApplied(String group, String own, String other) {
        byte[] filter =
                ("{\"account\":\"" + account + "\",\"group\":\"" + group + "\"}").getBytes(StandardCharsets.US_ASCII);
        Map<String, ServerJson> states = new HashMap<>();
        for (ServerJson answer : all("RAFTZ", filter, LIMIT, areFrom(List.of(own, other)))) {
            states.put(sender(answer), data(answer).object(account).object(group));
        }
        return states.getOrDefault(other, ServerJson.EMPTY).number("applied")
                >= states.getOrDefault(own, ServerJson.EMPTY).number("committed", Long.MAX_VALUE);
    }

    private static Predicate<List<ServerJson>> areFrom(Collection<String> servers) {
        return answers -> answers.stream()
                .map(SystemAccountMonitor::sender)
                .collect(Collectors.toSet())
                .containsAll(servers);
    }

    private static String sender(ServerJson answer) {
        return answer.object("server").text("name");
    }

    @Override
    public Optional<Set<String>> connectedPeers() {
        return own("ROUTEZ").map(data -> remoteNames(data, route -> true));
    }

    private static Set<String> remoteNames(ServerJson data, Predicate<ServerJson> counts) {
        return data.objects("routes").stream()
                .filter(counts)
                .map(route -> route.text("remote_name"))
                .collect(Collectors.toSet());
    }

    @Override
    public Optional<String> ownId() {
        try {
            String id = system.connection().getServerInfo().getServerId();
            return Optional.ofNullable(id).filter(text -> !text.isEmpty());
        } catch (StoreException | IllegalStateException notConnected) {
            return Optional.empty();
        }
    }

    private Optional<ServerJson> own(String question) {
        return ownAnswer(question, NOTHING, LIMIT).map(SystemAccountMonitor::data);
    }

    private Optional<ServerJson> ownAnswer(String question, byte[] body, Duration limit) {
        return ownId().flatMap(id -> {
            try {
                @Nullable Message answer = system.connection().request(SERVER + id + "." + question, body, limit);
                return answer == null ? Optional.empty() : parse(answer);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return Optional.empty();
            } catch (StoreException | IllegalStateException | IllegalArgumentException e) {
                log.debug("no answer to {}", question, e);
                return Optional.empty();
            }
        });
    }

    /** Collects answers until they are complete, or until the time limit, to which slow routes add two round trips. */
    private List<ServerJson> all(String question, byte[] body, Duration limit, Predicate<List<ServerJson>> complete) {
        List<ServerJson> answers = new ArrayList<>();
        try {
            Connection connection = system.connection();
            String inbox = connection.createInbox();
            Subscription subscription = connection.subscribe(inbox);
            try {
                connection.publish(PING + question, inbox, body);
                long deadline = System.nanoTime()
                        + limit.plus(roundTrip().multipliedBy(2)).toNanos();
                while (!complete.test(answers)) {
                    long left = deadline - System.nanoTime();
                    @Nullable Message answer = left > 0 ? subscription.nextMessage(Duration.ofNanos(left)) : null;
                    if (answer == null) {
                        break;
                    }
                    parse(answer).filter(SystemAccountMonitor::hasJetStream).ifPresent(answers::add);
                }
            } finally {
                subscription.unsubscribe();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (StoreException | IllegalStateException | IllegalArgumentException e) {
            log.debug("no answers to {}", question, e);
        }
        return answers;
    }

    /** Returns whether a server has JetStream. The server of a node that has not joined the cluster yet has none. */
    private static boolean hasJetStream(ServerJson answer) {
        return !data(answer).flag("disabled");
    }

    /**
     * Returns whether the leader has answered, and all servers that it knows. One that was removed from the cluster may
     * answer too, before any of them.
     */
    static boolean isComplete(List<ServerJson> answers) {
        List<ServerReport> reports =
                answers.stream().map(SystemAccountMonitor::report).toList();
        Set<String> answered =
                reports.stream().map(report -> PeerId.of(report.name())).collect(Collectors.toSet());
        return reports.stream()
                .anyMatch(report -> report.metaSize() == 0
                        || (report.leadsMeta()
                                && reports.size() >= report.metaSize()
                                && report.metaFollowers().stream()
                                        .allMatch(follower -> answered.contains(PeerId.of(follower.name())))));
    }

    private static Optional<ServerJson> parse(Message answer) {
        try {
            return Optional.of(ServerJson.parse(answer.getData()));
        } catch (IOException e) {
            log.debug("an answer that is no JSON", e);
            return Optional.empty();
        }
    }

    private static ServerJson data(ServerJson answer) {
        return answer.object("data");
    }

    static ServerReport report(ServerJson answer) {
        ServerJson server = answer.object("server");
        ServerJson data = data(answer);
        ServerJson meta = data.object("meta_cluster");
        Map<String, StreamReport> streams = new HashMap<>();
        streamDetails(data).forEach((name, detail) -> streams.put(name, stream(detail)));
        return new ServerReport(
                server.text("name"),
                server.text("id"),
                server.text("ver"),
                meta.text("leader"),
                meta.integer("cluster_size", 0),
                followers(meta),
                streams);
    }

    private static Map<String, ServerJson> streamDetails(ServerJson data) {
        Map<String, ServerJson> streams = new HashMap<>();
        for (ServerJson account : data.objects("account_details")) {
            for (ServerJson stream : account.objects("stream_detail")) {
                streams.put(stream.text("name"), stream);
            }
        }
        return streams;
    }

    private static StreamReport stream(ServerJson stream) {
        ServerJson cluster = stream.object("cluster");
        ServerJson state = stream.object("state");
        int replicas = stream.object("config").integer("num_replicas", 1);
        // A server that could not open the stream's Raft folder names no group, and itself as the leader.
        boolean lacksGroup = replicas > 1 && cluster.text("raft_group").isEmpty();
        return new StreamReport(
                lacksGroup ? "" : cluster.text("leader"),
                replicas,
                followers(cluster),
                new StreamReport.Digest(
                        state.number("messages"),
                        state.number("bytes"),
                        state.number("first_seq"),
                        state.number("last_seq"),
                        state.number("num_subjects"),
                        state.number("num_deleted")),
                Math.max(0, stream.object("config").number("max_bytes")),
                firstExpiry(stream.object("config"), state));
    }

    private static Optional<Instant> firstExpiry(ServerJson config, ServerJson state) {
        long present = config.number("max_age");
        ServerJson metadata = config.object("metadata");
        long maxAge =
                present > 0 || !metadata.has(LAST_MAX_AGE) ? present : Long.parseLong(metadata.text(LAST_MAX_AGE));
        return maxAge <= 0 ? Optional.empty() : state.time("first_ts").map(first -> first.plusNanos(maxAge));
    }

    private static List<ReplicaReport> followers(ServerJson cluster) {
        List<ReplicaReport> followers = new ArrayList<>();
        for (ServerJson replica : cluster.objects("replicas")) {
            followers.add(new ReplicaReport(
                    PeerId.shown(replica.text("name"), replica.text("peer")),
                    replica.flag("current"),
                    replica.flag("offline"),
                    Duration.ofNanos(replica.number("active")),
                    replica.number("lag")));
        }
        return followers;
    }
}
