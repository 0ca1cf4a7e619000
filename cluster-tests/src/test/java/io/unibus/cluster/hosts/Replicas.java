package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamSubscription;
import io.nats.client.KeyValue;
import io.nats.client.Message;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.KeyValueEntry;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ControlLogin;
import io.unibus.cluster.TierLimit;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.MembershipRecord;
import io.unibus.store.records.RoomRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads what each single server holds of a bucket. A consumer with one replica lives on one of the servers that hold
 * the stream, reads from that server's own disk, and names the server. Consumers are placed at random, so this class
 * makes them until every server has had one. Closed by whoever made it.
 */
final class Replicas implements AutoCloseable {
    private static final Duration LIMIT = TierLimit.ofSeconds(20);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);
    private static final Duration LIFE = Duration.ofMinutes(1);

    /** The time within which each node has made two repairs. */
    private static final Duration REPAIR_LIMIT = Duration.ofMinutes(3);

    private static final int ATTEMPTS = 300;
    private static final int BATCH = 2_000;

    private final Connection connection;

    private Replicas(Connection connection) {
        this.connection = connection;
    }

    /** Connects to a cluster that runs. */
    static Replicas of(Cluster cluster) {
        return new Replicas(ControlLogin.to(cluster.node(1).nats(), cluster.key()));
    }

    /**
     * Waits until all replicas of a bucket are equal, and returns their content. They may be a little behind each other
     * at first.
     *
     * @param count the number of replicas that there must be
     */
    ReplicaContent awaitEqual(Bucket bucket, int count) {
        long begin = System.nanoTime();
        while (true) {
            SortedMap<String, ReplicaContent> contents = read(bucket);
            assertThat(contents).as("replicas of %s", bucket.bucketName()).hasSize(count);
            ReplicaContent first = contents.values().iterator().next();
            if (contents.values().stream().allMatch(first::equals)) {
                System.out.printf(
                        "Replicas: %s: %d equal replicas (%s) of %s, read in %d ms%n",
                        bucket.bucketName(),
                        contents.size(),
                        String.join(", ", contents.keySet()),
                        first,
                        (System.nanoTime() - begin) / 1_000_000);
                return first;
            }
            if (System.nanoTime() - begin > LIMIT.toNanos()) {
                throw new AssertionError("replicas of " + bucket.bucketName() + " differ: " + contents
                        + ", for example " + differences(contents));
            }
        }
    }

    /**
     * Waits until the buckets of members and of rooms by member agree with the rooms, none of which may have been deleted.
     * A node that is stopped leaves the entries of its last changes to the next repair.
     */
    void awaitProjections() {
        Map<String, String> members = new TreeMap<>();
        Map<String, String> roomsByMember = new TreeMap<>();
        values(Bucket.ROOMS, "room.>").values().forEach(json -> {
            RoomRecord room = RoomRecord.fromJson(json.getBytes(StandardCharsets.UTF_8), 1);
            room.state().members().forEach((endpoint, member) -> {
                String value = new String(MembershipRecord.toJson(member), StandardCharsets.UTF_8);
                members.put(BucketKeys.member(room.roomId(), endpoint), value);
                roomsByMember.put(BucketKeys.roomByMember(endpoint, room.roomId()), value);
            });
        });
        Await.until(
                "the projections of all memberships",
                REPAIR_LIMIT,
                () -> values(Bucket.MEMBERS, ">").equals(members)
                        && values(Bucket.ROOMS_BY_MEMBER, ">").equals(roomsByMember));
    }

    /** Returns the present records whose keys match a pattern, from any replica. */
    private Map<String, String> values(Bucket bucket, String pattern) {
        try {
            KeyValue entries = connection.keyValue(bucket.bucketName());
            Map<String, String> values = new TreeMap<>();
            for (String key : entries.keys(pattern)) {
                if (BucketKeys.isRecord(key)) {
                    Optional.ofNullable(entries.get(key))
                            .map(KeyValueEntry::getValueAsString)
                            .ifPresent(value -> values.put(key, value));
                }
            }
            return values;
        } catch (IOException | JetStreamApiException e) {
            throw new AssertionError(bucket.bucketName() + " cannot be read", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    private static List<String> differences(SortedMap<String, ReplicaContent> contents) {
        return contents.entrySet().stream()
                .flatMap(one -> contents.entrySet().stream()
                        .flatMap(other -> one.getValue().missingIn(other.getValue()).stream()
                                .map(record -> one.getKey() + " and not " + other.getKey() + ": " + record)))
                .toList();
    }

    /** Returns the content of each replica, by the name of its server. */
    private SortedMap<String, ReplicaContent> read(Bucket bucket) {
        try {
            JetStreamManagement management = connection.jetStreamManagement();
            List<String> servers =
                    servers(management.getStreamInfo(bucket.stream()).getClusterInfo());
            SortedMap<String, ReplicaContent> contents = new TreeMap<>();
            for (int i = 0; i < ATTEMPTS && !contents.keySet().containsAll(servers); i++) {
                ConsumerInfo consumer = management.createConsumer(bucket.stream(), configuration());
                String server = consumer.getClusterInfo().getLeader();
                if (!contents.containsKey(server)) {
                    contents.put(server, content(bucket, consumer));
                }
                management.deleteConsumer(bucket.stream(), consumer.getName());
            }
            assertThat(contents).as("servers that were read").containsOnlyKeys(servers);
            return contents;
        } catch (IOException | JetStreamApiException e) {
            throw new AssertionError("the replicas of " + bucket.bucketName() + " cannot be read", e);
        }
    }

    private static List<String> servers(ClusterInfo stream) {
        return Stream.concat(
                        Stream.of(stream.getLeader()),
                        Optional.ofNullable(stream.getReplicas()).stream()
                                .flatMap(replicas -> replicas.stream().map(replica -> replica.getName())))
                .toList();
    }

    private static ConsumerConfiguration configuration() {
        return ConsumerConfiguration.builder()
                .numReplicas(1)
                .memStorage(true)
                .ackPolicy(AckPolicy.None)
                .deliverPolicy(DeliverPolicy.All)
                .inactiveThreshold(LIFE)
                .build();
    }

    /**
     * Returns the records that the stream had when the consumer was made, without the keys that read barriers write.
     */
    private ReplicaContent content(Bucket bucket, ConsumerInfo consumer) throws IOException, JetStreamApiException {
        SortedMap<String, ReplicaContent.LatestEntry> records = new TreeMap<>();
        JetStreamSubscription subscription = connection
                .jetStream()
                .subscribe(null, PullSubscribeOptions.fastBind(bucket.stream(), consumer.getName()));
        long pending = consumer.getNumPending();
        while (pending > 0) {
            List<Message> messages = subscription.fetch((int) Math.min(pending, BATCH), ANSWER_LIMIT);
            assertThat(messages).as("answers of the consumer").isNotEmpty();
            messages.forEach(message -> add(bucket, message, records));
            pending = messages.get(messages.size() - 1).metaData().pendingCount();
        }
        subscription.unsubscribe();
        return new ReplicaContent(records);
    }

    private static void add(Bucket bucket, Message message, Map<String, ReplicaContent.LatestEntry> records) {
        String key = message.getSubject().substring(("$KV." + bucket.bucketName() + ".").length());
        if (key.startsWith("_")) {
            return;
        }
        String operation = Optional.ofNullable(message.getHeaders())
                .map(headers -> headers.getFirst("KV-Operation"))
                .orElse("");
        records.put(
                key, ReplicaContent.LatestEntry.of(message.metaData().streamSequence(), operation, message.getData()));
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
