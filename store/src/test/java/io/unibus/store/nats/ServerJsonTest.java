package io.unibus.store.nats;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ServerJsonTest {
    private static ServerJson parse(String json) throws IOException {
        return ServerJson.parse(json.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "{\"a\":null}"})
    void absentFieldIsEmpty(String text) throws IOException {
        ServerJson json = parse(text);
        assertThat(json.has("a")).isFalse();
        assertThat(json.object("a").names()).isEmpty();
        assertThat(json.objects("a")).isEmpty();
        assertThat(json.text("a")).isEmpty();
        assertThat(json.bytes("a")).isEmpty();
        assertThat(json.time("a")).isEmpty();
        assertThat(json.flag("a")).isFalse();
        assertThat(json.number("a")).isZero();
    }

    @Test
    void counterThatHasWrappedAroundSpoilsNoOtherField() throws IOException {
        ServerJson replica = parse("{\"lag\":18446744073709551615,\"active\":7}");
        assertThat(replica.number("lag")).isZero();
        assertThat(replica.number("active")).isEqualTo(7);
    }

    @Test
    void lostSequencesAreFoundBehindMoreThanAMillionDeletedOnes() throws IOException {
        ServerJson state = parse("{\"deleted\":[" + "1,".repeat(1 << 20) + "1],\"lost\":{\"msgs\":[3,4]}}");
        assertThat(state.object("lost").numbers("msgs")).containsExactly(3L, 4L);
    }
}
