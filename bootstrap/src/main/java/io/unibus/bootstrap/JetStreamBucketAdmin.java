package io.unibus.bootstrap;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.KeyValue;
import io.nats.client.KeyValueOptions;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.Replica;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.nats.AnswerCode;
import io.unibus.store.nats.ApiAnswer;
import io.unibus.store.nats.ApiSubjects;
import io.unibus.store.nats.ServerJson;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketLayout;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Manages the buckets over a connection to JetStream. Its callers repeat what has failed. Thread-safe. */
public final class JetStreamBucketAdmin implements BucketAdmin {
    /**
     * The time limit of a request to the own server. Requests that are sent before the meta leader is known are dropped, so a longer wait
     * does not help.
     */
    private static final Duration ATTEMPT = Duration.ofMillis(150);

    private static final Duration WRITE_ATTEMPT = Duration.ofMillis(500);
    private static final String FORMED = "_formed";
    private static final String CLUSTER = "_cluster";
    private static final String REMOVED = "_removed.";

    private final ConnectionSource connections;
    private final String barrierKey;
    private final String removalKey;
    private final Supplier<Duration> roundTrip;

    /**
     * Creates the admin.
     *
     * @param nodeName the name of this node, which becomes part of a key
     * @param roundTrip returns the present time of a round trip between servers, with which all time limits grow
     */
    public JetStreamBucketAdmin(ConnectionSource connections, String nodeName, Supplier<Duration> roundTrip) {
        this.connections = connections;
        this.roundTrip = roundTrip;
        this.barrierKey = "_fence." + nodeName.replaceAll("[^-_=a-zA-Z0-9]", "_");
        this.removalKey = REMOVED + PeerId.of(nodeName);
    }

    private interface Request<T> {
        T send(Connection connection) throws IOException, JetStreamApiException;
    }

    @Override
    public BucketResponse look(Bucket bucket) {
        return ask(connection -> found(bucket, management(connection).getStreamInfo(bucket.stream())));
    }

    @Override
    public BucketResponse create(Bucket bucket, int replicas) {
        return ask(connection -> found(bucket, management(connection).addStream(bucket.configuration(replicas))));
    }

    @Override
    public BucketResponse configure(Bucket bucket, int replicas) {
        return ask(connection -> {
            JetStreamManagement management = management(connection);
            StreamConfiguration present =
                    management.getStreamInfo(bucket.stream()).getConfiguration();
            return found(
                    bucket,
                    management.updateStream(StreamConfiguration.builder(present)
                            .replicas(replicas)
                            .republish(bucket.configuration(replicas).getRepublish())
                            .build()));
        });
    }

    @Override
    public void markUpgraded(Bucket bucket) {
        ask(connection -> {
            JetStreamManagement management = management(connection);
            StreamInfo stream = management.getStreamInfo(bucket.stream());
            StreamConfiguration present = stream.getConfiguration();
            return found(
                    bucket,
                    BucketLayout.of(bucket, present) == BucketLayout.CURRENT
                            ? stream
                            : management.updateStream(BucketLayout.current(present)));
        });
    }

    @Override
    public boolean confirm(Bucket bucket, Duration limit) {
        // Not through `KeyValue`, which would first ask for the stream's configuration.
        JetStreamOptions options =
                JetStreamOptions.builder().requestTimeout(withTravel(limit)).build();
        return succeeds(connection -> connection
                        .jetStream(options)
                        .publish(bucket.subject(barrierKey), new byte[0])
                        .getSeqno()
                > 0);
    }

    @Override
    public Optional<DiskRecord.Mark> mark(Instant at) {
        return result(connection -> new DiskRecord.Mark(
                barrierKey, keyValue(connection, Bucket.MEMBERS, WRITE_ATTEMPT).put(barrierKey, new byte[0]), at));
    }

    @Override
    public Optional<Boolean> holds(DiskRecord.Mark mark) {
        return result(connection -> {
            @Nullable
            KeyValueEntry last = keyValue(connection, Bucket.MEMBERS, ATTEMPT).get(mark.key());
            return last != null && last.getRevision() >= mark.revision();
        });
    }

    @Override
    public boolean recordRemoval(String name, DiskRecord.Mark before) {
        return succeeds(connection -> keyValue(connection, Bucket.MEMBERS, WRITE_ATTEMPT)
                        .put(REMOVED + PeerId.of(name), removal(before.revision(), false))
                > 0);
    }

    @Override
    public Optional<Standing> claimName(DiskRecord disk) {
        return result(connection -> {
            Optional<ServerJson> entry = readAtLeader(connection, removalKey);
            if (entry.isEmpty()) {
                return Standing.MEMBER;
            }
            JsonObject removal = JsonObject.parse(entry.get().bytes("data"));
            long before = removal.requiredLong("before");
            boolean isReused = removal.requiredBoolean("reused");
            if (disk.mark().filter(mark -> mark.revision() < before).isPresent()) {
                return isReused ? Standing.REPLACED : Standing.REMOVED;
            }
            if (!isReused) {
                keyValue(connection, Bucket.MEMBERS, WRITE_ATTEMPT)
                        .update(removalKey, removal(before, true), entry.get().number("seq"));
            }
            return Standing.MEMBER;
        });
    }

    private static byte[] removal(long before, boolean isReused) {
        return JsonWriter.object(json -> {
            json.field("before", before);
            json.field("reused", isReused);
        });
    }

