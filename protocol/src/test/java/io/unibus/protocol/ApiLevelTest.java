package io.unibus.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ApiLevelTest {
    @Test
    void everyLevelIsParsedFromItsNumber() {
        for (ApiLevel level : ApiLevel.values()) {
            assertThat(ApiLevel.parse(String.valueOf(level.number()))).isEqualTo(level);
            assertThat(level.number()).isLessThanOrEqualTo(ApiLevel.latest().number());
        }
    }

    @Test
    void levelOfANewerClientCountsAsTheLatest() {
        assertThat(ApiLevel.parse("999")).isEqualTo(ApiLevel.latest());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "-1", "+2", "0.2", "2,2", "latest", "99999999999"})
    void otherTextIsNoLevel(String text) {
        assertThatExceptionOfType(MalformedException.class).isThrownBy(() -> ApiLevel.parse(text));
    }

    @Test
    void laterFieldsAreLeftOutForALowerLevel() {
        assertThat(text(JsonWriter.array(ApiLevel.V1, List.of(7), ApiLevelTest::write)))
                .isEqualTo("[{\"inner\":{\"first\":7}}]");
        assertThat(text(JsonWriter.array(ApiLevel.V2, List.of(7), ApiLevelTest::write)))
                .isEqualTo("[{\"inner\":{\"first\":7,\"later\":7}}]");
    }

    @Test
    void writerWithoutALevelWritesAllFields() {
        assertThat(text(JsonWriter.object(json -> write(7, json)))).contains("later");
    }

    private static void write(int value, JsonWriter json) {
        json.object("inner", inner -> {
            inner.field("first", value);
            inner.since(ApiLevel.V2, later -> later.field("later", value));
        });
    }

    private static String text(byte[] utf8) {
        return new String(utf8, StandardCharsets.UTF_8);
    }
}
