package io.unibus.bootstrap;

import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketLayout;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Buckets of a simulated cluster whose size and leader a test chooses. Replicas are current immediately unless the test
 * says otherwise.
 */
public final class FakeBuckets implements BucketAdmin {
    final Map<Bucket, BucketStatus> present = new EnumMap<>(Bucket.class);
    final Map<Bucket, String> clusters = new EnumMap<>(Bucket.class);
    public final List<String> changes = new ArrayList<>();
    int servers = 3;
    boolean metaLeader = true;
    public boolean quorum = true;
    public Duration writeTime = Duration.ZERO;
    public int confirmations;
    boolean formed;
    long lag;
    int layout = BucketLayout.CURRENT;
    Optional<String> leader = Optional.of("n1");
    public Consumer<Duration> silence = limit -> {};

    @Override
    public BucketResponse look(Bucket bucket) {
        if (!metaLeader) {
            return new BucketResponse.Silent("timeout");
        }
        BucketStatus status = present.get(bucket);
        return status == null
                ? new BucketResponse.Absent()
                : new BucketResponse.Found(status(status.replicas(), status.republishes()));
    }

    @Override
    public BucketResponse create(Bucket bucket, int replicas) {
        if (replicas > servers) {
            return new BucketResponse.TooFewPeers();
        }
        changes.add("create " + bucket + " " + replicas);
        present.put(bucket, status(replicas, true));
        return look(bucket);
    }

    @Override
    public BucketResponse configure(Bucket bucket, int replicas) {
        if (replicas > servers) {
            return new BucketResponse.TooFewPeers();
        }
        changes.add("configure " + bucket + " " + replicas);
        present.put(bucket, status(replicas, true));
        return look(bucket);
    }

    @Override
    public void markUpgraded(Bucket bucket) {
        changes.add("mark " + bucket);
        layout = BucketLayout.CURRENT;
    }

    @Override
    public boolean confirm(Bucket bucket, Duration limit) {
        confirmations++;
        if (!quorum) {
            silence.accept(limit);
        }
        return quorum && limit.compareTo(writeTime) >= 0;
    }

    @Override
    public Optional<DiskRecord.Mark> mark(Instant at) {
        return quorum ? Optional.of(new DiskRecord.Mark("_fence.n1", 1, at)) : Optional.empty();
    }

    @Override
    public Optional<Boolean> holds(DiskRecord.Mark mark) {
        return quorum ? Optional.of(true) : Optional.empty();
    }

    @Override
    public boolean recordRemoval(String name, DiskRecord.Mark before) {
        return false;
    }

    @Override
    public Optional<Standing> claimName(DiskRecord disk) {
        return Optional.empty();
    }

    @Override
    public boolean isFormed() {
        return formed;
    }

    @Override
    public boolean recordFormed(Instant at) {
        formed = quorum;
        return quorum;
    }

    @Override
    public Optional<String> cluster(Bucket bucket, String proposed) {
        return quorum ? Optional.of(clusters.computeIfAbsent(bucket, unnamed -> proposed)) : Optional.empty();
    }

    @Override
    public Optional<Instant> created(Bucket bucket) {
        return Optional.of(Instant.EPOCH);
    }

    BucketStatus status(int replicas, boolean republishes) {
        return new BucketStatus(
                replicas,
                republishes,
                layout,
                leader,
                IntStream.range(1, replicas)
                        .mapToObj(i -> new ReplicaReport("n" + (i + 1), i < servers, false, Duration.ZERO, lag))
                        .toList());
    }
}
