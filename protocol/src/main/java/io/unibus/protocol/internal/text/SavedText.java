package io.unibus.protocol.internal.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads text that people have saved or pasted: UTF-8, with or without a byte order mark, and with any line ends. */
public final class SavedText {
    private static final String NOT_UTF_8 = "it is not text in UTF-8, but perhaps UTF-16 or Latin-1: save it as UTF-8";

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
     * @throws UnclearTextException when there are more than {@code mostBytes}, or they are not UTF-8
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

    /**
     * Returns the text, with {@code \n} as its only line end.
     *
     * @throws UnclearTextException when it is not UTF-8
     */
    public static String of(byte[] content) throws UnclearTextException {
        String text = utf8(content).replace("\r\n", "\n").replace('\r', '\n');
        return MARK.matcher(text).replaceAll("");
    }

    /**
     * Returns the characters as they are.
     *
     * @throws UnclearTextException when they are not UTF-8, or one is NUL, as in UTF-16 without a mark
     */
    public static String utf8(byte[] content) throws UnclearTextException {
        String text;
        try {
            text = UTF_8.newDecoder().decode(ByteBuffer.wrap(content)).toString();
        } catch (CharacterCodingException e) {
            throw new UnclearTextException(NOT_UTF_8);
        }
        if (text.indexOf('\0') >= 0) {
            throw new UnclearTextException(NOT_UTF_8);
        }
        return text;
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
}
