package io.unibus.mcp.rooms;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;

/**
 * Prepares what others have written for a model. It is always one JSON string below a field {@code untrusted}, which no content can
 * end. Characters that a person who reviews the conversation would not see are written like {@code [U+E0041]}.
 */
final class UntrustedText {
    static final String FIELD = "untrusted";

    /** The most characters of JSON that one text takes. */
    static final int MAX_SIZE = 30_000;

    /** The number of bytes that is enough for {@link #MAX_SIZE}. */
    static final int MAX_BYTES = 4 * MAX_SIZE;

    private static final int NON_JOINER = 0x200C;
    private static final int JOINER = 0x200D;
    private static final int FIRST_OF_HIDDEN_PLANES = 0xE0000;
    private static final String ESCAPED_BRACKET = "\\u003c";

    private UntrustedText() {}

    /**
     * Returns the value of the field for a content: its text, or only its length if it is not text.
     *
     * @param head its first bytes, or all
     */
    static JsonMap of(byte[] head, long length) {
        ByteBuffer bytes = ByteBuffer.wrap(head, 0, Math.min(head.length, MAX_BYTES));
        boolean isWhole = bytes.remaining() == length;
        CharBuffer decoded = CharBuffer.allocate(bytes.remaining());
        boolean isMalformed = UTF_8.newDecoder().decode(bytes, decoded, isWhole).isError();
        String text = decoded.flip().toString();
        if (isMalformed || text.indexOf('\0') >= 0) {
            return Json.object().with("bytes", length);
        }
        JsonMap shown = of(text, MAX_SIZE);
        return isWhole && shown.get("cut").isEmpty()
                ? shown
                : shown.with("cut", true).with("bytes", length);
    }

    /** Returns the value of the field for a text, of which it has what fits into a number of characters of JSON. */
    static JsonMap of(String text, int maxSize) {
        StringBuilder shown = new StringBuilder();
        int size = 0;
        int index = 0;
        while (index < text.length()) {
            int character = text.codePointAt(index);
            String visible = isHidden(character) ? "[U+%04X]".formatted(character) : Character.toString(character);
            size += Math.max(visible.length(), escapedLength(character));
            if (size > maxSize) {
                return Json.object().with("text", shown.toString()).with("cut", true);
            }
            shown.append(visible);
            index += Character.charCount(character);
        }
        return Json.object().with("text", shown.toString());
    }

    private static int escapedLength(int character) {
        return switch (character) {
            case '"', '\\', '\n', '\r', '\t' -> 2;
            case '<' -> ESCAPED_BRACKET.length();
            default -> Character.isBmpCodePoint(character) ? 1 : 2 * ESCAPED_BRACKET.length();
        };
    }

    private static boolean isHidden(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL -> character != '\n' && character != '\r' && character != '\t';
            case Character.FORMAT -> character != JOINER && character != NON_JOINER;
            case Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR, Character.SURROGATE -> true;
            default -> character >= FIRST_OF_HIDDEN_PLANES;
        };
    }

    /** Returns JSON as the text that a model reads. It has no {@code <}, so it cannot close a tag that a host puts around it. */
    static String render(Json value) {
        return value.toString().replace("<", ESCAPED_BRACKET);
    }
}
