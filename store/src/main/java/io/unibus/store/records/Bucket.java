package io.unibus.store.records;

import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.Republish;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.unibus.store.kv.KvBucket;

/** The five buckets that hold users and rooms. Each is a stream, and thus a Raft group of its own. */
public enum Bucket implements KvBucket {
    /** Holds the records of rooms, the reservations of subjects, and links. */
    ROOMS("UNIBUS_rooms"),
    /** Lists the members by room: a projection of the rooms' records, for tools. */
    MEMBERS("UNIBUS_members"),
    /** Lists the rooms by member: a projection of the rooms' records, for tools. */
    ROOMS_BY_MEMBER("UNIBUS_rooms_by_member"),
    /** Holds the sealed keys of rooms. */
    ROOM_KEYS("UNIBUS_room_keys"),
    /** Holds the allowlist and the invitations. */
    USERS("UNIBUS_users");

    private final String bucketName;

    Bucket(String bucketName) {
        this.bucketName = bucketName;
    }

    @Override
    public String bucketName() {
        return bucketName;
    }

    /**
     * Returns the configuration of a new bucket's stream: that of a KV bucket, with atomic batches allowed. The KV API
     * of the client library does not know that setting, and switches it off when it updates a bucket.
     */
    public StreamConfiguration configuration(int replicas) {
        return configuration(this, replicas);
    }

    /** Returns the same configuration for a bucket of another name. */
    public static StreamConfiguration configuration(KvBucket named, int replicas) {
        KeyValueConfiguration bucket = KeyValueConfiguration.builder(named.bucketName())
                .storageType(StorageType.File)
                .maxHistoryPerKey(1)
                .replicas(replicas)
                .republish(Republish.builder()
                        .source(named.subject(">"))
                        .destination(named.republishSubject(">"))
                        .build())
                .build();
        return BucketLayout.current(bucket.getBackingConfig());
    }

    @Override
    public String republishSubject(String key) {
        return "unibus.view." + bucketName + "." + key;
    }
}
