package io.unibus.cli.options;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ArgumentConvertersTest {
    @Test
    void limitMayBeZero() {
        assertThat(new ArgumentConverters.ToByteLimit().convert("0")).isZero();
        assertThat(new ArgumentConverters.ToByteLimit().convert("64KiB")).isEqualTo(65_536);
    }
}
