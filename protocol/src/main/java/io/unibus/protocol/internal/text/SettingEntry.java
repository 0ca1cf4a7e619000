package io.unibus.protocol.internal.text;

import java.io.IOException;
import java.io.StringReader;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One {@code key=value} of a file. Immutable. The value may be a secret: no message has it. */
public final class SettingEntry {
    /** The key and the separator, as {@link Properties#load(java.io.Reader)} finds them. Spaces stay: a comment may follow. */
    private static final Pattern KEY = Pattern.compile("(?s)((?:[^\\\\=: \t\f]|\\\\.)*+)(?:[ \t\f]*+[=:])?");

    private static final String DOUBLE_QUOTES = "\"\u201c\u201d\u201e";
    private static final String SINGLE_QUOTES = "'\u2018\u2019";

    private final int line;
    private final String key;
    private final String typed;
    private final String literal;
    private final int lastPart;

    private SettingEntry(int line, String key, String typed, String literal, int lastPart) {
        this.line = line;
        this.key = key;
        this.typed = typed;
        this.literal = literal;
        this.lastPart = lastPart;
    }

    /**
     * Parses a line together with the lines that continue it.
     *
     * @param lastPart the index in the text at which the last of these lines begins
     */
    static SettingEntry parse(int line, String text, int lastPart) throws UnclearTextException {
        Matcher key = KEY.matcher(text);
        if (!key.lookingAt()) {
            throw new IllegalStateException("the pattern matches the empty text");
        }
        String typed = text.substring(key.end());
        return new SettingEntry(
                line,
                SavedText.strip(unescape(line, key.group(1))),
                typed,
                unescape(line, typed).strip(),
                lastPart - key.end());
    }

    /** Returns the number of the line on which the setting begins; the first is 1. */
    public int line() {
        return line;
    }

    public String key() {
        return key;
    }

    /** Returns the value as {@link Properties} reads it: with its quotes and its comment. */
    public String literal() {
        return literal;
    }

    /**
     * Returns the value as it is meant: without quotes around it, and without a comment, which begins at a {@code #}
     * after a space.
     *
     * @throws UnclearTextException when a quote is not closed
     */
    public String value() throws UnclearTextException {
        int start = 0;
        while (start < typed.length() && SavedText.isSpace(typed.charAt(start))) {
            start++;
        }
        String quotes = start < typed.length() ? quotesLike(typed.charAt(start)) : "";
        if (quotes.isEmpty()) {
            return SavedText.strip(unescape(line, typed.substring(0, commentFrom(start))));
        }
        int close = unescapedIndexOf(quotes, start + 1);
        if (close == typed.length()) {
            throw new UnclearTextException(line, "the quote before the value is not closed: close it, or remove it");
        }
        if (!SavedText.strip(typed.substring(close + 1, commentFrom(close + 1))).isEmpty()) {
            throw new UnclearTextException(
                    line, "text follows the closing quote: put one pair of quotes around the whole value, or none");
        }
        return unescape(line, typed.substring(start + 1, close));
    }

    private static String quotesLike(char c) {
        if (DOUBLE_QUOTES.indexOf(c) >= 0) {
            return DOUBLE_QUOTES;
        }
        return SINGLE_QUOTES.indexOf(c) >= 0 ? SINGLE_QUOTES : "";
    }

    /** Returns the index of the comment, or the end of the text. */
    private int commentFrom(int from) throws UnclearTextException {
        int at = unescapedIndexOf("#", from);
        while (at < typed.length() && (at == 0 || !SavedText.isSpace(typed.charAt(at - 1)))) {
            at = unescapedIndexOf("#", at + 1);
        }
        if (at < lastPart) {
            throw new UnclearTextException(
                    line, "the comment ends with \\, which makes the next line a part of it: remove the \\");
        }
        return at;
    }

    private int unescapedIndexOf(String characters, int from) {
        int at = from;
        while (at < typed.length() && characters.indexOf(typed.charAt(at)) < 0) {
            at += typed.charAt(at) == '\\' ? 2 : 1;
        }
        return Math.min(at, typed.length());
    }

    private static String unescape(int line, String text) throws UnclearTextException {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader("value=-" + text)); // the dash keeps leading spaces
        } catch (IOException | IllegalArgumentException e) {
            throw new UnclearTextException(
                    line, "\\u is not followed by four hexadecimal digits: write a backslash as \\\\");
        }
        return properties.getProperty("value", "-").substring(1);
    }

    @Override
    public String toString() {
        return "the setting in line " + line;
    }
}
