package io.unibus.node.bus.login;

import io.nats.client.support.Encoding;
import io.nats.client.support.JsonUtils;
import io.unibus.node.bus.keys.BusKeys;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.InstantSource;

/**
 * Issues the JWTs of answers to the authorization callout. They are identical to those of jnats' {@code JwtUtils},
 * which takes twice the time because it derives the public key again for each signature. Thread-safe.
 *
 * <p>Source of the form: version 2 of the claims of NATS.
 */
public final class CalloutJwtIssuer {
    private static final String HEADER =
            Encoding.base64UrlEncodeToString("{\"typ\":\"JWT\", \"alg\":\"ed25519-nkey\"}");

    private final BusKeys keys;
    private final InstantSource clock;

    public CalloutJwtIssuer(BusKeys keys, InstantSource clock) {
        this.keys = keys;
        this.clock = clock;
    }

    /**
     * Creates and signs a JWT.
     *
     * @param claims the object {@code nats}, as JSON
     */
    String issue(String subject, String name, String audience, String claims) {
        StringBuilder json = JsonUtils.beginJson();
        JsonUtils.addField(json, "aud", audience);
        JsonUtils.addFieldEvenEmpty(json, "jti", "");
        int id = json.length() - "\",".length();
        JsonUtils.addField(json, "iat", clock.instant().getEpochSecond());
        JsonUtils.addField(json, "iss", keys.publicKey());
        JsonUtils.addField(json, "name", name);
        JsonUtils.addField(json, "sub", subject);
        JsonUtils.addRawJson(json, "nats", claims);
        JsonUtils.endJson(json);
        json.insert(id, Encoding.base32Encode(sha256(json.toString())));
        String signed = HEADER + '.' + Encoding.base64UrlEncodeToString(json.toString());
        return signed + '.' + Encoding.base64UrlEncodeToString(keys.sign(signed.getBytes(StandardCharsets.US_ASCII)));
    }

    private static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
