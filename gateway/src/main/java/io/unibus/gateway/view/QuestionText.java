package io.unibus.gateway.view;

import java.util.Locale;
import java.util.regex.Pattern;

/** Shows each character of a question as plain text, since the signature of an answer covers them all. */
public final class QuestionText {
    /** Controls, formats, unusual spaces, unassigned characters, and the letters, marks and symbols that Unicode leaves blank. */
    private static final Pattern INVISIBLE = Pattern.compile(
            "[\\p{C}\\p{Z}\\x{34F}\\x{115F}\\x{1160}\\x{17B4}\\x{17B5}"
                    + "\\x{180B}-\\x{180F}\\x{2800}\\x{3164}\\x{FE00}-\\x{FE0F}\\x{FFA0}\\x{FFFC}\\x{1D159}\\x{E0100}-\\x{E01EF}]");

    private static final int NON_JOINER = 0x200C;
    private static final int JOINER = 0x200D;
    private static final int EMOJI_STYLE = 0xFE0F;

    /** The beginning of Arabic. No script before it needs a joiner. */
    private static final int FIRST_JOINING = 0x600;

    private QuestionText() {}

    /** Returns the text with its line feeds, and with each character that a reader would miss written like {@code [U+200B]}. */
    public static String visible(String text) {
        int[] all = ("\n" + text + "\n").codePoints().toArray();
        StringBuilder shown = new StringBuilder(text.length());
        for (int i = 1; i < all.length - 1; i++) {
            if (isSeen(all[i - 1], all[i], all[i + 1])) {
                shown.appendCodePoint(all[i]);
            } else {
                shown.append(String.format(Locale.ROOT, "[U+%04X]", all[i]));
            }
        }
        return shown.toString();
    }

    private static boolean isSeen(int before, int character, int after) {
        return switch (character) {
            case '\n' -> true;
            case ' ', '\t' -> after != '\n';
            case EMOJI_STYLE -> Character.getType(before) == Character.OTHER_SYMBOL && hasGlyph(before);
            case JOINER, NON_JOINER -> mayJoin(before) && mayJoin(after);
            default -> hasGlyph(character);
        };
    }

    private static boolean mayJoin(int character) {
        return character >= FIRST_JOINING && hasGlyph(character);
    }

    private static boolean hasGlyph(int character) {
        return !INVISIBLE.matcher(Character.toString(character)).matches();
    }
}
