package io.unibus.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.loopback.Exchange;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.GatewayException;
import io.unibus.protocol.frame.MessageType;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Turns the query, the headers and the body of a request into the params of an operation. */
final class RequestParams {
    /** The type that curl gives to whatever it sends with {@code -d}. */
    private static final String CURL_DEFAULT = "application/x-www-form-urlencoded";

    private RequestParams() {}

    static List<String> segments(String path) {
        return Arrays.stream(path.split("/", -1))
                .map(segment -> decode(segment.replace("+", "%2B")))
                .toList();
    }

    static JsonMap read(Route route, Exchange exchange, byte[] body) {
        JsonMap params = query(route, exchange.query());
        Optional<String> last = exchange.header("Last-Event-ID").filter(id -> !id.isEmpty());
        if (last.isPresent() && route.query().containsKey("after")) {
            params = params.without("from").without("ago_ms").with("after", last.get());
        }
        JsonMap ofError = params.without("half_close"); // the rest of the query of finish describes an error
        if (route.operation().equals("finish") && !ofError.fields().isEmpty()) {
            JsonMap failure = ofError.without("error").withOptional("code", params.text("error"));
            return params.with("error", body.length == 0 ? failure : failure.with("message", new String(body, UTF_8)));
        }
        Optional<String> type = exchange.header("Content-Type");
        return switch (route.body()) {
            case NONE -> {
                if (body.length > 0) {
                    throw GatewayException.invalidParams("this route takes no body: give params in the query");
                }
                yield params;
            }
            case FIELDS -> body.length == 0 ? params : params.withAll(fields(body));
            case CONTENT -> params.withAll(content(type, body));
            case OPTIONAL_CONTENT -> body.length == 0 && type.isEmpty() ? params : params.withAll(content(type, body));
        };
    }

    /** Returns the params of an upload without its body. It has a type only if the client has chosen one. */
    static JsonMap readUpload(Route route, Exchange exchange) {
        Optional<String> chosen = exchange.header("Content-Type").filter(type -> !type.equals(CURL_DEFAULT));
        return query(route, exchange.query())
                .withOptional(
                        "type",
                        chosen.flatMap(type -> content(chosen, new byte[0]).text("type")));
    }

    /** Refuses unknown names, since a misspelt {@code allow} would open a service to everybody. */
    private static JsonMap query(Route route, String query) {
        JsonMap params = Json.object();
        for (String pair : query.split("&", -1)) {
            if (pair.isEmpty()) {
                continue;
            }
            String[] parts = pair.split("=", 2);
            String name = decode(parts[0]);
            Route.QueryType type = route.query().get(name);
            if (type == null) {
                throw GatewayException.invalidParams("the query has an unknown name; this route takes "
                        + route.query().keySet());
            }
            String value = parts.length == 1 ? "" : decode(parts[1]);
            params = switch (name) {
                case "header" -> addHeader(params, value);
                case "tag" -> addTag(params, value);
                default -> add(params, name, type, value);
            };
        }
        return params;
    }

    private static JsonMap addHeader(JsonMap params, String value) {
        String[] header = value.split(":", 2);
        if (header.length < 2) {
            throw GatewayException.invalidParams("give a header as header=NAME:VALUE");
        }
        return params.with(
                "headers", params.object("headers").orElse(Json.object()).with(header[0], header[1]));
    }

    /** Takes the separator of a header too, since no tag's name has either. */
    private static JsonMap addTag(JsonMap params, String value) {
        String[] tag = value.split("[=:]", 2);
        if (tag.length < 2) {
            throw GatewayException.invalidParams("give a tag as tag=NAME=VALUE");
        }
        JsonMap tags = params.object("tags").orElse(Json.object());
        if (tags.get(tag[0]).isPresent()) {
            throw GatewayException.invalidParams("the query has a tag twice, but a job has one value for each name");
        }
        return params.with("tags", tags.with(tag[0], tag[1]));
    }

    /** Leaves a value that does not fit its type as text, which the operation refuses. */
    private static JsonMap add(JsonMap params, String name, Route.QueryType type, String value) {
        if (type != Route.QueryType.STRINGS && params.get(name).isPresent()) {
            throw GatewayException.invalidParams("the query has " + name + " twice");
        }
        Json typed = switch (type) {
            case STRING -> Json.of(value);
            case INTEGER -> value.matches("-?\\d{1,18}") ? Json.of(Long.parseLong(value)) : Json.of(value);
            case BOOLEAN -> value.matches("true|false|") ? Json.of(!value.equals("false")) : Json.of(value);
            case STRINGS -> {
                List<Json> elements = new ArrayList<>(params.array(name));
                Arrays.stream(value.split(",", -1)).forEach(element -> elements.add(Json.of(element)));
                yield Json.array(elements);
            }
        };
        return params.with(name, typed);
    }

    private static JsonMap fields(byte[] body) {
        if (Json.parse(body) instanceof JsonMap fields) {
            return fields;
        }
        throw GatewayException.invalidParams("the body must be a JSON object");
    }

    private static JsonMap content(Optional<String> header, byte[] body) {
        String given = header.orElse("").replaceAll("[ \\t]", "");
        String lower = given.toLowerCase(Locale.ROOT).replaceFirst(";charset=\"?utf-8\"?$", "");
        MessageType type = switch (lower) {
            case "" -> MessageType.BYTES;
            case "text/plain" -> MessageType.TEXT;
            case CURL_DEFAULT ->
                Arrays.equals(new String(body, UTF_8).getBytes(UTF_8), body) ? MessageType.TEXT : MessageType.BYTES;
            default -> new MessageType(given);
        };
        return new Content(type, body).toJson();
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text, UTF_8);
        } catch (IllegalArgumentException e) {
            throw GatewayException.invalidParams("the URL has a % without two hexadecimal digits: write it as %25");
        }
    }
}
