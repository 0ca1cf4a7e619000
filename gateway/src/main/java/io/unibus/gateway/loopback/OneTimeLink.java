package io.unibus.gateway.loopback;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Admits the one browser that has opened a link. Thread-safe.
 *
 * <p>The page trades the token of its link, once, for the key that all further requests need. It keeps that in the
 * storage of its origin, since a cookie would go to every port of this machine.
 */
public final class OneTimeLink implements Authenticator {
    /** The request with which a page trades its token. */
    public static final String LOGIN = "POST /api/login";

    private final String command;
    private final String token = BearerToken.random();
    private final String key = BearerToken.random();
    private final AtomicBoolean isUsed = new AtomicBoolean();

    /** @param command the command that prints the link, for refusals to name it */
    public OneTimeLink(String command) {
        this.command = command;
    }

    /** Returns the link. Its secret is in the fragment, which browsers do not send. */
    public String to(String serverUrl) {
        return serverUrl + "/#token=" + token;
    }

    /** Answers {@link #LOGIN} with the key, if the request is the first that has the token. */
    public void logIn(Exchange exchange) throws IOException {
        require(token, exchange);
        if (isUsed.getAndSet(true)) {
            throw new HttpProblem(401, "link-used", "The link has been used: start `" + command + "` again.");
        }
        exchange.respond(200, "application/json", ("{\"key\":\"" + key + "\"}").getBytes(UTF_8));
    }

    @Override
    public void check(Exchange exchange) {
        require(key, exchange);
    }

    private void require(String secret, Exchange exchange) {
        try {
            new BearerToken(secret).check(exchange);
        } catch (HttpProblem wrong) {
            throw new HttpProblem(
                    401, "unauthorized", "Start `" + command + "`, and open the link that it prints; it works once.");
        }
    }
}
