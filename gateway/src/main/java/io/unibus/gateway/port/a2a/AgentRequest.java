package io.unibus.gateway.port.a2a;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.port.http.RequestHead;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A summary of a request to an agent. Names are compared by their letters alone, since agents also accept snake case, other capitals
 * and the names of A2A 0.3. The body is scanned without a tree, which sees repeated fields and keeps no file in memory twice.
 */
final class AgentRequest {
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxStringLength(64 << 10).build())
            .build();
    private static final String PUSH = "PUSHNOTIFICATION";
    private static final Pattern CARD = Pattern.compile("(WELLKNOWNAGENT(CARD)?JSON|EXTENDED(AGENT)?CARD|V1CARD)$");
    private static final Pattern PUNCTUATION = Pattern.compile("[^A-Z0-9]");
    private static final Pattern ESCAPE = Pattern.compile("%(?:25)*+(\\p{XDigit}{2})");

    /** The fields with the user's own data, in which any name may occur. */
    private static final Set<String> CONTENT = Set.of("MESSAGE", "METADATA", "PARTS");

    private boolean configuresPush;
    private boolean asksForCard;
    private boolean isRpc;
    private boolean isMalformed;
    private Json id = Json.NULL;

    private AgentRequest() {}

    static AgentRequest inspect(RequestHead head, InputStream body) {
        AgentRequest request = new AgentRequest();
        request.configuresPush = letters(decode(head.target())).contains(PUSH + "CONFIG");
        request.asksForCard = Set.of("GET", "HEAD").contains(head.method())
                && CARD.matcher(letters(decode(head.path()))).find();
        try (JsonParser parser = JSON.createParser(body)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.FIELD_NAME) {
                    request.inspectField(parser);
                }
            }
        } catch (IOException e) {
            request.isMalformed = true;
            request.isRpc |= !decode(head.path()).contains(":"); // the REST routes with a body end like /message:send
        }
        return request;
    }

    private void inspectField(JsonParser parser) throws IOException {
        String name = letters(parser.currentName());
        JsonStreamContext outer = parser.getParsingContext().getParent();
        boolean isInEnvelope =
                outer.inRoot() || (outer.inArray() && outer.getParent().inRoot());
        JsonToken value = parser.nextToken();
        configuresPush |= name.contains(PUSH) && value != JsonToken.VALUE_NULL;
        if (CONTENT.contains(name)) {
            parser.skipChildren();
        } else if (isInEnvelope && name.equals("METHOD")) {
            String method = letters(parser.getText());
            isRpc = true;
            isMalformed |= value.isStructStart();
            configuresPush |= method.contains(PUSH);
            asksForCard |= CARD.matcher(method).find();
        } else if (outer.inRoot() && name.equals("ID") && (value.isNumeric() || value == JsonToken.VALUE_STRING)) {
            id = value.isNumeric() ? new Json.Decimal(parser.getText()) : Json.of(parser.getText());
        }
    }

    private static String decode(String text) {
        return ESCAPE.matcher(text)
                .replaceAll(
                        escape -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16))));
    }

    private static String letters(String name) {
        return PUNCTUATION.matcher(name.toUpperCase(Locale.ROOT)).replaceAll("");
    }

    boolean configuresPush() {
        return configuresPush;
    }

    boolean asksForCard() {
        return asksForCard;
    }

    boolean isMalformed() {
        return isMalformed;
    }

    /** Returns the id of a request in JSON-RPC; empty for REST. */
    Optional<Json> rpcId() {
        return isRpc ? Optional.of(id) : Optional.empty();
    }
}
