package io.unibus.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.store.records.Bucket;
import org.junit.jupiter.api.Test;

final class HeapLimitTest {
    private final HeapLimit heap = HeapLimit.watch();

    @Test
    void estimateLeavesSpaceForNewRecords() {
        heap.countEntry(Bucket.ROOMS, 0);
        assertThat(heap.neededMegabytes(256)).isEqualTo(384);
    }

    @Test
    void estimateCoversWhatRemainsOfAllBuckets() {
        heap.countEntry(Bucket.USERS, 1);
        heap.countEntry(Bucket.ROOMS, 9);
        heap.countEntry(Bucket.USERS, 0);
        assertThat(heap.neededMegabytes(256)).as("a quarter was read").isEqualTo(1_472);
    }
}
