package io.unibus.gateway.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.frame.MessageType;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReplyTypesTest {
    @ParameterizedTest
    @CsvSource({
        "200, , application/octet-stream",
        "200, nonsense, application/octet-stream",
        "201, application/json, application/json",
        "200, text/plain; charset=UTF-8, text/plain",
        "200, text/html; charset=latin1, text/html;charset=latin1",
        "200, a/b; name=\"c d\", a/b",
        "200, a/b; http-status=500, a/b",
        "200, application/vnd.openxmlformats-officedocument.wordprocessingml.document, application/octet-stream",
        "429, application/json, application/json;http-status=429",
        "500, application/problem+json; profile=aaaaaaaaaaaaaaaaaaaa, application/problem+json;http-status=500"
    })
    void typeKeepsWhatFits(int status, @Nullable String header, String expected) {
        MessageType type = ReplyTypes.of(status, Optional.ofNullable(header));

        assertThat(type.value()).isEqualTo(expected);
        assertThat(ReplyTypes.announcedFailure(type))
                .isEqualTo(status < 300 ? Optional.empty() : Optional.of("http-" + status));
        assertThat(ReplyTypes.contentType(type)).doesNotContain("http-status");
    }
}
