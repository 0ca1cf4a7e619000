package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The baseline for a change of a room: one put of {@value #BYTES} bytes to a separate bucket with three replicas. */
final class RawPut {
    private static final int BYTES = 256;
    private static final int REPLICAS = 3;
    private static final long LIMIT_SECONDS = 30;

    private final JetStream stream;
    private final String bucket;
    private final AtomicLong number = new AtomicLong();

    private RawPut(JetStream stream, String bucket) {
        this.stream = stream;
        this.bucket = bucket;
    }

    /** Creates the bucket, led by the server that leads the rooms. */
    static RawPut create(Connection connection) throws IOException, JetStreamApiException, InterruptedException {
        return new RawPut(connection.jetStream(), ColocatedBucket.create(connection, "raw", RawPut::configuration));
    }

    private static StreamConfiguration configuration(String bucket) {
        return KeyValueConfiguration.builder(bucket)
                .storageType(StorageType.File)
                .maxHistoryPerKey(1)
                .replicas(REPLICAS)
                .build()
                .getBackingConfig();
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
