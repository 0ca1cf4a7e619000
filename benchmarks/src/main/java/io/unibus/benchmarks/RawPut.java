package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.KeyValueManagement;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StorageType;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The baseline for a change of a room: one put of {@value #BYTES} bytes to a separate bucket with three replicas. */
final class RawPut {
    private static final int BYTES = 256;
    private static final int REPLICAS = 3;
    private static final int ATTEMPTS = 30;
    private static final long PAUSE_MILLIS = 200;
    private static final long LIMIT_SECONDS = 30;

    private final JetStream stream;
    private final String bucket;
    private final AtomicLong number = new AtomicLong();

    private RawPut(JetStream stream, String bucket) {
        this.stream = stream;
        this.bucket = bucket;
    }

    /**
     * Creates the bucket. Its leader is on the same server as that of another bucket, since the distance to the leader
     * changes the time of a put.
     *
     * @param beside the other bucket
     */
    static RawPut create(Connection connection, String beside)
            throws IOException, JetStreamApiException, InterruptedException {
        KeyValueManagement buckets = connection.keyValueManagement();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            String name = "raw-" + attempt;
            buckets.create(KeyValueConfiguration.builder(name)
                    .storageType(StorageType.File)
                    .maxHistoryPerKey(1)
                    .replicas(REPLICAS)
                    .build());
            Thread.sleep(PAUSE_MILLIS);
            String leader = leader(connection, name);
            if (!leader.isEmpty() && leader.equals(leader(connection, beside))) {
                return new RawPut(connection.jetStream(), name);
            }
            buckets.delete(name);
        }
        throw new IOException("none of " + ATTEMPTS + " buckets was led by the server that leads " + beside);
    }

    private static String leader(Connection connection, String bucket) throws IOException, JetStreamApiException {
        ClusterInfo cluster =
                connection.jetStreamManagement().getStreamInfo("KV_" + bucket).getClusterInfo();
        return cluster == null || cluster.getLeader() == null ? "" : cluster.getLeader();
    }

    /** Writes a new key, and returns when a quorum has stored it. */
    void write() throws IOException, JetStreamApiException {
        var unused = stream.publish(nextSubject(), new byte[BYTES]);
    }

    /** Writes some new keys at once, and then one more: the least that a change with sealed keys has to wait for. */
    void writeAfter(int keys) throws Exception {
        CompletableFuture<?>[] puts = new CompletableFuture<?>[keys];
        Arrays.setAll(puts, unused -> stream.publishAsync(nextSubject(), new byte[BYTES]));
        CompletableFuture.allOf(puts).get(LIMIT_SECONDS, TimeUnit.SECONDS);
        write();
    }

    private String nextSubject() {
        return "$KV." + bucket + ".written-" + number.incrementAndGet();
    }

    /** Returns the baseline for a change that comes with some sealed keys. */
    RoomChanges.Baseline baseline(int keys) {
        return keys == 0
                ? new RoomChanges.Baseline("raw put", this::write)
                : new RoomChanges.Baseline("raw puts: " + keys + " at once, then one", () -> writeAfter(keys));
    }
}
