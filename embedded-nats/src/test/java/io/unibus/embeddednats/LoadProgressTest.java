package io.unibus.embeddednats;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LoadProgressTest {
    private static final long STORE = 1L << 40;

    private final LoadProgress progress = new LoadProgress(new StoreSize(STORE, 0));

    @Test
    void blocksCountButNeitherProbesNorEndlessReading() {
        assertThat(progress.hasAdvancedTo(8_000_000)).isTrue();
        assertThat(progress.hasAdvancedTo(8_100_000)).isFalse();
        assertThat(progress.hasAdvancedTo(2 * STORE)).isTrue();
        assertThat(progress.hasAdvancedTo(9 * STORE)).isFalse();
    }

    @Test
    void linuxShowsWhatAProcessHasRead() {
        assertThat(progress.hasAdvanced(0)).isFalse();
        assertThat(progress.hasAdvanced(ProcessHandle.current().pid())).isEqualTo(ProcessIdentity.hasProc());
    }
}
