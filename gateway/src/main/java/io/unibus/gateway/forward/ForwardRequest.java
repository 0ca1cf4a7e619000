package io.unibus.gateway.forward;

import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A request for an {@link HttpForwarder}.
 *
 * @param target the path and query, which are sent unchanged
 * @param fields sent in order, except {@code Host}, {@code Content-Length}, {@code Expect} and the hop-by-hop fields
 * @param body must throw when it is cut short. Its reader is never interrupted, so its owner must end it after the exchange.
 * @param length the number of bytes of the body, or {@link #UNKNOWN_LENGTH}
 * @param upgrade a protocol to switch to. The length must then be 0, and {@code body} is sent only after a status of 101.
 */
public record ForwardRequest(
        String method, String target, List<HttpField> fields, InputStream body, long length, Optional<String> upgrade) {
    /** The length of a body that is sent in chunks. */
    public static final long UNKNOWN_LENGTH = -1;

    private static final Pattern TARGET = Pattern.compile("\\*|/[!-~\\x80-\\xFF]*");
    private static final Pattern PROTOCOLS = Pattern.compile("[ -~]+");

    /** @throws IllegalArgumentException when HTTP cannot express it */
    public ForwardRequest {
        if (!HttpField.TOKEN.matcher(method).matches() || method.equalsIgnoreCase("CONNECT")) {
            throw new IllegalArgumentException("the method must be a word like GET, and cannot be CONNECT");
        }
        if (!TARGET.matcher(target).matches()) {
            throw new IllegalArgumentException("the path must begin with / and be percent-encoded");
        }
        if (length < UNKNOWN_LENGTH) {
            throw new IllegalArgumentException("the length of a body cannot be negative");
        }
        if (upgrade.isPresent()
                && (length != 0 || !PROTOCOLS.matcher(upgrade.get()).matches())) {
            throw new IllegalArgumentException("an upgrade must name a protocol, and cannot have a body");
        }
        fields = fields.stream()
                .filter(field ->
                        !(field.isHopByHop() || field.is("host") || field.is("content-length") || field.is("expect")))
                .toList();
    }

    public ForwardRequest(String method, String target, List<HttpField> fields, InputStream body, long length) {
        this(method, target, fields, body, length, Optional.empty());
    }

    /** Returns the method alone, since a query may hold a secret. */
    @Override
    public String toString() {
        return method;
    }
}
