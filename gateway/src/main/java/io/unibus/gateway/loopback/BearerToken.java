package io.unibus.gateway.loopback;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Admits the requests that have {@code Authorization: Bearer TOKEN} (RFC 6750). */
public final class BearerToken implements Authenticator {
    private static final String SCHEME = "Bearer ";
    private static final Pattern FORM = Pattern.compile("[!-~]{16,1024}");
    private static final int RANDOM_BYTES = 32;

    private final byte[] token;

    /**
     * Takes the token that requests must have.
     *
     * @throws IllegalArgumentException when it is short enough to be guessed, or does not fit into a header
     */
    public BearerToken(String token) {
        if (!FORM.matcher(token).matches()) {
            throw new IllegalArgumentException("a token is one word of 16 to 1024 ASCII characters");
        }
        this.token = token.getBytes(UTF_8);
    }

    /** Returns the text of a new token. */
    public static String random() {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    /** Returns the token in a value of {@code Authorization}; empty for another scheme. */
    public static String of(String header) {
        boolean isBearer = header.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
        return isBearer ? header.substring(SCHEME.length()).strip() : "";
    }

    /** Compares a text with the token, in a time that depends only on the length of that text. */
    public boolean matches(String given) {
        return MessageDigest.isEqual(given.getBytes(UTF_8), token);
    }

    @Override
    public void check(Exchange exchange) {
        String given = of(exchange.header("Authorization").orElse(""));
        if (!matches(given)) {
            exchange.setHeader("WWW-Authenticate", "Bearer");
            throw new HttpProblem(
                    401,
                    "unauthorized",
                    (given.isEmpty() ? "The request has no token" : "The token is wrong")
                            + ": send the header 'Authorization: Bearer TOKEN' with the content of the token file.");
        }
    }
}
