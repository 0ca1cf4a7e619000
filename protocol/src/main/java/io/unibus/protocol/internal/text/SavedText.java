package io.unibus.protocol.internal.text;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns a small file into text, whichever editor saved it: UTF-8 or UTF-16, with or without a byte order mark, with
 * any line ends. Bytes of another encoding become {@link #UNREADABLE}, so they do no harm in a comment.
 */
public final class SavedText {
    /** Stands for bytes that are not valid in the file's encoding. */
    public static final char UNREADABLE = '\ufffd';

    /** Files that were joined have a mark at the start of each part. */
    private static final Pattern MARK = Pattern.compile("(?md)^\ufeff+");

    private static final Pattern COMMENT = Pattern.compile("(?d)(?<!\\S)#.*");
    private static final Pattern QUOTED = Pattern.compile("([\"'])(.*)\\1");

    /** Spaces that come along, unseen, with text that is copied from a web page or a mail. */
    private static final String PASTED_SPACES = "\u00a0\u202f\u200b\u2060\ufeff";

    private SavedText() {}

    /**
     * Returns the text, with {@code \n} as its only line end, and overwrites the bytes, which may be a secret.
     *
     * @throws UnclearTextException when there are more than {@code mostBytes}
     */
    public static String decode(byte[] content, int mostBytes) throws UnclearTextException {
        try {
            if (content.length > mostBytes) {
                throw new UnclearTextException("it is too long: more than " + mostBytes + " bytes");
            }
            return of(content);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    /** Returns the text, with {@code \n} as its only line end. */
    public static String of(byte[] content) {
        String text = new String(content, encodingOf(content));
        return MARK.matcher(text.replace("\r\n", "\n").replace('\r', '\n')).replaceAll("");
    }

    /** Returns the key that a file holds, without comments, quotes and spaces. Only for keys that have none of these. */
    public static String bareKey(String text) {
        return unquote(strip(COMMENT.matcher(text).replaceAll("")));
    }

    /** Returns the text without a pair of quotes around it. */
    public static String unquote(String text) {
        Matcher quoted = QUOTED.matcher(text);
        return quoted.matches() ? quoted.group(2) : text;
    }

    /** Returns the text without the spaces around it, including those that {@link String#strip} leaves. */
    public static String strip(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && isSpace(text.charAt(from))) {
            from++;
        }
        while (from < to && isSpace(text.charAt(to - 1))) {
            to--;
        }
        return text.substring(from, to);
    }

    static boolean isSpace(char c) {
        return Character.isWhitespace(c) || PASTED_SPACES.indexOf(c) >= 0;
    }

    /** Detects the encoding. Without a mark, UTF-16 shows in the first character, which is ASCII in all these files. */
    private static Charset encodingOf(byte[] content) {
        if (content.length < 2) {
            return StandardCharsets.UTF_8;
        }
        int first = content[0] & 0xff;
        int second = content[1] & 0xff;
        if ((first == 0xff && second == 0xfe) || (first != 0 && second == 0)) {
            return StandardCharsets.UTF_16LE;
        }
        if ((first == 0xfe && second == 0xff) || (first == 0 && second != 0)) {
            return StandardCharsets.UTF_16BE;
        }
        return StandardCharsets.UTF_8;
    }
}
