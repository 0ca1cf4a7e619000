package io.unibus.gateway.forward;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** One header line. Each character of its value stands for one byte, as in ISO 8859-1. */
public record HttpField(String name, String value) {
    static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9!#$%&'*+.^_`|~-]+");

    private static final Pattern VALUE = Pattern.compile("[\\t\\x20-\\x7E\\x80-\\xFF]*");
    /** RFC 9110, sections 7.6.1 and 11.7. {@code Trailer} is among them because trailers are not forwarded. */
    private static final Set<String> HOP_BY_HOP = Set.of(
            "connection",
            "keep-alive",
            "proxy-authenticate",
            "proxy-authorization",
            "proxy-connection",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade");

    /** @throws IllegalArgumentException when HTTP does not allow the name or the value */
    public HttpField {
        if (!TOKEN.matcher(name).matches() || !VALUE.matcher(value).matches()) {
            throw new IllegalArgumentException("a header has a character that HTTP does not allow");
        }
    }

    /** Returns the fields that tell a server who calls. The name is percent-encoded. */
    public static List<HttpField> ofCaller(Endpoint caller, Optional<MemberName> name) {
        HttpField endpoint = new HttpField("Caller-Endpoint", caller.nkey());
        return name.map(signed -> percentEncoded(signed.value()))
                .map(encoded -> List.of(endpoint, new HttpField("Caller-Name", encoded)))
                .orElse(List.of(endpoint));
    }

    /** Returns any text in a form that the value of a field can hold. */
    public static String percentEncoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Removes the fields that concern only one connection, including those that {@code Connection} names. */
    public static List<HttpField> endToEnd(List<HttpField> fields) {
        Set<String> named = elements(fields, "connection");
        return fields.stream()
                .filter(field -> !field.isHopByHop() && !named.contains(field.name.toLowerCase(Locale.ROOT)))
                .toList();
    }

    /** Returns the values of all fields with a name, separated by commas. */
    public static Optional<String> joined(List<HttpField> fields, String name) {
        return fields.stream()
                .filter(field -> field.is(name))
                .map(HttpField::value)
                .reduce((first, next) -> first + ", " + next);
    }

    /** Returns the elements of a comma-separated field, in lower case. */
    public static Set<String> elements(List<HttpField> fields, String name) {
        return joined(fields, name).stream()
                .flatMap(list -> Arrays.stream(list.split(",", -1)))
                .map(element -> element.strip().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    /** Returns whether it has this name, ignoring case. */
    public boolean is(String other) {
        return name.equalsIgnoreCase(other);
    }

    boolean isHopByHop() {
        return HOP_BY_HOP.contains(name.toLowerCase(Locale.ROOT));
    }

    /** Returns the name alone, since the value may be a secret. */
    @Override
    public String toString() {
        return name;
    }
}
