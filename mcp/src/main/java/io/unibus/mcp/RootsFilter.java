package io.unibus.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.unibus.gateway.json.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Makes one message of a client look like that of a client without roots.
 *
 * <p>The client is not trusted, and the server's parser is unknown. So the filter goes by where a field stands, whatever the
 * message's id or method. It examines every occurrence of a name in any spelling, and refuses all but strict JSON in UTF-8.
 */
final class RootsFilter {
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            // This limits only ids and methods, since other strings are skipped.
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxStringLength(64 << 10).build())
            .build();

    /** Some parsers end a name at NUL, and some accept snake_case for camelCase. */
    private static final Pattern IGNORED_IN_NAMES = Pattern.compile("(?s)\\x00.*|[_-]");

    private static final String ADVICE = "this server takes no roots, unless `unibus mcp expose` has --pass-roots";

    /** The meanings that a value has by its position in a message. */
    private enum Role {
        MESSAGE,
        ID,
        METHOD,
        PARAMS,
        META,
        CAPABILITIES,
        ROOTS_CAPABILITY,
        INPUT_RESPONSES,
        RESULT,
        ROOTS,
        OTHER;

        Role ofField(String spelling) {
            String name = IGNORED_IN_NAMES.matcher(spelling).replaceAll("").toUpperCase(Locale.ROOT);
            return switch (this) {
                case MESSAGE ->
                    switch (name) {
                        case "ID" -> ID;
                        case "METHOD" -> METHOD;
                        case "PARAMS" -> PARAMS;
                        case "RESULT" -> RESULT;
                        default -> OTHER;
                    };
                case PARAMS ->
                    switch (name) {
                        case "CAPABILITIES" -> CAPABILITIES;
                        case "META" -> META;
                        case "INPUTRESPONSES" -> INPUT_RESPONSES;
                        default -> OTHER;
                    };
                case META -> name.endsWith("CLIENTCAPABILITIES") ? CAPABILITIES : OTHER;
                case CAPABILITIES -> name.equals("ROOTS") ? ROOTS_CAPABILITY : OTHER;
                case INPUT_RESPONSES -> RESULT;
                case RESULT -> name.equals("ROOTS") ? ROOTS : OTHER;
                default -> OTHER;
            };
        }
    }

    private final byte[] message;
    private Json id = Json.NULL;
    private boolean isBatch;
    private boolean hasMethod;
    private boolean hasRoots;
    private boolean announcesRoots;
    private boolean hasUnnamedFields;

    private RootsFilter(byte[] message) {
        this.message = message;
    }

    /**
     * Returns what the server gets instead of a message, on one line; nothing if the message is dropped. Changes the given array.
     *
     * @throws RefusedMessageException when the client is to get an error instead
     */
    static byte[] apply(byte[] message) {
        RootsFilter filter = new RootsFilter(message);
        try {
            filter.scan();
        } catch (IOException e) {
            throw filter.refusal(BridgeErrors.PARSE_ERROR, "the message is not one JSON value in UTF-8");
        }
        return filter.outcome();
    }

    private void scan() throws IOException {
        try (JsonParser parser = JSON.createParser(message)) {
            isBatch = parser.nextToken() == JsonToken.START_ARRAY;
            if (isBatch) {
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    scanValue(parser, Role.MESSAGE);
                }
            } else {
                scanValue(parser, Role.MESSAGE);
            }
            if (parser.nextToken() != null) {
                throw new IOException("there is a second value");
            }
        }
        // Jackson accepts overlong sequences, which another parser may read as quotation marks.
        new InputStreamReader(new ByteArrayInputStream(message), UTF_8.newDecoder()).transferTo(Writer.nullWriter());
    }

    private void scanValue(JsonParser parser, Role role) throws IOException {
        switch (role) {
            case ID -> id = Envelope.readId(parser);
            case METHOD -> {
                hasMethod = true;
                announcesRoots |= parser.getText().startsWith("notifications/roots/");
            }
            case ROOTS -> hasRoots = true;
            case ROOTS_CAPABILITY, OTHER -> {}
            default -> {
                if (parser.hasToken(JsonToken.START_OBJECT)) {
                    scanObject(parser, role);
                } else if (parser.hasToken(JsonToken.START_ARRAY)) {
                    scanArray(parser);
                }
            }
        }
        parser.skipChildren();
    }

    /** Scans the fields, and overwrites the capability with spaces, so that all other bytes stay as they are. */
    private void scanObject(JsonParser parser, Role role) throws IOException {
        parser.nextToken();
        while (parser.hasToken(JsonToken.FIELD_NAME)) {
            int start = offsetOf(parser);
            Role field = role.ofField(parser.currentName());
            parser.nextToken();
            scanValue(parser, field);
            boolean isLast = parser.nextToken() == JsonToken.END_OBJECT;
            if (field == Role.ROOTS_CAPABILITY) {
                Arrays.fill(message, isLast ? withCommaBefore(start) : start, offsetOf(parser), (byte) ' ');
            }
        }
    }

    /** Scans an array in place of an object, whose elements some parsers take as the fields in their order. */
    private void scanArray(JsonParser parser) throws IOException {
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            hasUnnamedFields |= parser.currentToken().isStructStart();
            parser.skipChildren();
        }
    }

    private static int offsetOf(JsonParser parser) {
        return (int) parser.currentTokenLocation().getByteOffset();
    }

    private int withCommaBefore(int field) {
        int before = field - 1;
        while (message[before] != ',' && message[before] != '{') {
            before--;
        }
        return message[before] == ',' ? before : field;
    }

    private byte[] outcome() {
        if (hasUnnamedFields) {
            throw refusal(BridgeErrors.INVALID_REQUEST, "the message has an array where MCP requires an object");
        }
        if (!hasRoots && !announcesRoots) {
            return onOneLine();
        }
        if (isBatch || (hasMethod && !id.equals(Json.NULL))) {
            throw refusal(BridgeErrors.ROOTS_REFUSED, ADVICE);
        }
        // The server gets an error, since it might take an empty list of roots as "no restriction".
        return hasMethod
                ? new byte[0]
                : BridgeErrors.response(id, BridgeErrors.ROOTS_REFUSED, ADVICE).toBytes();
    }

    /** Replaces line breaks, since a server that ends a line at a carriage return would take a nested value for a message. */
    private byte[] onOneLine() {
        for (int i = 0; i < message.length; i++) {
            if (message[i] == '\r' || message[i] == '\n') {
                message[i] = ' ';
            }
        }
        return message;
    }

    private RefusedMessageException refusal(String code, String reason) {
        return new RefusedMessageException(hasMethod && !isBatch ? id : Json.NULL, code, reason);
    }
}
