package io.unibus.mcp;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.unibus.gateway.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/**
 * The fields of a JSON-RPC message that the bridge needs. The rest is checked but not built, so any size takes little memory.
 *
 * @param id {@link Json#NULL} if there is none
 * @param method empty in a response
 * @param requestId that of its params, or {@link Json#NULL}
 */
public record Envelope(Kind kind, Json id, String method, Json requestId) {
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();

    private static final JsonFactory LENIENT_JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
            .enable(JsonReadFeature.ALLOW_BACKSLASH_ESCAPING_ANY_CHARACTER)
            .build();

    public enum Kind {
        REQUEST,
        NOTIFICATION,
        RESULT,
        ERROR,
        NO_JSON_RPC,
        NO_JSON
    }

    /** Reads a line. Of one that is no message, it keeps the id if it has come to that. */
    public static Envelope read(InputStream line) throws IOException {
        Fields fields = new Fields();
        try (JsonParser parser = JSON.createParser(line)) {
            if (parser.nextToken() == JsonToken.START_OBJECT) {
                fields.read(parser);
            } else {
                parser.skipChildren();
            }
            return fields.as(parser.nextToken() == null ? fields.kind() : Kind.NO_JSON);
        } catch (JsonProcessingException e) {
            return fields.as(Kind.NO_JSON);
        }
    }

    /**
     * Reads the message that a line was meant to be, also if it is not JSON. It passes over the usual faults, such as {@code NaN} and
     * bytes that are not UTF-8, since the id may follow them. At any other fault, the fields before it count.
     */
    public static Envelope readLeniently(InputStream line) throws IOException {
        Fields fields = new Fields();
        try (JsonParser parser = LENIENT_JSON.createParser(new InputStreamReader(line, StandardCharsets.UTF_8))) {
            if (parser.nextToken() == JsonToken.START_OBJECT) {
                fields.read(parser);
            }
        } catch (JsonProcessingException ignored) {
            // Nothing more can be read.
        }
        return fields.as(fields.kind());
    }

    /** Returns the parser's current value if it can be an id, and otherwise {@link Json#NULL}. */
    static Json readId(JsonParser parser) throws IOException {
        if (parser.currentToken().isNumeric()) {
            return new Json.Decimal(parser.getText());
        }
        return parser.hasToken(JsonToken.VALUE_STRING) ? Json.of(parser.getText()) : Json.NULL;
    }

    public boolean isMessage() {
        return kind != Kind.NO_JSON && kind != Kind.NO_JSON_RPC;
    }

    public boolean isRequest() {
        return kind == Kind.REQUEST;
    }

    public boolean isResponse() {
        return kind == Kind.RESULT || kind == Kind.ERROR;
    }

    public boolean isInitialize() {
        return isRequest() && method.equals("initialize");
    }

    /** Returns whether it says that the request {@link #requestId} needs no response. */
    public boolean isCancellation() {
        return method.equals("notifications/cancelled");
    }

    private static final class Fields {
        private boolean hasVersion;
        private Kind outcome = Kind.NO_JSON_RPC;
        private Json id = Json.NULL;
        private String method = "";
        private Json requestId = Json.NULL;

        void read(JsonParser parser) throws IOException {
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                boolean isText = parser.nextToken() == JsonToken.VALUE_STRING;
                switch (name) {
                    case "jsonrpc" -> hasVersion = isText && parser.getText().equals("2.0");
                    case "id" -> id = readId(parser);
                    case "method" -> method = isText ? parser.getText() : "";
                    case "params" -> readParams(parser);
                    case "result" -> outcome = Kind.RESULT;
                    case "error" -> outcome = parser.hasToken(JsonToken.VALUE_NULL) ? outcome : Kind.ERROR;
                    default -> {}
                }
                parser.skipChildren();
            }
        }

        private void readParams(JsonParser parser) throws IOException {
            if (parser.hasToken(JsonToken.START_OBJECT)) {
                for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                    parser.nextToken();
                    requestId = name.equals("requestId") ? readId(parser) : requestId;
                    parser.skipChildren();
                }
            }
        }

        Kind kind() {
            if (!hasVersion) {
                return Kind.NO_JSON_RPC;
            }
            if (method.isEmpty()) {
                return outcome;
            }
            return id.equals(Json.NULL) ? Kind.NOTIFICATION : Kind.REQUEST;
        }

        Envelope as(Kind kind) {
            return new Envelope(kind, id, method, requestId);
        }
    }
}
