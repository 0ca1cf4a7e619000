package io.unibus.client.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.SeededRandom;
import io.unibus.client.internal.http.RequestSigner;
import io.unibus.protocol.ContentDigest;
import io.unibus.protocol.Headers;
import io.unibus.protocol.RequestSignature;
import io.unibus.protocol.SignedRequest;
import java.net.URI;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.Test;

final class RequestSignerTest {
    private static final Instant NOW = Instant.parse("2026-11-27T12:00:00.999Z");
    private static final URI ROOMS = URI.create("http://127.0.0.1:8420/rooms?x=%2F");

    private final Identity me = Identity.generate(SeededRandom.fresh());
    private final RequestSigner signer = new RequestSigner(me, InstantSource.fixed(NOW), SeededRandom.fresh());

    @Test
    void aRequestWithABodyProvesItsCaller() {
        byte[] body = "{}".getBytes(UTF_8);
        Map<String, String> request = signer.sign("POST", ROOMS, body);
        assertThat(ContentDigest.matches(field(request, ContentDigest.FIELD), body))
                .isTrue();
        assertProves(request, true);
    }

    @Test
    void aRequestWithoutABodyHasNoDigest() {
        Map<String, String> request = signer.sign("GET", ROOMS, new byte[0]);
        assertThat(Optional.ofNullable(request.get(ContentDigest.FIELD))).isEmpty();
        assertProves(request, false);
    }

    @Test
    void noNonceIsUsedTwice() {
        assertThat(nonce()).hasSizeBetween(16, 64).isNotEqualTo(nonce());
    }

    private String nonce() {
        Map<String, String> request = signer.sign("GET", ROOMS, new byte[0]);
        return RequestSignature.parse(field(request, RequestSignature.INPUT_FIELD), false)
                .nonce();
    }

    private void assertProves(Map<String, String> request, boolean withBody) {
        RequestSignature signature = RequestSignature.parse(field(request, RequestSignature.INPUT_FIELD), withBody);
        assertThat(signature.signer()).isEqualTo(me.endpoint());
        assertThat(signature.created()).isEqualTo(Instant.parse("2026-11-27T12:00:00Z"));
        assertThat(field(request, Headers.ENDPOINT)).isEqualTo(me.endpoint().nkey());
        Optional<String> digest = Optional.ofNullable(request.get(ContentDigest.FIELD));
        byte[] base = signature.base(SignedRequest.of(withBody ? "POST" : "GET", ROOMS, digest));
        byte[] bytes = RequestSignature.parseSignature(field(request, RequestSignature.SIGNATURE_FIELD));
        assertThat(Ed25519.verify(bytes, 0, me.endpoint().publicKey(), 0, base, 0, base.length))
                .isTrue();
    }

    private static String field(Map<String, String> request, String name) {
        assertThat(request).containsKey(name);
        return Objects.requireNonNull(request.get(name));
    }
}
