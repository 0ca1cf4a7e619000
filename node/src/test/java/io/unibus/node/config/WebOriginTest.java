package io.unibus.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebOriginTest {
    @Test
    void originsAreReadAsBrowsersSendThem() {
        assertThat(WebOrigin.parseList("HTTPS://App.example:443/, http://[::1]:5173"))
                .containsExactly(new WebOrigin("https", "app.example"), new WebOrigin("http", "[::1]:5173"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "null", "app.example", "https://*.example", "https://app.example/a", "https://a,"})
    void anythingElseIsRefused(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> WebOrigin.parseList(text))
                .withMessageContaining("https://app.example");
    }
}
