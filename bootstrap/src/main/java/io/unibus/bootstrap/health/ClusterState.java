package io.unibus.bootstrap.health;

import io.unibus.bootstrap.Quorum;
import io.unibus.bootstrap.ReplicaReport;
import io.unibus.bootstrap.RouteMap;
import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.records.Bucket;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of the replicated store at one moment, as reported by its servers.
 *
 * @param at the time on this node's clock
 * @param metaLeader the leader of the meta group, which places the buckets, if known
 * @param servers the names of the servers that answered, sorted
 * @param absent the names of the other servers of the cluster, sorted; empty without a meta leader
 * @param clusterSize the number of servers in the cluster, including absent ones
 * @param target the target number of replicas of the buckets
 * @param replicas the smallest configured number of replicas of any bucket; 0 if a bucket does not exist
 * @param tolerance the number of servers, whichever they are, that can fail now with all writes still possible
 * @param routes the routes of the servers that answered
 * @param degraded the current problems, as sentences
 */
public record ClusterState(
        Instant at,
        Optional<String> metaLeader,
        List<String> servers,
        List<String> absent,
        int clusterSize,
        int target,
        int replicas,
        int tolerance,
        List<BucketState> buckets,
        RouteMap routes,
        List<String> degraded) {
    /** The difference of sequences from which a replica counts as behind. Servers answer at different moments. */
    private static final long SIGNIFICANT_GAP = 1_000;

    public ClusterState {
        servers = List.copyOf(servers);
        absent = List.copyOf(absent);
        buckets = List.copyOf(buckets);
        degraded = List.copyOf(degraded);
    }

    /**
     * The state of a bucket.
     *
     * @param leader the leader, if known
     * @param configured the configured number of replicas; 0 if the bucket does not exist
     * @param quorum whether a majority of the replicas is present
     * @param replicating whether a running server has yet to get its replica, or is behind with it
     * @param identical whether all replicas have the same content, judging by the number of messages, bytes, sequences
     *     and keys; empty if they are at different sequences or do not all answer
     */
    public record BucketState(
            Bucket bucket,
            Optional<String> leader,
            int configured,
            List<ReplicaState> replicas,
            boolean quorum,
            boolean replicating,
            Optional<Boolean> identical) {
        public BucketState {
            replicas = List.copyOf(replicas);
        }

        long current() {
            return replicas.stream().filter(ReplicaState::current).count();
        }

        /**
         * Returns the number of replicas that can fail without loss of the quorum; negative without a quorum. A replica that
         * still fetches records does not count: it acknowledges writes, but may block an election. Nor does one whose server is silent.
         */
        int tolerance(RouteMap routes) {
            List<String> counting = replicas.stream()
                    .filter(replica -> replica.keepsUp() && !replica.isMissing())
                    .map(ReplicaState::server)
                    .toList();
            return routes.tolerance(counting, Quorum.majority(configured));
        }
    }

    /**
     * The state of a replica.
     *
     * @param server the name of its server
     * @param current whether it is present
     * @param lag the number of entries by which it is behind
     * @param lastSequence the last sequence; empty if its server did not answer
     */
    public record ReplicaState(
            String server, boolean leader, boolean current, boolean offline, long lag, Optional<Long> lastSequence) {
        /** Returns whether the replica is present, and is not fetching records that it has missed. */
        public boolean keepsUp() {
            return current && lag == 0;
        }

        /** Returns whether its server does not answer for it. Its lag means nothing then. */
        public boolean isMissing() {
            return offline || lastSequence.isEmpty();
        }

        public void writeFields(JsonWriter json) {
            json.field("name", server);
            json.field("current", current);
            json.field("offline", offline);
            json.field("lag", lag);
            lastSequence.ifPresent(sequence -> json.field("last_sequence", sequence));
        }
    }

    /** Returns the state before the first report. */
    static ClusterState unknown(Instant at, int target) {
        return of(at, List.of(), target);
    }

    /** Judges reports without regard to the routes. */
    public static ClusterState of(Instant at, List<ServerReport> reports, int target) {
        return of(at, reports, RouteMap.UNKNOWN, target);
    }

    public static ClusterState of(Instant at, List<ServerReport> reports, RouteMap routes, int target) {
        Map<String, ServerReport> byName = new TreeMap<>();
        reports.forEach(report -> byName.put(report.name(), report));
        Optional<ServerReport> meta =
                byName.values().stream().filter(ServerReport::leadsMeta).findFirst();
        boolean clustered = byName.values().stream().anyMatch(report -> report.metaSize() > 0);
        List<BucketState> buckets = new ArrayList<>();
        for (Bucket bucket : Bucket.values()) {
            buckets.add(bucket(bucket, byName, meta, clustered));
        }
        int size = byName.values().stream()
                .mapToInt(report -> Math.max(1, report.metaSize()))
                .max()
                .orElse(0);
        int tolerance = buckets.stream()
                .mapToInt(bucket -> bucket.tolerance(routes))
                .min()
                .orElse(0);
        if (clustered) {
            tolerance =
                    Math.min(tolerance, meta.map(ServerReport::metaTolerance).orElse(-1));
            tolerance = Math.min(tolerance, routes.tolerance(List.copyOf(byName.keySet()), Quorum.majority(size)));
        }
        return new ClusterState(
                at,
                meta.map(ServerReport::name),
                List.copyOf(byName.keySet()),
                absent(byName, meta),
                size,
                target,
                buckets.stream().mapToInt(BucketState::configured).min().orElse(0),
                Math.max(0, tolerance),
                buckets,
                routes,
                degraded(byName, meta, clustered, size, target, buckets, routes));
    }

    private static BucketState bucket(
            Bucket bucket, Map<String, ServerReport> servers, Optional<ServerReport> meta, boolean clustered) {
        Map<String, StreamReport> held = new TreeMap<>();
        servers.forEach((name, report) ->
                Optional.ofNullable(report.streams().get(bucket.stream())).ifPresent(stream -> held.put(name, stream)));
        if (!clustered) {
            return single(bucket, held);
        }
        Optional<String> leader = leaderOf(held);
        int configured =
                held.values().stream().mapToInt(StreamReport::configured).max().orElse(0);
        List<ReplicaState> replicas = new ArrayList<>();
        leader.ifPresent(name -> {
            StreamReport stream = Objects.requireNonNull(held.get(name));
            replicas.add(new ReplicaState(name, true, true, false, 0, lastSequence(held, name)));
            stream.followers()
                    .forEach(follower -> replicas.add(new ReplicaState(
                            follower.name(),
                            false,
                            follower.isPresent(),
                            follower.offline(),
                            lag(follower, stream, lastSequence(held, follower.name())),
                            lastSequence(held, follower.name()))));
        });
        long current = replicas.stream().filter(ReplicaState::current).count();
        return new BucketState(
                bucket,
                leader,
                configured,
                replicas,
                configured > 0 && current >= Quorum.majority(configured),
                isReplicating(replicas, configured, meta),
                held.size() == configured ? identical(held) : Optional.empty());
    }

    /** Returns the leader of a group, given the reports of its replicas by the names of their servers. */
    static Optional<String> leaderOf(Map<String, StreamReport> held) {
        return held.entrySet().stream()
                .filter(entry -> entry.getValue().leader().equals(entry.getKey()))
                // an isolated server still reports itself as leader; the real leader has more present followers
                .max(Comparator.comparingLong(entry -> entry.getValue().followers().stream()
                        .filter(ReplicaReport::isPresent)
                        .count()))
                .map(Map.Entry::getKey);
    }

    /**
     * Returns whether a running server has yet to get its replica, or is behind with it. Only the meta leader knows which
     * servers run and belong to the cluster: a busy one may answer too late, and a removed one may answer. Without its
     * report, any server may be running.
     */
    private static boolean isReplicating(List<ReplicaState> replicas, int configured, Optional<ServerReport> meta) {
        Set<String> holders = replicas.stream().map(ReplicaState::server).collect(Collectors.toSet());
        Set<String> behind = replicas.stream()
                .filter(replica -> !replica.keepsUp())
                .map(ReplicaState::server)
                .collect(Collectors.toSet());
        boolean vacant = holders.size() < configured;
        return meta.map(leader -> Stream.concat(
                                Stream.of(leader.name()),
                                leader.metaFollowers().stream()
                                        .filter(ReplicaReport::isHeard)
                                        .map(ReplicaReport::name))
                        .anyMatch(server -> holders.contains(server) ? behind.contains(server) : vacant))
                .orElse(vacant || !behind.isEmpty());
    }

    /**
     * Returns by how many entries a follower is behind. One that got a Raft snapshot has no lag in the log while it still
     * fetches the records. So its last sequence counts too, if it is empty or far behind.
     */
    private static long lag(ReplicaReport follower, StreamReport leader, Optional<Long> lastSequence) {
        return lastSequence
                .filter(own -> own == 0 || leader.digest().lastSequence() - own >= SIGNIFICANT_GAP)
                .map(own -> Math.max(follower.lag(), leader.digest().lastSequence() - own))
                .orElse(follower.lag());
    }

    /** Returns the state of a bucket on a server without a cluster, where streams have no leader. */
    private static BucketState single(Bucket bucket, Map<String, StreamReport> held) {
        List<ReplicaState> replicas = held.keySet().stream()
                .map(name -> new ReplicaState(name, true, true, false, 0, lastSequence(held, name)))
                .toList();
        return new BucketState(
                bucket,
                held.keySet().stream().findFirst(),
                held.isEmpty() ? 0 : 1,
                replicas,
                !held.isEmpty(),
                false,
                held.isEmpty() ? Optional.empty() : Optional.of(true));
    }

    private static Optional<Long> lastSequence(Map<String, StreamReport> held, String server) {
        return Optional.ofNullable(held.get(server))
                .map(stream -> stream.digest().lastSequence());
    }

    /**
     * Returns whether all replicas have the same content. Only replicas at the same sequence can be compared, because
     * the servers answer at different moments.
     */
    private static Optional<Boolean> identical(Map<String, StreamReport> held) {
        List<StreamReport.Digest> digests =
                held.values().stream().map(StreamReport::digest).distinct().toList();
        if (digests.size() == 1) {
            return Optional.of(true);
        }
        long sequences = digests.stream()
                .map(StreamReport.Digest::lastSequence)
                .distinct()
                .count();
        return sequences == 1 ? Optional.of(false) : Optional.empty();
    }

    private static List<String> degraded(
            Map<String, ServerReport> servers,
            Optional<ServerReport> meta,
            boolean clustered,
            int size,
            int target,
            List<BucketState> buckets,
            RouteMap routes) {
        if (servers.isEmpty()) {
            return List.of("this node's own nats-server does not answer");
        }
        List<String> sentences = new ArrayList<>();
        if (clustered && meta.isEmpty()) {
            sentences.add("the cluster has no meta leader: buckets cannot be created or changed");
        }
        if (servers.size() < size) {
            sentences.add(servers.size() + " of " + size + " servers answer (" + String.join(", ", servers.keySet())
                    + ")"
                    + missing(absent(servers, meta), buckets, routes));
        }
        routes.gaps().forEach(gap -> sentences.add("there is no route " + gap));
        Map<String, List<String>> bySentence = new LinkedHashMap<>();
        for (BucketState bucket : buckets) {
            problem(bucket, target)
                    .ifPresent(problem -> bySentence
                            .computeIfAbsent(problem, first -> new ArrayList<>())
                            .add(bucket.bucket().bucketName()));
        }
        bySentence.forEach((problem, names) -> sentences.add(subject(names) + ": " + problem));
        return sentences;
    }

    private static List<String> absent(Map<String, ServerReport> servers, Optional<ServerReport> meta) {
        return meta.stream()
                .flatMap(leader -> leader.metaFollowers().stream())
                .map(ReplicaReport::name)
                .filter(name -> !servers.containsKey(name))
                .sorted()
                .toList();
    }

    /** Names the absent servers. Advises their removal only if it can succeed, which needs a quorum in each bucket. */
    private static String missing(List<String> absent, List<BucketState> buckets, RouteMap routes) {
        boolean removable = buckets.stream().allMatch(BucketState::quorum);
        String names = absent.stream()
                .map(name -> removable && !routes.running().contains(name)
                        ? name + " (if it is gone for good: unibus cluster remove " + name + ")"
                        : name)
                .collect(Collectors.joining(", "));
        return names.isEmpty() ? "" : ", missing: " + names;
    }

    private static String subject(List<String> buckets) {
        return buckets.size() == Bucket.values().length ? "all buckets" : String.join(", ", buckets);
    }

    private static Optional<String> problem(BucketState state, int target) {
        if (state.configured() == 0) {
            return Optional.of("on none of the servers that answer");
        }
        if (state.leader().isEmpty()) {
            return Optional.of("no leader");
        }
        if (!state.quorum()) {
            return Optional.of("no quorum, " + state.current() + " of " + state.configured() + " replicas take part");
        }
        if (state.identical().equals(Optional.of(false))) {
            return Optional.of("replicas differ at the same sequence: the store of a server is damaged");
        }
        if (state.configured() < target) {
            return Optional.of(state.configured() + " of " + target + " replicas, waiting for servers");
        }
        if (state.replicas().size() < state.configured()) {
            return Optional.of(state.replicas().size() + " of " + state.configured()
                    + " replicas, since a server was removed: start another node");
        }
        List<String> behind = state.replicas().stream()
                .filter(replica -> !replica.keepsUp())
                .map(ReplicaState::server)
                .toList();
        if (!behind.isEmpty()) {
            return Optional.of((state.replicas().size() - behind.size()) + " of " + state.configured()
                    + " replicas current, not: " + String.join(", ", behind));
        }
        return Optional.empty();
    }

    public boolean isDegraded() {
        return !degraded.isEmpty();
    }
}
