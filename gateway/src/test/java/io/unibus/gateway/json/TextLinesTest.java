package io.unibus.gateway.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TextLinesTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 7, 1000})
    void linesAreTheSameHoweverTheBytesArrive(int bytesPerRead) throws IOException {
        assertThat(lines("", bytesPerRead)).isEmpty();
        assertThat(lines("a\n\nb\r\nc\rd\nK\u00f6ln", bytesPerRead))
                .containsExactly("1 a", "2 ", "3 b", "4 c\rd", "5 K\u00f6ln");
        assertThat(lines("1234\n1234\r\n12345\n123456\n1234567890123\nlast\n", bytesPerRead))
                .containsExactly("1 1234", "2 1234", "3 too long", "4 too long", "5 too long", "6 last");
        assertThat(lines("a\n1234567890", bytesPerRead)).containsExactly("1 a", "2 too long");
    }

    @Test
    void lineWithoutAnEndIsRefusedAtTheLimit() throws IOException {
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                return 0;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) {
                Arrays.fill(bytes, offset, offset + length, (byte) 0);
                return length;
            }
        };
        assertThat(new LineInput(endless, 100_000).nextText().orElseThrow().isTooLong())
                .isTrue();
    }

    private static List<String> lines(String input, int bytesPerRead) throws IOException {
        InputStream slow = new ByteArrayInputStream(input.getBytes(ISO_8859_1)) {
            @Override
            public synchronized int read(byte[] bytes, int offset, int length) {
                return super.read(bytes, offset, Math.min(length, bytesPerRead));
            }
        };
        LineInput reader = new LineInput(slow, 4);
        List<String> lines = new ArrayList<>();
        for (Optional<LineInput.Line> line = reader.nextText(); line.isPresent(); line = reader.nextText()) {
            lines.add((lines.size() + 1) + " "
                    + (!line.get().isTooLong() ? new String(line.get().bytes(), ISO_8859_1) : "too long"));
        }
        return lines;
    }
}