    /** Reads a key of the members' bucket. {@code KeyValue} would ask any replica, also the old one of a removed server. */
    private Optional<ServerJson> readAtLeader(Connection connection, String key) throws IOException {
        byte[] query = JsonWriter.object(json -> json.field("last_by_subj", Bucket.MEMBERS.subject(key)));
        try {
            ApiAnswer answer = ApiAnswer.request(
                            connection,
                            ApiSubjects.LEADER_GET + Bucket.MEMBERS.stream(),
                            query,
                            withTravel(WRITE_ATTEMPT))
                    .orElseThrow(() -> new IOException("the leader did not answer"));
            if (answer.code() == AnswerCode.NO_MESSAGE) {
                return Optional.empty();
            }
            if (!answer.json().has("message")) {
                throw new IOException("the servers answered without the entry: " + answer.numberedProblem());
            }
            return Optional.of(answer.json().object("message"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    @Override
    public boolean isFormed() {
        return succeeds(
                connection -> keyValue(connection, Bucket.USERS, ATTEMPT).get(FORMED) != null);
    }

    @Override
    public boolean recordFormed(Instant at) {
        byte[] value = JsonWriter.object(json -> json.field("at", at));
        return succeeds(connection -> {
            try {
                return keyValue(connection, Bucket.USERS, WRITE_ATTEMPT).create(FORMED, value) > 0;
            } catch (JetStreamApiException e) {
                if (AnswerCode.ofError(e.getApiErrorCode()) == AnswerCode.WRONG_LAST_SEQUENCE) {
                    return true; // another node has recorded it
                }
                throw e;
            }
        });
    }

    @Override
    public Optional<String> cluster(Bucket bucket, String proposed) {
        return result(connection -> {
            KeyValue keys = keyValue(connection, bucket, WRITE_ATTEMPT);
            Optional<String> present = clusterIn(keys);
            if (present.isPresent()) {
                return present.get();
            }
            try {
                keys.create(CLUSTER, JsonWriter.object(json -> json.field("id", proposed)));
                return proposed;
            } catch (JetStreamApiException e) { // another node has just stored its id
                return clusterIn(keys).orElseThrow(() -> e);
            }
        });
    }

    private static Optional<String> clusterIn(KeyValue keys) throws IOException, JetStreamApiException {
        return Optional.ofNullable(keys.get(CLUSTER))
                .map(entry -> JsonObject.parse(entry.getValue()).requiredString("id"));
    }

    @Override
    public Optional<Instant> created(Bucket bucket) {
        return result(connection -> management(connection)
                .getStreamInfo(bucket.stream())
                .getCreateTime()
                .toInstant());
    }

    private BucketResponse ask(Request<BucketResponse> request) {
        try {
            return request.send(connections.connection());
        } catch (JetStreamApiException e) {
            return switch (AnswerCode.ofError(e.getApiErrorCode())) {
                case TOO_FEW_SERVERS, REPLICAS_UNSUPPORTED -> new BucketResponse.TooFewPeers();
                case NO_STREAM -> new BucketResponse.Absent();
                case NAME_IN_USE -> new BucketResponse.Silent("another node is just creating it");
                default -> new BucketResponse.Refused(e.getErrorDescription() + " (" + e.getApiErrorCode() + ")");
            };
        } catch (StoreUnusableException e) {
            throw e;
        } catch (IOException | StoreException | IllegalStateException | IllegalArgumentException e) {
            return new BucketResponse.Silent(String.valueOf(e.getMessage()));
        }
    }

    private boolean succeeds(Request<Boolean> request) {
        return result(request).orElse(false);
    }

    private <T> Optional<T> result(Request<T> request) {
        try {
            return Optional.of(request.send(connections.connection()));
        } catch (JetStreamApiException
                | IOException
                | StoreException
                | IllegalStateException
                | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Adds a round trip to the leader, one from there to its quorum, and one to spare. */
    private Duration withTravel(Duration limit) {
        return limit.plus(roundTrip.get().multipliedBy(3));
    }

    private JetStreamManagement management(Connection connection) throws IOException {
        return connection.jetStreamManagement(
                JetStreamOptions.builder().requestTimeout(withTravel(ATTEMPT)).build());
    }

    private KeyValue keyValue(Connection connection, Bucket bucket, Duration limit) throws IOException {
        return connection.keyValue(
                bucket.bucketName(),
                KeyValueOptions.builder().jsRequestTimeout(withTravel(limit)).build());
    }

    private static BucketResponse found(Bucket bucket, StreamInfo stream) {
        StreamConfiguration configuration = stream.getConfiguration();
        @Nullable ClusterInfo cluster = stream.getClusterInfo();
        boolean republishes = configuration.getRepublish() != null;
        int layout = BucketLayout.of(bucket, configuration);
        // A server without a cluster is a leader without a name.
        Optional<String> leader = Optional.ofNullable(cluster == null ? "" : cluster.getLeader());
        List<Replica> replicas =
                Optional.ofNullable(cluster).map(ClusterInfo::getReplicas).orElse(List.of());
        List<ReplicaReport> followers =
                replicas.stream().map(JetStreamBucketAdmin::report).toList();
        return new BucketResponse.Found(
                new BucketStatus(configuration.getReplicas(), republishes, layout, leader, followers));
    }

    private static ReplicaReport report(Replica replica) {
        return new ReplicaReport(
                replica.getName(), replica.isCurrent(), replica.isOffline(), replica.getActive(), replica.getLag());
    }
}
