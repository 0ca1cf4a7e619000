package io.unibus.cli.job;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LineBatchesTest {
    private final List<String> lines = new ArrayList<>();

    @Test
    void blankLinesAndMarksAreLeftOut() {
        read("\ufeffa\r\n\r\n \t\u00a0\n\ufeff b \n".getBytes(UTF_8));

        assertThat(lines).containsExactly("1:a", "4: b ");
    }

    @Test
    void lineInLatin1EndsTheInput() {
        assertThatThrownBy(() -> read("Bonn\nK\u00f6ln\nUlm\n".getBytes(ISO_8859_1)))
                .hasMessageContainingAll("line 2", "save it as UTF-8");
        assertThat(lines).containsExactly("1:Bonn");
    }

    @Test
    void utf16WithoutAMarkGivesNoLine() {
        assertThatThrownBy(() -> read("Bonn\nUlm\n".getBytes(UTF_16LE))).hasMessageContaining("save it as UTF-8");
        assertThat(lines).isEmpty();
    }

    private void read(byte[] input) {
        try (LineBatches batches = new LineBatches()) {
            batches.start(new ByteArrayInputStream(input));
            for (List<LineBatches.NumberedLine> batch = batches.next(); !batch.isEmpty(); batch = batches.next()) {
                batch.forEach(line -> lines.add(line.number() + ":" + new String(line.bytes(), UTF_8)));
            }
        }
    }
}
