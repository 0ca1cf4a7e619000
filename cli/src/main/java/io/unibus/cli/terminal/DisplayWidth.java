package io.unibus.cli.terminal;

/** Measures text in the columns that it takes on a terminal: two for a character of East Asian scripts and for an emoji. */
final class DisplayWidth {
    /** The first and last code points of the blocks whose characters are two columns wide (Unicode Standard Annex 11). */
    private static final int[][] WIDE = {
        {0x1100, 0x115F},
        {0x2E80, 0xA4CF},
        {0xAC00, 0xD7A3},
        {0xF900, 0xFAFF},
        {0xFE30, 0xFE6F},
        {0xFF00, 0xFF60},
        {0xFFE0, 0xFFE6},
        {0x1F300, 0x1F64F},
        {0x1F900, 0x1F9FF},
        {0x20000, 0x3FFFD}
    };

    private DisplayWidth() {}

    static int of(String text) {
        return text.codePoints().map(DisplayWidth::of).sum();
    }

    private static int of(int character) {
        int type = Character.getType(character);
        if (type == Character.NON_SPACING_MARK || type == Character.ENCLOSING_MARK || type == Character.FORMAT) {
            return 0;
        }
        for (int[] block : WIDE) {
            if (character >= block[0] && character <= block[1]) {
                return 2;
            }
        }
        return 1;
    }

    /** Returns the text, with {@code …} in place of its middle if it is wider than {@code most} columns. */
    static String shortened(String text, int most) {
        if (of(text) <= most) {
            return text;
        }
        int begin = text.offsetByCodePoints(0, text.codePointCount(0, text.length()) / 2);
        int end = begin;
        int head = of(text.substring(0, begin));
        int tail = of(text.substring(end));
        while (head + 1 + tail > most) {
            if (head >= tail) {
                begin = text.offsetByCodePoints(begin, -1);
                head -= of(text.codePointAt(begin));
            } else {
                tail -= of(text.codePointAt(end));
                end = text.offsetByCodePoints(end, 1);
            }
        }
        return text.substring(0, begin) + "…" + text.substring(end);
    }
}
