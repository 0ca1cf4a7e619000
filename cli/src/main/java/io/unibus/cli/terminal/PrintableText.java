package io.unibus.cli.terminal;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Escapes text from other peers, so that it stays on one line and cannot control the terminal. */
public final class PrintableText {
    private static final int DELETE = 0x7F;
    private static final int NON_JOINER = 0x200C;
    private static final int JOINER = 0x200D;
    private static final int BLACK_FLAG = 0x1F3F4;
    /** The flag of a region such as Scotland (Unicode Technical Standard 51). Other tag characters are hidden text. */
    private static final Pattern REGION_FLAG = Pattern.compile("\\x{1F3F4}[\\x{E0030}-\\x{E007A}]{3,6}\\x{E007F}");

    private PrintableText() {}

    /** Returns UTF-8 as {@link #of(String)} does, with each byte that is not UTF-8 written like {@code \xf6}. */
    public static String of(byte[] utf8) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer bytes = ByteBuffer.wrap(utf8);
        CharBuffer valid = CharBuffer.allocate(utf8.length);
        StringBuilder text = new StringBuilder(utf8.length);
        while (bytes.hasRemaining()) {
            boolean isMalformed = decoder.decode(bytes, valid.clear(), true).isError();
            text.append(valid.flip());
            if (isMalformed) {
                text.append("\\x").append(HexFormat.of().toHexDigits(bytes.get()));
            }
        }
        return of(text.toString());
    }

    /** Returns UTF-8 as {@link #of(byte[])} does, but keeps its lines. */
    public static String ofLines(byte[] utf8) {
        return Stream.of(new String(utf8, StandardCharsets.ISO_8859_1).split("\r?\n", -1))
                .map(line -> of(line.getBytes(StandardCharsets.ISO_8859_1)))
                .collect(Collectors.joining("\n"));
    }

    /** Returns the text with each control character, line break and direction mark written as an escape. */
    public static String of(String text) {
        StringBuilder printable = new StringBuilder(text.length());
        int index = 0;
        while (index < text.length()) {
            int character = text.codePointAt(index);
            int end = endOfSymbol(text, index);
            if (isPrintable(character) || isJoinerInUse(text, index)) {
                printable.append(text, index, end);
            } else {
                printable.append(escape(character));
            }
            index = end;
        }
        return printable.toString();
    }

    /** Returns the same JSON, with an escape for each character beyond ASCII that is not printable. */
    public static String ofJson(byte[] json) {
        StringBuilder printable = new StringBuilder(json.length);
        new String(json, StandardCharsets.UTF_8).codePoints().forEach(character -> {
            if (character < DELETE || isPrintable(character)) {
                printable.appendCodePoint(character);
            } else {
                Character.toString(character).chars().forEach(unit -> printable.append(escape(unit)));
            }
        });
        return printable.toString();
    }

    private static int endOfSymbol(String text, int index) {
        if (text.codePointAt(index) == BLACK_FLAG) {
            Matcher flag = REGION_FLAG.matcher(text).region(index, text.length());
            if (flag.lookingAt()) {
                return flag.end();
            }
        }
        return text.offsetByCodePoints(index, 1);
    }

    private static String escape(int character) {
        return switch (character) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            default -> String.format("\\u%04x", character);
        };
    }

    /** Returns whether a joiner shapes a neighbour, as in emoji and Persian. Within ASCII it only makes two words look alike. */
    private static boolean isJoinerInUse(String text, int index) {
        return (text.charAt(index) == JOINER || text.charAt(index) == NON_JOINER)
                && ((index > 0 && isShaped(text.codePointBefore(index)))
                        || (index + 1 < text.length() && isShaped(text.codePointAt(index + 1))));
    }

    private static boolean isShaped(int character) {
        return character > 0x7F && isPrintable(character);
    }

    private static boolean isPrintable(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL -> character == '\t';
            case Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR, Character.SURROGATE ->
                false;
            case Character.UNASSIGNED -> character >= 0x1F000 && character <= 0x1FAFF; // emoji newer than this Java
            default -> true;
        };
    }
}
