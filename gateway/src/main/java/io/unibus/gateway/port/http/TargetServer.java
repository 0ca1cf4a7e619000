package io.unibus.gateway.port.http;

import io.unibus.client.call.InstanceInfo;
import io.unibus.gateway.forward.ForwardRequest;
import io.unibus.gateway.forward.ForwardResponse;
import io.unibus.gateway.forward.HttpField;
import io.unibus.gateway.forward.HttpForwarder;
import io.unibus.gateway.forward.HttpTarget;
import io.unibus.gateway.loopback.HttpProblem;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The server behind an HTTP port, with the rules for what callers may send to it. Thread-safe. */
public final class TargetServer {
    /** The headers that a server takes for the word of its proxy. CGI and WSGI do not tell a hyphen from other punctuation. */
    private static final Pattern RESERVED = Pattern.compile(
            "(caller-.*|x-forwarded-.*|forwarded|x-real-ip|x-original-url|x-rewrite-url)".replace("-", "[^a-z0-9]"),
            Pattern.CASE_INSENSITIVE);

    private static final Pattern COOKIE_DOMAIN = Pattern.compile("(?i);\\s*domain\\s*=[^;]*");

    private final URI url;
    private final String prefix;
    private final String origin;
    private final HttpForwarder forwarder;

    /** @throws IllegalArgumentException when the URL has a query, or a path that no request could be below */
    public TargetServer(HttpTarget target) {
        this.url = target.url();
        if (url.getRawQuery() != null || !HttpTarget.staysBelow(url.getRawPath())) {
            throw new IllegalArgumentException("the URL cannot have a query, /../ or //");
        }
        this.prefix = url.getRawPath().replaceFirst("/$", "");
        this.origin = url.getScheme() + "://" + target.authority();
        this.forwarder = new HttpForwarder(target);
    }

    public URI url() {
        return url;
    }

    /** Returns the path that confines callers, without a final slash. */
    public String prefix() {
        return prefix;
    }

    /** Returns whether callers may use a path, which is not decoded. */
    public boolean contains(String path) {
        return prefix.isEmpty() || ((path + "/").startsWith(prefix + "/") && HttpTarget.staysBelow(path));
    }

    /** Returns the path and query to which a redirect leads; empty if callers may not go there. */
    public Optional<String> redirectTarget(String from, String location) {
        try {
            URI next = new URI(origin + from).resolve(new URI(location));
            String query = next.getRawQuery() == null ? "" : "?" + next.getRawQuery();
            return origin.equalsIgnoreCase(next.getScheme() + "://" + next.getRawAuthority())
                            && next.getRawPath().startsWith("/")
                            && contains(next.getRawPath())
                    ? Optional.of(next.getRawPath() + query)
                    : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    /** Sends a request of this process itself. */
    public ForwardResponse get(String path, List<HttpField> fields) throws IOException {
        return forwarder.send(new ForwardRequest("GET", path, fields, InputStream.nullInputStream(), 0));
    }

    ForwardResponse send(RequestHead head, InputStream body, InstanceInfo caller) throws IOException {
        if (!contains(head.path())) {
            throw new HttpProblem(
                    403,
                    "outside-target",
                    "This port serves only " + prefix + " and the paths below it, without /../ or //.");
        }
        List<HttpField> fields = new ArrayList<>(HttpField.endToEnd(head.fields()));
        fields.removeIf(field -> RESERVED.matcher(field.name()).matches());
        // A server compares Origin with Host, which is now its own name.
        fields.replaceAll(field -> field.is("origin") ? move(field, head.origin(), origin) : field);
        fields.addAll(HttpField.ofCaller(caller.endpoint(), caller.name()));
        return forwarder.send(request(head, fields, body));
    }

    private static ForwardRequest request(RequestHead head, List<HttpField> fields, InputStream body) {
        // Another upgrade, such as h2c, would carry further requests past these rules.
        Optional<String> upgrade = head.isWebSocket() ? Optional.of("websocket") : Optional.empty();
        try {
            return new ForwardRequest(head.method(), head.target(), fields, body, head.length(), upgrade);
        } catch (IllegalArgumentException e) {
            throw new HttpProblem(400, "bad-request", "The request cannot be forwarded: " + e.getMessage() + ".");
        }
    }

    /** Returns the head for the caller. A redirect to the server's own name would lead around the room. */
    ResponseHead headOf(ForwardResponse response, RequestHead request) {
        return new ResponseHead(
                response.status(),
                response.reason(),
                response.fields().stream()
                        .map(field -> field.is("location") ? move(field, origin, request.origin()) : field)
                        .map(field -> field.is("set-cookie") ? withoutDomain(field) : field)
                        .toList());
    }

    /** Binds a cookie to the listener's host. A browser would drop one for the server's domain. */
    private static HttpField withoutDomain(HttpField cookie) {
        return new HttpField(
                cookie.name(), COOKIE_DOMAIN.matcher(cookie.value()).replaceAll(""));
    }

    private static HttpField move(HttpField field, String from, String to) {
        String address = field.value();
        boolean isThere = address.regionMatches(true, 0, from, 0, from.length())
                && (address.length() == from.length() || "/?#".indexOf(address.charAt(from.length())) >= 0);
        return isThere ? new HttpField(field.name(), to + address.substring(from.length())) : field;
    }
}
