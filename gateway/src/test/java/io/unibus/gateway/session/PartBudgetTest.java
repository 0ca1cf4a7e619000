package io.unibus.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PartBudgetTest {
    private static final int LARGE = 2 * PartBudget.ORDINARY_BYTES;

    private final PartBudget budget = new PartBudget();

    @Test
    void largerPartsCannotKeepSmallerOnesOut() {
        assertThat(fill(LARGE)).isEqualTo(Runtime.getRuntime().maxMemory() / 12 / LARGE);
        assertThat(fill(PartBudget.ORDINARY_BYTES)).isPositive();
        fill(8193);
        assertThat(budget.newShare().growTo(8192)).isTrue();
    }

    @Test
    void refusedShareGivesUpItsSpaceOnceAndForGood() {
        PartBudget.Share share = budget.newShare();
        assertThat(share.growTo(LARGE)).isTrue();
        fill(LARGE);
        assertThat(share.growTo(2 * LARGE)).isFalse();
        assertThat(share.growTo(LARGE)).isFalse();
        share.release();
        assertThat(fill(LARGE)).isEqualTo(1);
    }

    private long fill(int length) {
        long count = 0;
        while (budget.newShare().growTo(length)) {
            count++;
        }
        return count;
    }
}
