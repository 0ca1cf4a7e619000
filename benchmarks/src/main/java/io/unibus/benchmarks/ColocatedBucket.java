package io.unibus.benchmarks;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.StreamConfiguration;
import io.unibus.store.records.Bucket;
import java.io.IOException;
import java.util.function.Function;

/** Creates buckets that the server of the rooms' leader leads, since the distance to the leader changes the time of a put. */
final class ColocatedBucket {
    private static final int ATTEMPTS = 30;
    private static final long PAUSE_MILLIS = 200;

    private ColocatedBucket() {}

    /**
     * Creates a bucket and returns its name, which begins with the prefix.
     *
     * @param configurations returns the configuration of the stream for the name of a bucket
     */
    static String create(Connection connection, String prefix, Function<String, StreamConfiguration> configurations)
            throws IOException, JetStreamApiException, InterruptedException {
        JetStreamManagement streams = connection.jetStreamManagement();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            String name = prefix + "-" + attempt;
            String stream = streams.addStream(configurations.apply(name))
                    .getConfiguration()
                    .getName();
            Thread.sleep(PAUSE_MILLIS);
            String leader = leader(streams, stream);
            if (!leader.isEmpty() && leader.equals(leader(streams, Bucket.ROOMS.stream()))) {
                return name;
            }
            streams.deleteStream(stream);
        }
        throw new IOException("none of " + ATTEMPTS + " buckets was led by the server that leads the rooms");
    }

    private static String leader(JetStreamManagement streams, String stream) throws IOException, JetStreamApiException {
        ClusterInfo cluster = streams.getStreamInfo(stream).getClusterInfo();
        return cluster == null || cluster.getLeader() == null ? "" : cluster.getLeader();
    }
}
