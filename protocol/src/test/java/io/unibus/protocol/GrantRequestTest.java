package io.unibus.protocol;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GrantRequestTest {
    private static final List<RoomId> TWO = List.of(new RoomId("a"), new RoomId("b"));

    private static List<RoomId> longIds(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new RoomId(String.format("%064d", i)))
                .toList();
    }

    @Test
    void requestHasTheDocumentedForm() {
        assertThat(new GrantRequest("NSERVER", 7, TWO).toBytes())
                .asString(US_ASCII)
                .isEqualTo("NSERVER 7 a,b");
    }

    @Test
    void largestRequestIsReadBack() {
        GrantRequest largest = new GrantRequest("N".repeat(56), Integer.MAX_VALUE, longIds(GrantRequest.MAX_ROOMS));

        assertThat(GrantRequest.parse(largest.toBytes())).isEqualTo(largest);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "N 7", "N -7 a", "N 99999999999999999999 a", "N 7 a,,b", "N 7 a b", "N 7 >"})
    void otherFormsAreRefused(String text) {
        assertThatExceptionOfType(MalformedException.class)
                .isThrownBy(() -> GrantRequest.parse(text.getBytes(US_ASCII)));
    }

    @Test
    void tokenNamesTheFirstRoomsThatFit() {
        assertThat(GrantRequest.loginToken(TWO)).isEqualTo("rooms:a,b");
        assertThat(GrantRequest.roomsOfToken(GrantRequest.loginToken(List.of())))
                .contains(List.of());
        assertThat(GrantRequest.roomsOfToken(GrantRequest.loginToken(longIds(1_000))))
                .contains(longIds(52));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "secret", "rooms:a b"})
    void otherTokensNameNothing(String token) {
        assertThat(GrantRequest.roomsOfToken(token)).isEmpty();
    }
}
