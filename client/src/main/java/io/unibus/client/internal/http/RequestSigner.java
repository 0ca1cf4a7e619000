package io.unibus.client.internal.http;

import io.unibus.client.Identity;
import io.unibus.protocol.ContentDigest;
import io.unibus.protocol.Headers;
import io.unibus.protocol.RequestSignature;
import io.unibus.protocol.SignedRequest;
import java.net.URI;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Signs requests as one identity, each with its own time and nonce. Thread-safe. */
public final class RequestSigner {
    private static final int NONCE_BYTES = 16;

    private final Identity caller;
    private final InstantSource clock;
    private final SecureRandom random;

    public RequestSigner(Identity caller) {
        this(caller, InstantSource.system(), new SecureRandom());
    }

    public RequestSigner(Identity caller, InstantSource clock, SecureRandom random) {
        this.caller = caller;
        this.clock = clock;
        this.random = random;
    }

    RequestSigner using(InstantSource other) {
        return new RequestSigner(caller, other, random);
    }

    /** Returns the header fields that name and authenticate the caller. */
    public Map<String, String> sign(String method, URI uri, byte[] body) {
        boolean withBody = body.length > 0;
        Optional<String> digest = withBody ? Optional.of(ContentDigest.of(body)) : Optional.empty();
        RequestSignature signature = RequestSignature.of(caller.endpoint(), clock.instant(), nonce(), withBody);
        byte[] base = signature.base(SignedRequest.of(method, uri, digest));
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put(Headers.ENDPOINT, caller.endpoint().nkey()); // for nodes that do not verify signatures
        digest.ifPresent(field -> fields.put(ContentDigest.FIELD, field));
        fields.put(RequestSignature.INPUT_FIELD, signature.inputField());
        fields.put(RequestSignature.SIGNATURE_FIELD, RequestSignature.signatureField(caller.sign(base)));
        return fields;
    }

    private String nonce() {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(nonce);
    }
}
