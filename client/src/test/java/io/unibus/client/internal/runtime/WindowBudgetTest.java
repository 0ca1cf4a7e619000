package io.unibus.client.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class WindowBudgetTest {
    private static final long MIB = 1 << 20;

    private final WindowBudget budget = new WindowBudget();
    private final List<Object> calls = Stream.generate(Object::new).limit(8).toList();

    private List<Long> offerAll() {
        return calls.stream().map(call -> budget.offer(call, 7 * MIB) / MIB).toList();
    }

    @Test
    void eightFastCallsComeToEqualSharesOfALimitedGrowth() {
        assertThat(offerAll()).containsExactly(7L, 7L, 2L, 0L, 0L, 0L, 0L, 0L);
        assertThat(offerAll()).containsOnly(2L);

        calls.subList(1, 8).forEach(budget::withdrawOffer);
        assertThat(budget.offer(calls.get(0), 7 * MIB)).isEqualTo(7 * MIB);
    }
}
