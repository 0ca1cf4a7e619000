package io.unibus.node.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PrintableTextTest {
    @Test
    void textThatHarmsNobodyIsLeft() {
        assertThat(PrintableText.of("Gr\u00fc\u00dfe, \u4f60\u597d \u2014 100 %\t\u00a9"))
                .isEqualTo("Gr\u00fc\u00dfe, \u4f60\u597d \u2014 100 %\t\u00a9");
    }

    @Test
    void aMessageIsOneLine() {
        assertThat(PrintableText.of("one\ntwo\r\nthree\u2028four")).isEqualTo("one\\ntwo\\r\\nthree\\u2028four");
    }

    @Test
    void whatATerminalWouldObeyIsAnEscape() {
        assertThat(PrintableText.of("\u001b[2J\u0007\u009b31m")).isEqualTo("\\u001b[2J\\u0007\\u009b31m");
        assertThat(PrintableText.of("a\u202eb\u200bc")).isEqualTo("a\\u202eb\\u200bc");
        assertThat(PrintableText.of("\ud83d")).isEqualTo("\\ud83d");
    }
}
