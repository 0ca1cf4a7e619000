package io.unibus.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RequestOverlapTest {
    private final RequestOverlap overlap = new RequestOverlap();

    @Test
    void loneRequestsDoNotCountBesideManyThatOnlyWait() {
        LongStream.range(0, 1_000).forEach(i -> overlap.begin());

        LongStream.range(0, 1_000).forEach(i -> overlap.end(overlap.begin()));

        assertThat(overlap.count()).isZero();
    }

    @Test
    void aRequestCountsIfEightOthersHaveBegunBeforeItsEnd() {
        long[] numbers = LongStream.generate(overlap::begin).limit(20).toArray();

        LongStream.of(numbers).forEach(overlap::end);

        assertThat(overlap.count()).isEqualTo(12);
    }
}
