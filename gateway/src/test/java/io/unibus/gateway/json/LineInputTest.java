package io.unibus.gateway.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LineInputTest {
    @Test
    void linesAfterOneThatIsTooLongAreRead() throws IOException {
        assertThat(lines("abcd\n\r\n\nabcde\nx\n" + "y".repeat(200_000) + "\nlast", 4))
                .containsExactly("abcd", "too long", "x", "too long", "last");
    }

    @Test
    void linesSpanBuffers() throws IOException {
        String full = "a".repeat(65_536);

        assertThat(lines(full + "\n" + full + full + "\n" + full + full + "b", 131_072))
                .containsExactly(full, full + full, "too long");
    }

    private static List<String> lines(String text, int maxBytes) throws IOException {
        LineInput input = new LineInput(new ByteArrayInputStream(text.getBytes(UTF_8)), maxBytes);
        List<String> lines = new ArrayList<>();
        for (Optional<LineInput.Line> line = input.next(); line.isPresent(); line = input.next()) {
            lines.add(
                    line.get().isTooLong() ? "too long" : new String(line.get().bytes(), UTF_8));
        }
        return lines;
    }
}
