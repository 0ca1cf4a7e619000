package io.unibus.protocol.internal.text;

/** Tells whether a string survives its way through UTF-8. */
public final class UnicodeText {
    private UnicodeText() {}

    public static boolean hasLoneSurrogate(String text) {
        int index = 0;
        while (index < text.length()) {
            int point = text.codePointAt(index);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                return true;
            }
            index += Character.charCount(point);
        }
        return false;
    }
}
