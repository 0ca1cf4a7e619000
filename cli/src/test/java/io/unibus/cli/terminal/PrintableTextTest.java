package io.unibus.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class PrintableTextTest {
    @Test
    void textThatHarmsNobodyIsLeft() {
        assertThat(PrintableText.of("Gr\u00fc\u00dfe, \u4f60\u597d \u2014 100 %\t\u00a9"))
                .isEqualTo("Gr\u00fc\u00dfe, \u4f60\u597d \u2014 100 %\t\u00a9");
    }

    @Test
    void emojiAndPersianKeepTheirJoiners() {
        String family = Character.toString(0x1F468) + "\u200d" + Character.toString(0x1F467);
        String persian = "\u0645\u06cc\u200c\u062e\u0648\u0627\u0647\u0645 PDF\u200c\u0647\u0627";
        String scotland = new String(new int[] {0x1F3F4, 0xE0067, 0xE0062, 0xE0073, 0xE0063, 0xE0074, 0xE007F}, 0, 7);
        String all = family + persian + scotland + Character.toString(0x1FAE0);
        assertThat(PrintableText.of(all)).isEqualTo(all);
        assertThat(DisplayWidth.of("\u06cc\u200c\u062e")).isEqualTo(2);
    }

    @Test
    void joinersAndTagsThatOnlyHideAreEscapes() {
        assertThat(PrintableText.of("ad\u200d\u200cmin")).isEqualTo("ad\\u200d\\u200cmin");
        assertThat(PrintableText.of("a" + Character.toString(0xE0067))).isEqualTo("a\\ue0067");
    }

    @Test
    void bytesThatAreNoUtf8AreEscapes() {
        assertThat(PrintableText.of(new byte[] {'K', -10, '\n', -61, -74, -30, -126}))
                .isEqualTo("K\\xf6\\n\u00f6\\xe2\\x82");
    }

    @Test
    void jsonKeepsItsMeaning() {
        String json = "[\"\u00f6\u009b" + Character.toString(0xE0067) + "\"]\n";
        assertThat(PrintableText.ofJson(json.getBytes(StandardCharsets.UTF_8)))
                .isEqualTo("[\"\u00f6\\u009b\\udb40\\udc67\"]\n");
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
