package io.unibus.cli.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ByteSizeTest {
    @ParameterizedTest
    @CsvSource({"40GiB, 42949672960", "64 MiB, 67108864", "1.5G, 1610612736", "2Ki, 2048", "0.1k, 102", "7, 7", "7 B, 7"
    })
    void unitsAreBinary(String text, long bytes) {
        assertThat(ByteSize.parse(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"40GB, write 40GiB", "1025T, at most", "0M, above zero", "1.5, such as", "'1,500M', such as"})
    void refusalNamesItsCause(String text, String cause) {
        assertThatThrownBy(() -> ByteSize.parse(text)).hasMessageContaining(cause);
    }
}
