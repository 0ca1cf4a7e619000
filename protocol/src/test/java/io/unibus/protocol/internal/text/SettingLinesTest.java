package io.unibus.protocol.internal.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class SettingLinesTest {
    @Test
    void quotesAndCommentsAreNoPartOfAValue() throws IOException {
        assertThat(
                        values(
                                "a=\"x y\"\nb = 'x # y' # z\nc=x\t# it's\nd=\u201cx\u201d\n\u00a0e\u00a0=\u00a0x\u00a0\nf= # z"))
                .isEqualTo(Map.of("a", "x y", "b", "x # y", "c", "x", "d", "x", "e", "x", "f", ""));
    }

    @Test
    void syntaxOfJavaPropertiesHolds() throws IOException {
        assertThat(values("! z\\\na:x#y\nb x \\#y\nc=1,\\\n  2 # z\nd=\\u00fc\\\\\ne=\\\"x\"\nf=it's\ng=#x"))
                .isEqualTo(Map.of(
                        "a", "x#y", "b", "x #y", "c", "1,2", "d", "\u00fc\\", "e", "\"x\"", "f", "it's", "g", "#x"));
    }

    @Test
    void literalValueIsThatOfJavaProperties() throws IOException {
        Random random = new Random(7);
        String characters = "ab =:#\"\\\\\t";
        for (int i = 0; i < 5_000; i++) {
            StringBuilder text = new StringBuilder("k");
            random.ints(random.nextInt(12), 0, characters.length() + 1)
                    .forEach(at -> text.append(at < characters.length() ? characters.charAt(at) : "\\\n x"));
            String line = text.toString().replace("\\\\\n", "\\\n");
            Properties properties = new Properties();
            properties.load(new StringReader(line));
            Map<String, String> expected = new HashMap<>();
            properties.forEach((key, value) ->
                    expected.put(key.toString().strip(), value.toString().strip()));
            if (expected.size() == 1 && line.lines().count() <= 2) {
                Map<String, String> literals = new HashMap<>();
                SettingLines.parse(line).forEach((key, setting) -> literals.put(key, setting.literal()));
                assertThat(literals).as(line).isEqualTo(expected);
            }
        }
    }

    @Test
    void keyMayBeRepeatedWithTheSameValue() throws IOException {
        assertThat(values("a=x\na = \"x\" # again")).isEqualTo(Map.of("a", "x"));
    }

    @Test
    void unclearTextIsRefusedWithLineAndCauseButWithoutTheValue() {
        assertRefused("a=secret\n\na=other", "line 3: a is set twice, and has another value in line 1");
        assertRefused("b=1,\\\n2\na=\"secret", "line 3: the quote before the value is not closed");
        assertRefused("a=\"secret\" more", "line 1: text follows the closing quote");
        assertRefused("a=secret # C:\\\nb=1", "line 1: the comment ends with \\");
        assertRefused("a=secret\\users", "line 1: \\u is not followed by four hexadecimal digits");
    }

    private static void assertRefused(String text, String start) {
        assertThatExceptionOfType(UnclearTextException.class)
                .isThrownBy(() -> values(text))
                .withMessageStartingWith(start)
                .withMessageNotContaining("secret");
    }

    private static Map<String, String> values(String text) throws UnclearTextException {
        Map<String, String> values = new HashMap<>();
        for (SettingEntry setting : SettingLines.parse(text).values()) {
            values.put(setting.key(), setting.value());
        }
        return values;
    }
}
