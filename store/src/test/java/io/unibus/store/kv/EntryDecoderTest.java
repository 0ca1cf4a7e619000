package io.unibus.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.OffsetDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EntryDecoderTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-12-31T23:59:58.123456789Z",
                "2024-02-29T01:02:03.00000001Z",
                "2026-01-02T03:04:05.5Z",
                "2026-01-02T03:04:05Z",
                "2026-01-02T03:04:05.123+02:00"
            })
    void timeIsThatOfTheGeneralParser(String text) {
        assertThat(EntryDecoder.time(text)).isEqualTo(OffsetDateTime.parse(text).toInstant());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "Z",
                "2026-02-30T03:04:05.123Z",
                "2026-01-02T24:04:05.123Z",
                "2026-01-02T03:04:05.-23Z",
                "2026-01-02T03:04:05.1234567890Z",
                "2026-01-02 03:04:05.123Z",
                "2026-01-02T03:04:05.123"
            })
    void malformedTimeIsAbsent(String text) {
        assertThat(EntryDecoder.time(text)).isNull();
    }
}
