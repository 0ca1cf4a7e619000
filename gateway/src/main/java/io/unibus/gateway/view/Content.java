package io.unibus.gateway.view;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.internal.text.UnicodeText;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;

/** The bytes of a message, a part or a job, with their type. In JSON they are {@code text} or, in base64, {@code data}. */
public final class Content {
    /** The longest line, which holds the largest part of a call in base64. */
    public static final int LINE_BYTES = 24 << 20;

    private static final Pattern TEXTUAL = Pattern.compile("(?i)(text/[^;]*|[^;]*[/+](json|xml|yaml|x-ndjson))(;.*)?");

    /** The length of a text in JSON that leaves room in a line for the other fields. */
    private static final int MAX_ESCAPED_BYTES = LINE_BYTES - (1 << 20);

    /** The length up to which a text stays text, however many escapes it needs. */
    private static final int SHORT_BYTES = 1024;

    private final MessageType type;
    private final byte[] bytes;

    /** @param bytes not copied */
    public Content(MessageType type, byte[] bytes) {
        this.type = type;
        this.bytes = bytes;
    }

    /** Returns the content among the fields of an object; empty when it has neither text nor data. */
    public static Optional<Content> read(JsonMap fields) {
        Optional<MessageType> type = fields.text("type").map(MessageType::new);
        Optional<String> text = fields.text("text");
        Optional<String> data = fields.text("data");
        if (text.isPresent() && data.isPresent()) {
            throw GatewayException.invalidParams("give text or data, not both");
        }
        return text.map(given -> new Content(type.orElse(MessageType.TEXT), encode(given)))
                .or(() -> data.map(given -> new Content(type.orElse(MessageType.BYTES), decode(given))));
    }

    public static Content required(JsonMap fields) {
        return read(fields).orElseThrow(() -> GatewayException.invalidParams("give text, or data in base64"));
    }

    private static byte[] encode(String text) {
        if (UnicodeText.hasLoneSurrogate(text)) {
            throw GatewayException.invalidParams(
                    "the field text has half of a surrogate pair: send such bytes as data");
        }
        return text.getBytes(UTF_8);
    }

    private static byte[] decode(String data) {
        try {
            // A search is several times as fast as a replacement, which only mixed alphabets need.
            if (data.indexOf('-') < 0 && data.indexOf('_') < 0) {
                return Base64.getDecoder().decode(data);
            }
            boolean isMixed = data.indexOf('+') >= 0 || data.indexOf('/') >= 0;
            return Base64.getUrlDecoder()
                    .decode(isMixed ? data.replace('+', '-').replace('/', '_') : data);
        } catch (IllegalArgumentException e) {
            throw GatewayException.invalidParams("the field data must be base64");
        }
    }

    public MessageType type() {
        return type;
    }

    /** Returns its bytes, not copied. */
    public byte[] bytes() {
        return bytes;
    }

    /** Returns its fields. */
    public JsonMap toJson() {
        return toJson(false);
    }

    /** @param isUntyped true to show it as text, if it is text, whatever its type */
    JsonMap toJson(boolean isUntyped) {
        JsonMap fields = Json.object().with("type", type.value());
        if ((isUntyped
                        || type.equals(MessageType.TEXT)
                        || (!type.equals(MessageType.BYTES)
                                && TEXTUAL.matcher(type.value()).matches()))
                && fitsAsText()) {
            String text = new String(bytes, UTF_8);
            if (text.indexOf('\uFFFD') < 0 || Arrays.equals(text.getBytes(UTF_8), bytes)) {
                return fields.with("text", text);
            }
        }
        return fields.with("data", Base64.getUrlEncoder().withoutPadding().encodeToString(bytes));
    }

    /** Returns whether the escapes leave it within a line, and at most double it: six bytes for a control character, twelve for a surrogate pair. */
    private boolean fitsAsText() {
        long length = bytes.length;
        for (int i = 0; bytes.length > SHORT_BYTES && i < bytes.length; i++) {
            int next = bytes[i] & 0xFF;
            length += next < ' ' ? 5 : next >= 0xF0 ? 8 : next == '"' || next == '\\' ? 1 : 0;
        }
        return length <= Math.min(MAX_ESCAPED_BYTES, 2L * bytes.length);
    }
}
