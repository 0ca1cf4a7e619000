package io.unibus.cli.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.unibus.gateway.json.LineInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TextInputTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void textAfterAMarkBecomesUtf8(String charset) throws IOException {
        String text = "K\u00f6ln\ud83d\ude00\n".repeat(20_000);

        assertThat(read(("\ufeff" + text).getBytes(charset))).isEqualTo(text.getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ff", "efbb", "efbb0a61", "61006200", "61efbbbf"})
    void bytesWithoutAMarkStayAsTheyAre(String hex) throws IOException {
        assertThat(read(HexFormat.of().parseHex(hex))).asHexString().isEqualToIgnoringCase(hex);
    }

    @Test
    void brokenUtf16IsRefused() {
        assertThatIOException()
                .isThrownBy(() -> read(HexFormat.of().parseHex("fffe610062")))
                .withMessageContaining("save it as UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16"})
    void lineIsReadBeforeMoreArrives(String charset) throws IOException {
        try (PipedOutputStream writer = new PipedOutputStream();
                PipedInputStream pipe = new PipedInputStream(writer)) {
            writer.write("\n".getBytes(charset));

            assertThat(new LineInput(TextInput.openLines(pipe), 9).nextText()).isPresent();
        }
    }

    private static byte[] read(byte[] bytes) throws IOException {
        return TextInput.open(new ByteArrayInputStream(bytes)).readAllBytes();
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
