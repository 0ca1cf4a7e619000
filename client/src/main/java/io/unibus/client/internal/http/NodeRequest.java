package io.unibus.client.internal.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.unibus.protocol.SignedRequest;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A request of HTTP/1.1. Its body is not copied.
 *
 * @param headers without those for the host and the length. None has text of a user
 * @param timeout the time for sending it, and for the head of the answer
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record NodeRequest(String method, URI uri, Map<String, String> headers, byte[] body, Duration timeout) {
    private static final Pattern METHOD = Pattern.compile("(?!CONNECT$)[\\w!#$%&'*+.^`|~-]+");

    public NodeRequest {
        if (!METHOD.matcher(method).matches()) {
            throw new IllegalArgumentException("illegal method \"" + method + "\"");
        }
    }

    /** Returns all that precedes the body, for a node or for a proxy that forwards the request without a tunnel. */
    byte[] head(Optional<HttpProxy> forwarder) {
        URI ascii = URI.create(uri.toASCIIString());
        String host = SignedRequest.authority(ascii.getScheme(), ascii.getRawAuthority());
        StringBuilder head = new StringBuilder(method)
                .append(forwarder.isPresent() ? " http://" + host : " ")
                .append(ascii.getRawPath().isEmpty() ? "/" : ascii.getRawPath())
                .append(ascii.getRawQuery() == null ? "" : "?" + ascii.getRawQuery())
                .append(" HTTP/1.1\r\nHost: ")
                .append(host)
                .append("\r\nUser-Agent: unibus\r\n")
                .append(forwarder.map(HttpProxy::loginHeader).orElse(""));
        if (body.length > 0 || !method.equals("GET")) {
            head.append("Content-Length: ").append(body.length).append("\r\n");
        }
        headers.forEach(
                (name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
        return head.append("\r\n").toString().getBytes(US_ASCII);
    }
}
