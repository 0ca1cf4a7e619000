package io.unibus.client.internal.http;

import io.unibus.client.Identity;
import io.unibus.protocol.ContentDigest;
import io.unibus.protocol.Headers;
import io.unibus.protocol.RequestSignature;
import io.unibus.protocol.SignedRequest;
import java.net.URI;
import java.net.http.HttpRequest;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Base64;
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

    /** Adds the header fields that name and authenticate the caller. */
    public void sign(HttpRequest.Builder request, String method, URI uri, byte[] body) {
        boolean withBody = body.length > 0;
        Optional<String> digest = withBody ? Optional.of(ContentDigest.of(body)) : Optional.empty();
        RequestSignature signature = RequestSignature.of(caller.endpoint(), clock.instant(), nonce(), withBody);
        byte[] base = signature.base(SignedRequest.of(method, uri, digest));
        request.header(Headers.ENDPOINT, caller.endpoint().nkey()); // for nodes that do not verify signatures
        digest.ifPresent(field -> request.header(ContentDigest.FIELD, field));
        request.header(RequestSignature.INPUT_FIELD, signature.inputField());
        request.header(RequestSignature.SIGNATURE_FIELD, RequestSignature.signatureField(caller.sign(base)));
    }

    private String nonce() {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(nonce);
    }
}
