package io.unibus.gateway.port.http;

import io.unibus.gateway.forward.HttpField;
import io.unibus.gateway.loopback.BearerToken;
import io.unibus.gateway.loopback.HttpProblem;
import io.unibus.gateway.loopback.SourceCheck;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Keeps web pages away from a listener, and with a token also the other users of the machine. */
record ListenerPolicy(Optional<BearerToken> token) {
    private static final String TOKEN_HEADER = "Unibus-Token";

    /**
     * Returns the head that goes through the room, which never has the token.
     *
     * @throws HttpProblem when the request may not pass
     */
    RequestHead admit(ClientRequest request) {
        String host = request.field("host").orElse("");
        SourceCheck.require(host, isOwnForm(request) ? Optional.empty() : request.field("origin"));
        if (isEmbeddedElsewhere(request)) {
            throw new HttpProblem(403, "foreign-origin", "Web pages of another origin may not use this server.");
        }
        if (token.isPresent() && request.fields().stream().noneMatch(this::hasToken)) {
            throw new HttpProblem(
                    401,
                    "unauthorized",
                    "The token is missing or wrong: send the content of the token file as 'Authorization: Bearer TOKEN' or as '"
                            + TOKEN_HEADER + ": TOKEN'.");
        }
        List<HttpField> fields = HttpField.endToEnd(request.fields()).stream()
                .filter(field -> !hasToken(field))
                .toList();
        return new RequestHead(
                request.method(), request.target(), fields, request.length(), request.isWebSocket(), "http://" + host);
    }

    /** Detects a form of the port's own page under {@code Referrer-Policy: no-referrer}. No page can set {@code Sec-Fetch-Site}. */
    private static boolean isOwnForm(ClientRequest request) {
        return request.field("origin").equals(Optional.of("null"))
                && request.field("sec-fetch-site").equals(Optional.of("same-origin"));
    }

    /** Detects the images, scripts and frames of a foreign page, which a browser requests without {@code Origin}. Links pass. */
    private static boolean isEmbeddedElsewhere(ClientRequest request) {
        return Set.of("cross-site", "same-site")
                        .contains(request.field("sec-fetch-site").orElse(""))
                && !request.field("sec-fetch-dest").orElse("").equals("document");
    }

    private boolean hasToken(HttpField field) {
        return token.filter(required -> field.is("authorization")
                        ? required.matches(BearerToken.of(field.value()))
                        : field.is(TOKEN_HEADER) && required.matches(field.value()))
                .isPresent();
    }
}
