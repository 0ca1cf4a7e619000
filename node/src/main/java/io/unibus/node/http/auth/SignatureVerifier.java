package io.unibus.node.http.auth;

import io.unibus.node.config.NodeConfig;
import io.unibus.node.control.DenialReason;
import io.unibus.node.http.exchange.OwnAuthorities;
import io.unibus.node.http.exchange.Problem;
import io.unibus.node.http.exchange.ProblemException;
import io.unibus.node.http.exchange.RouteRequest;
import io.unibus.protocol.ContentDigest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.EndpointSignatures;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RequestSignature;
import io.unibus.protocol.SignedRequest;
import io.unibus.streams.keeper.NodeClock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.LongSupplier;

/**
 * Verifies the signatures of requests: RFC 9421 in the profile of {@link RequestSignature}. Cheap checks come first, to
 * limit the cost of requests with an invalid signature. Thread-safe.
 */
final class SignatureVerifier {
    /**
     * The largest difference between the creation time of a signature and the clock of this node, transmission
     * included.
     */
    static final Duration TOLERANCE = Duration.ofSeconds(30);

    private final OwnAuthorities authorities;
    private final NodeClock clock;
    /** The start time in whole seconds, like the creation times of signatures. */
    private final Instant started;

    private final long startedNanos;
    private final LongSupplier nanoTime;

    private final NonceCache nonces;
    private final SignatureWatermark watermark;

    SignatureVerifier(NodeConfig config, NodeClock clock, LongSupplier nanoTime) {
        this(
                new OwnAuthorities(config.tls().httpScheme(), config.http(), config.httpNames()),
                SignatureWatermark.open(config.dataDir().resolve("http.latest")),
                clock,
                nanoTime);
    }

    SignatureVerifier(
            OwnAuthorities authorities, SignatureWatermark watermark, NodeClock clock, LongSupplier nanoTime) {
        this.authorities = authorities;
        this.watermark = watermark;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.started = clock.host().instant().truncatedTo(ChronoUnit.SECONDS);
        this.startedNanos = nanoTime.getAsLong();
        this.nonces = new NonceCache(TOLERANCE.multipliedBy(2), nanoTime);
        watermark.awaitEndOfItsSecond(clock.host().instant());
    }

    /** A signature that is well-formed, recent and for this node, but not verified yet. */
    static final class Claim {
        private final RequestSignature form;
        private final byte[] signature;
        private final byte[] base;

        private Claim(RequestSignature form, byte[] signature, byte[] base) {
            this.form = form;
            this.signature = signature;
            this.base = base;
        }

        Endpoint endpoint() {
            return form.signer();
        }
    }

    /**
     * Reads a signature and does all cheap checks.
     *
     * @throws InvalidSignatureException when it is missing or cannot be valid
     * @throws ProblemException 503 when it may have been created before this process started
     */
    Claim read(RouteRequest request) {
        String input = onlyField(request, RequestSignature.INPUT_FIELD);
        String signatureField = onlyField(request, RequestSignature.SIGNATURE_FIELD);
        boolean withBody = request.body().length > 0;
        try {
            RequestSignature form = RequestSignature.parse(input, withBody);
            byte[] signature = RequestSignature.parseSignature(signatureField);
            requireRecent(form.created());
            SignedRequest parts = request.signedParts();
            if (!authorities.contains(parts.authority(), request.destination())) {
                throw new InvalidSignatureException(
                        DenialReason.SIGNATURE_OF_OTHER_HOST,
                        "This request is for " + parts.authority() + ", which is not a name of this node: use the"
                                + " address on which the node listens, or start it with --http-names "
                                + parts.authority() + ".");
            }
            if (withBody && !ContentDigest.matches(onlyField(request, ContentDigest.FIELD), request.body())) {
                throw new InvalidSignatureException(
                        DenialReason.SIGNATURE_WRONG, "The body does not match " + ContentDigest.FIELD + ".");
            }
            return new Claim(form, signature, form.base(parts));
        } catch (MalformedException e) {
            throw new InvalidSignatureException(DenialReason.SIGNATURE_MALFORMED, e.getMessage());
        }
    }

    /**
     * Verifies a signature that {@link #read} has returned. Call {@link #useNonce} before the request is served.
     *
     * @throws InvalidSignatureException when the signature is wrong
     */
    void verify(RouteRequest request, Claim claim) {
        if (!EndpointSignatures.isValid(claim.endpoint(), claim.base, claim.signature)) {
            SignedRequest parts = request.signedParts();
            throw new InvalidSignatureException(
                    DenialReason.SIGNATURE_WRONG,
                    "The signature of " + claim.endpoint() + " does not match this request as it has arrived: "
                            + parts.method() + " " + parts.path() + " with query " + parts.query() + " for "
                            + parts.authority()
                            + ". A proxy before this node must pass Host, path and query unchanged.");
        }
    }

    /**
     * Remembers the nonce of a verified signature, so that it cannot be used again. Only for users of the allowlist, since
     * others could fill the memory.
     *
     * @throws InvalidSignatureException when the signature was used before
     * @throws ProblemException 429 when the endpoint has signed more requests than can be remembered
     */
    void useNonce(Claim claim) {
        watermark.record(claim.form.created());
        switch (nonces.enter(claim.endpoint(), claim.form.nonce())) {
            case FRESH -> {}
            case SEEN ->
                throw new InvalidSignatureException(
                        DenialReason.SIGNATURE_REPLAYED,
                        "This nonce was used before: sign each request with a new nonce.");
            case TOO_MANY ->
                throw new ProblemException(
                        Problem.of(
                                429,
                                "too-many-requests",
                                "Too many requests were signed within a minute for this node to remember them; try again later."));
        }
    }

    private void requireRecent(Instant created) {
        Instant now = clock.host().instant();
        if (Duration.between(created, now).abs().compareTo(TOLERANCE) > 0) {
            throw new InvalidSignatureException(
                    DenialReason.SIGNATURE_OUTDATED,
                    "The signature was created at " + created + ", but the clock of this node says "
                            + now.truncatedTo(ChronoUnit.SECONDS) + ". They may differ by at most "
                            + TOLERANCE.toSeconds() + " s: set the clocks, or sign the request again.");
        }
        if (mayPrecedeStart(created)) {
            throw new ProblemException(Problem.of(
                    503,
                    "node-restarted",
                    "The request may have been signed before this node restarted, so the node cannot tell whether"
                            + " it is a replay; nothing was done: sign it again, and retry."));
        }
    }

    /** Disregards the times that a clock has left which was ahead. They would refuse all requests until they have come. */
    private boolean mayPrecedeStart(Instant created) {
        long uptime = nanoTime.getAsLong() - startedNanos;
        // Unlike the host's clock, this one cannot be set back before its proven time.
        Instant latestPossible = clock.instant().plus(TOLERANCE);
        watermark.lowerTo(latestPossible);
        return (created.isBefore(started)
                        && created.isBefore(clock.host().instant().minusNanos(uptime)))
                || !created.isAfter(watermark.previous(latestPossible.minusNanos(uptime)));
    }

    private static String onlyField(RouteRequest request, String name) {
        if (request.headerCount(name) > 1) {
            throw new InvalidSignatureException(
                    DenialReason.SIGNATURE_MALFORMED, "There must be one field " + name + ", not several.");
        }
        return request.header(name)
                .orElseThrow(() -> new InvalidSignatureException(
                        DenialReason.SIGNATURE_MISSING,
                        "This request has no field " + name + ": sign it per RFC 9421 with the label "
                                + RequestSignature.LABEL + ", as `unibus` does with --identity."));
    }
}
