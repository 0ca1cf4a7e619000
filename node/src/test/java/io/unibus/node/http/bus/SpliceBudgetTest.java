package io.unibus.node.http.bus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SpliceBudgetTest {
    @Test
    void readsAreSmallWhileMuchIsUnwritten() {
        SpliceBudget budget = new SpliceBudget();

        budget.countUnwritten((int) SpliceBudget.UNWRITTEN_BYTES);
        assertThat(budget.readBytes()).isEqualTo(SpliceBudget.SMALL_READ_BYTES);

        budget.countUnwritten(-1);
        assertThat(budget.readBytes()).isEqualTo(SpliceBudget.LARGE_READ_BYTES);
    }
}
