package io.unibus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketLayout;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LayoutUpgradeLoopTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final FakeTime time = new FakeTime();
    private final FakeBuckets buckets = new FakeBuckets();
    private int attempts;

    @BeforeEach
    void haveLayoutOne() {
        buckets.layout = BucketLayout.FIRST;
        for (Bucket bucket : Bucket.values()) {
            buckets.present.put(bucket, buckets.status(3, true));
        }
    }

    private void upgrade(String node, Runnable conversion) {
        new LayoutUpgradeLoop(buckets, node, conversion, LIMIT, time.timing()).run();
    }

    @Test
    void leaderConvertsAndOnlyThenMarksTheBuckets() {
        upgrade("n1", () -> buckets.changes.add("convert"));

        assertThat(buckets.changes).hasSize(6).startsWith("convert", "mark ROOMS");
    }

    @Test
    void othersWaitForTheLeaderBeyondTheLimitOfAStart() {
        time.afterSleep(() -> {
            if (time.elapsed().compareTo(LIMIT.multipliedBy(3)) > 0) {
                buckets.layout = BucketLayout.CURRENT;
            }
        });

        upgrade("n2", () -> fail("only the leader converts"));

        assertThat(buckets.changes).isEmpty();
    }

    @Test
    void waitForAnotherNodeEndsAndNamesIt() {
        assertThatThrownBy(() -> upgrade("n2", () -> fail("only the leader converts")))
                .isInstanceOf(BootstrapException.class)
                .hasMessageContaining("after 3600 s: node n1 is converting their records");
    }

    @Test
    void newLeaderTakesOver() {
        time.afterSleep(() -> buckets.leader = Optional.of("n2"));

        upgrade("n2", () -> attempts++);

        assertThat(attempts).isOne();
        assertThat(buckets.layout).isEqualTo(BucketLayout.CURRENT);
    }

    @Test
    void longConversionThatFailsIsTriedAgain() {
        upgrade("n1", () -> {
            time.pass(LIMIT.multipliedBy(2));
            if (++attempts == 1) {
                throw new StoreUnavailableException("no quorum", null);
            }
        });

        assertThat(attempts).isEqualTo(2);
    }

    @Test
    void conversionThatKeepsFailingEndsTheStartWithItsReason() {
        assertThatThrownBy(() -> upgrade("n1", () -> {
                    throw new StoreUnavailableException("no quorum", null);
                }))
                .isInstanceOf(BootstrapException.class)
                .hasMessageContaining("after 120 s")
                .hasMessageContaining("no quorum");
        assertThat(buckets.changes).isEmpty();
    }

    @Test
    void differenceIsFinalUnlessAnotherNodeHasFinishedFirst() {
        StoreUnusableException differs = new StoreUnusableException("differs", null);
        assertThatThrownBy(() -> upgrade("n1", () -> {
                    throw differs;
                }))
                .isSameAs(differs);

        upgrade("n1", () -> {
            buckets.layout = BucketLayout.CURRENT;
            throw differs;
        });
        assertThat(buckets.changes).isEmpty();
    }
}
