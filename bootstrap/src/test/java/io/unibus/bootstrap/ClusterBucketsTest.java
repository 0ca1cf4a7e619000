package io.unibus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.records.Bucket;
import java.time.Duration;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;

class ClusterBucketsTest {
    private final FakeTime time = new FakeTime();
    private final FakeBuckets servers = new FakeBuckets();
    private final ClusterBuckets buckets = new ClusterBuckets(servers, time.timing());

    @Test
    void createsOnlyWhatIsMissing() {
        servers.create(Bucket.USERS, 1);
        assertThat(buckets.inventory().missing()).isEqualTo(EnumSet.complementOf(EnumSet.of(Bucket.USERS)));

        buckets.create(buckets.inventory().missing(), 3);

        assertThat(buckets.inventory().missing()).isEmpty();
        assertThat(servers.present.get(Bucket.USERS)).extracting("replicas").isEqualTo(1);
        assertThat(servers.present.get(Bucket.ROOMS)).extracting("replicas").isEqualTo(3);
    }

    @Test
    void moreReplicasThanServersAreRefused() {
        assertThatExceptionOfType(StoreUnusableException.class)
                .isThrownBy(() -> buckets.create(EnumSet.of(Bucket.USERS), 5))
                .withMessageContaining("--replicas");
    }

    @Test
    void waitsForServersThatDoNotAnswerYet() {
        servers.metaLeader = false;
        time.afterSleep(() -> servers.metaLeader = time.elapsed().toSeconds() >= 5);
        assertThat(buckets.inventory().missing()).hasSize(Bucket.values().length);
    }

    @Test
    void givesUpAfterTenSeconds() {
        servers.metaLeader = false;
        assertThatExceptionOfType(StoreUnavailableException.class)
                .isThrownBy(buckets::inventory)
                .withMessageContaining("no answer within 10 s");
        assertThat(time.elapsed()).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(11));
    }
}
