package io.unibus.protocol.frame;

import io.unibus.protocol.MalformedException;
import java.nio.charset.StandardCharsets;

/** The type of a message's content, usually a media type: 1 to 64 visible ASCII characters, without spaces. */
public record MessageType(String value) {
    /** The maximum length. */
    public static final int MAX_LENGTH = 64;

    /** The type of text in UTF-8. */
    public static final MessageType TEXT = new MessageType("text/plain");

    /** The type of a JSON value in UTF-8. */
    public static final MessageType JSON = new MessageType("application/json");

    /** The type of bytes of an unspecified format. */
    public static final MessageType BYTES = new MessageType("application/octet-stream");

    /** @throws MalformedException when it has another form */
    public MessageType {
        if (value.isEmpty() || value.length() > MAX_LENGTH || !isVisible(value)) {
            throw new MalformedException(
                    "message-type",
                    "a message type has 1 to " + MAX_LENGTH + " ASCII characters without spaces, such as text/plain");
        }
    }

    private static boolean isVisible(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (!isVisible(text.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    static boolean isVisible(int character) {
        return character > ' ' && character < 0x7f;
    }

    byte[] ascii() {
        return value.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public String toString() {
        return value;
    }
}
