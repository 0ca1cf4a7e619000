package io.unibus.gateway.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class QuestionTextTest {
    private static final Pattern CODE = Pattern.compile("\\[U\\+(\\p{XDigit}+)]");
    private static final String PLAIN = "a*_`\\[é \t\n";
    private static final String HIDDEN =
            "\r\b\u001b\u0085\u00a0\u00ad\u034f\u200b\u200d\u2028\u202e\u2800\u3164\ufe0f\ufeff\udb40\udc41\udb40\udd00";

    @Test
    void generatedTextsLoseNothingAndHideNothing() {
        int[] alphabet = (PLAIN + HIDDEN).codePoints().toArray();
        Random random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            int[] chosen =
                    random.ints(12, 0, alphabet.length).map(i -> alphabet[i]).toArray();
            String text = new String(chosen, 0, chosen.length);

            String shown = QuestionText.visible(text);

            assertThat(shown.codePoints()).noneMatch(character -> HIDDEN.indexOf(character) >= 0);
            assertThat(shown.lines()).allMatch(line -> line.equals(line.stripTrailing()));
            assertThat(CODE.matcher(shown).replaceAll(code -> Character.toString(Integer.parseInt(code.group(1), 16))))
                    .isEqualTo(text);
        }
    }

    @Test
    void marksEmojiAndOtherScriptsStayAsTheyAre() {
        String text = "**rm** -rf /srv/*/cache/*\n\t⚠\ufe0f 👩\u200d💻 می\u200cروم 日本語";

        assertThat(QuestionText.visible(text)).isEqualTo(text);
    }
}
