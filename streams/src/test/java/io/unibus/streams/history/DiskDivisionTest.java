package io.unibus.streams.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the division of a disk that is smaller than the limits. */
final class DiskDivisionTest {
    private final DiskDivision division = new DiskDivision(new HistoryLimits(Long.MAX_VALUE, 64, Long.MAX_VALUE));

    @Test
    void sharedHistoriesCanGrowWhenFilesAndOwnStreamsTakeAllThatTheyMay() {
        long left = 6_400 - division.fileBytes(6_400, 0);

        assertThat(division.sharedBytes(left)).isEqualTo(1_600);
        assertThat(division.sharedBytes(left - division.ownBytes(left, 0))).isEqualTo(200);
    }

    @Test
    void filesGiveWayToSharedHistoriesThatHaveGrown() {
        assertThat(division.fileBytes(6_400, 2_000)).isEqualTo(1_400);
        assertThat(division.fileBytes(6_400, 3_000)).isZero();
    }

    @Test
    void filesGetWhatTheSharedHistoriesMayNotUse() {
        assertThat(new DiskDivision(new HistoryLimits(100, 64, 100)).fileBytes(6_400, 0))
                .isEqualTo(6_200);
    }
}
