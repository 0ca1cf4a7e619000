package io.unibus.client.internal.inspect;

import io.unibus.client.CallException;

/** Shortens the error of an attempt for lists. The results may quote what a member has written, so escape them. */
public final class ErrorNames {
    private static final String PREAMBLE = "the handler has failed with ";
    private static final int MAX_LENGTH = 80;

    private ErrorNames() {}

    /**
     * Returns the name that errors of one kind share, and by which a search finds them. That is the code, unless the handler has chosen
     * none. Then it is the beginning of the text, which is usually the class of an exception.
     */
    public static String of(String code, String text) {
        String name = code.equals(CallException.FAILED) ? firstLine(text).split(": ", 2)[0] : "";
        return name.isEmpty() ? code : cut(name);
    }

    /** Returns the beginning of the text, after the code if the handler has chosen one. */
    public static String lineOf(String code, String text) {
        String line = firstLine(text);
        if (line.isEmpty()) {
            return code;
        }
        String whole = code.equals(CallException.FAILED) ? line : code + ": " + line;
        String shown = cut(whole);
        return shown.equals(whole) ? whole : shown + "...";
    }

    private static String firstLine(String text) {
        String line = text.lines().findFirst().orElse("").strip();
        return line.startsWith(PREAMBLE) ? line.substring(PREAMBLE.length()) : line;
    }

    private static String cut(String text) {
        return text.codePointCount(0, text.length()) > MAX_LENGTH
                ? text.substring(0, text.offsetByCodePoints(0, MAX_LENGTH))
                : text;
    }
}
