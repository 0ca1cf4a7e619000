package io.unibus.gateway.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HttpTargetTest {
    @ParameterizedTest
    @CsvSource({
        "/api, '', /api",
        "'', '', /",
        "'', ?q={a|b}, /?q={a|b}",
        "/api, /compare/a...b, /api/compare/a...b",
        "/api, /100%25, /api/100%25",
        "/api, /..a/b.., /api/..a/b..",
        "/api?key=1, '', /api?key=1",
        "/api, /models?page=2, /api/models?page=2",
        "/api/, /a%20b, /api/a%20b",
        "/api/, ?q=.., /api/?q=..",
        "'', /v1.2/x, /v1.2/x"
    })
    void pathIsAppended(String base, String path, String expected) {
        assertThat(target(base).resolve(path)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/../admin",
                "/..",
                "/..?a",
                "/a%2f..%2f..",
                "/..%20/admin",
                "/..%3f",
                "/..%2500",
                "/%25252e%25252e/",
                "/%u002e%u002e/",
                "/%25u002e./",
                "/..%255cadmin",
                "/a/%2e%2E/%2e%2e/admin",
                "/%252e%252e/admin",
                "/..;/admin",
                "/a%5cb",
                "/%c0%ae%c0%ae/",
                "/a%00",
                "//other.invalid/",
                "http://other.invalid/",
                "@other.invalid",
                ".invalid",
                "-admin",
                "1",
                "/a#b",
                "/a b"
            })
    void pathThatMayLeaveTheUrlIsRefused(String path) {
        assertThatIllegalArgumentException().isThrownBy(() -> target("/api").resolve(path));
        assertThatIllegalArgumentException().isThrownBy(() -> target("").resolve(path));
    }

    @Test
    void hostMayHaveAnUnderscoreWithoutTls() {
        HttpTarget target = HttpTarget.parse("http://model_api:8000/v1");

        assertThat(target.host()).isEqualTo("model_api");
        assertThat(target.port()).isEqualTo(8000);
        assertThat(HttpTarget.parse("http://model_api").authority()).isEqualTo("model_api");
        assertThatIllegalArgumentException().isThrownBy(() -> HttpTarget.parse("http://user@model_api"));
        assertThatIllegalArgumentException().isThrownBy(() -> HttpTarget.parse("http://model_api:70000"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HttpTarget.parse("https://model_api"))
                .withMessageContaining("underscore");
    }

    @Test
    void queryOfTheOperatorIsNotExtended() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> target("/api?user=guest").resolve("?user=root"));
    }

    private static HttpTarget target(String path) {
        return new HttpTarget(URI.create("http://127.0.0.1:8000" + path));
    }
}
