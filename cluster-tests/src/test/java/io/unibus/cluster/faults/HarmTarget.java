package io.unibus.cluster.faults;

import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.StreamInfo;
import io.nats.client.api.StreamState;
import io.unibus.cluster.AccountRequests;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.DiskHarm;
import io.unibus.cluster.DiskHarm.Part;
import io.unibus.cluster.Retries;
import io.unibus.cluster.SetbackException;
import io.unibus.cluster.StoredRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;

/**
 * The place that a {@link DiskHarm} is to hit.
 *
 * @param directory that of a stream or of a Raft group, on the disk of the victim
 * @param sequence that of a record which was live when it was chosen
 */
record HarmTarget(DiskHarm harm, ClusterNode victim, Path directory, long sequence) {
    /** Raft's log soon forgets all but its newest entries. */
    private static final long NEWEST = Long.MAX_VALUE;

    private static final String RAFT_GROUPS = "SYS/_js_/";

    /** Asks a secured cluster for its streams and their leaders, and chooses among them. */
    static HarmTarget choose(Cluster cluster, DiskHarm harm, Random random) {
        return Retries.value("a place for " + harm, () -> {
            if (harm.part().isOfRaft() && random.nextInt(3) == 0) {
                return on(cluster, harm, metaLeader(cluster), RAFT_GROUPS + "_meta_", NEWEST, random);
            }
            boolean isOfBucket = harm.part() == Part.BUCKET || (harm.part().isOfRaft() && random.nextBoolean());
            String account = isOfBucket ? "CONTROL" : "HISTORY";
            return AccountRequests.send(
                    cluster,
                    cluster.node(1),
                    account,
                    connection -> inAccount(cluster, harm, account, connection.jetStreamManagement(), random));
        });
    }

    private static HarmTarget inAccount(
            Cluster cluster, DiskHarm harm, String account, JetStreamManagement streams, Random random)
            throws IOException, JetStreamApiException {
        List<StreamInfo> all = streams.getStreams();
        List<String> names = all.stream().map(HarmTarget::name).toList();
        List<StreamInfo> candidates = all.stream()
                .filter(stream ->
                        stream.getStreamState().getMsgCount() > 0 && belongsTo(harm.part(), name(stream), names))
                .sorted(Comparator.comparing(HarmTarget::name))
                .toList();
        if (candidates.isEmpty()) {
            throw new SetbackException("no such stream has a record: " + names);
        }
        StreamInfo stream = candidates.get(random.nextInt(candidates.size()));
        ClusterInfo group = Objects.requireNonNull(stream.getClusterInfo());
        String leader = String.valueOf(group.getLeader());
        if (harm.part().isOfRaft()) {
            return on(cluster, harm, leader, RAFT_GROUPS + group.getRaftGroup(), NEWEST, random);
        }
        StreamState state = stream.getStreamState();
        long from = random.nextLong(state.getFirstSequence(), state.getLastSequence() + 1);
        long live = streams.getNextMessage(name(stream), from, ">").getSeq();
        return on(cluster, harm, leader, account + "/streams/" + name(stream), live, random);
    }

    private static String name(StreamInfo stream) {
        return stream.getConfiguration().getName();
    }

    private static boolean belongsTo(Part part, String stream, List<String> all) {
        boolean isOfQueue = stream.startsWith("QUEUE_") || all.contains("QUEUE_" + stream.replaceFirst("^ROOM_", ""));
        return switch (part) {
            case BUCKET -> stream.startsWith("KV_");
            case HISTORY -> stream.startsWith("ROOM_") && !isOfQueue;
            case SHARD -> stream.startsWith("SHARED_");
            case QUEUE -> isOfQueue;
            case FILES -> stream.startsWith("FILE");
            case RAFT_LOG, RAFT_SNAPSHOT -> true;
        };
    }

    private static HarmTarget on(
            Cluster cluster, DiskHarm harm, String leader, String directory, long sequence, Random random) {
        ClusterNode leading = cluster.nodes().stream()
                .filter(node -> node.name().equals(leader))
                .findAny()
                .orElseThrow(() -> new SetbackException("nobody leads " + directory));
        ClusterNode victim =
                harm.isOnLeader() ? leading : cluster.others(leading).get(random.nextInt(cluster.size() - 1));
        return new HarmTarget(
                harm, victim, victim.dataDirectory().resolve("jetstream/jetstream/" + directory), sequence);
    }

    private static String metaLeader(Cluster cluster) {
        return cluster.node(1)
                .status()
                .flatMap(status -> status.object("cluster"))
                .flatMap(servers -> servers.string("meta_leader"))
                .orElse("");
    }

    /** Does the damage, and returns where; empty if there is no such file now. */
    Optional<StoredRecord> damage(Random random) throws IOException {
        Optional<StoredRecord> record = harm.part() == Part.RAFT_SNAPSHOT
                ? StoredRecord.newestSnapshot(directory)
                : StoredRecord.nearest(directory, sequence);
        return record.isPresent() && record.orElseThrow().damage(harm.way(), random) ? record : Optional.empty();
    }
}
