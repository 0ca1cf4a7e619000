package io.unibus.cli.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.unibus.gateway.json.LineInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TextInputTest {
    @Test
    void onlyALeadingMarkIsDropped() throws IOException {
        assertThat(TextInput.textOf("\ufeffK\u00f6ln\ufeff\r\ufffd".getBytes(UTF_8)))
                .isEqualTo("K\u00f6ln\ufeff\r\ufffd");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE", "ISO-8859-1"})
    void otherEncodingsAreRefused(String charset) {
        assertThatIOException()
                .isThrownBy(() -> TextInput.textOf("K\u00f6ln".getBytes(charset)))
                .withMessageContaining("save it as UTF-8");
    }

    @Test
    void lineIsReadBeforeMoreArrives() throws IOException {
        try (PipedOutputStream writer = new PipedOutputStream();
                PipedInputStream pipe = new PipedInputStream(writer)) {
            writer.write('\n');

            assertThat(new LineInput(TextInput.openLines(pipe), 9).nextText()).isPresent();
        }
    }

    @Test
    void carriageReturnsEndLinesOnlyInATextWithoutLineFeeds() throws IOException {
        assertThat(lines("a\rb\r")).isEqualTo("a\nb\n");
        assertThat(lines("a\r".repeat(300_000))).isEqualTo("a\n".repeat(300_000));
        assertThat(lines("a\rb\r\nc\r")).isEqualTo("a\rb\r\nc\r");
        assertThat(lines("")).isEmpty();
    }

    private static String lines(String text) throws IOException {
        return new String(
                TextInput.openLines(new ByteArrayInputStream(text.getBytes(UTF_8)))
                        .readAllBytes(),
                UTF_8);
    }
}
