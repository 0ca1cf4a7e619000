package io.unibus.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class HeapShareTest {
    @Test
    void fullHeapRefusesOnlyLargeHoldersAndNeverALoneProgram() {
        HeapShare first = new HeapShare(8 << 20);
        HeapShare second = first.another();

        first.add(9 << 20);

        assertThat(first.fits(2 << 20)).isTrue();
        assertThat(second.fits(2 << 20)).isFalse();
        assertThat(second.fits(1000)).isTrue();
        first.add(-(1 << 20));
        assertThat(second.fits(2 << 20)).isTrue();
    }
}
