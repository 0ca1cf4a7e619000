package io.unibus.node.http.auth;

import io.unibus.node.config.BusAuth;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.control.AdmittedCaller;
import io.unibus.node.control.ControlPlane;
import io.unibus.node.control.DenialCounter;
import io.unibus.node.control.DenialReason;
import io.unibus.node.control.Joiner;
import io.unibus.node.control.MinuteCounter;
import io.unibus.node.http.exchange.Problem;
import io.unibus.node.http.exchange.ProblemException;
import io.unibus.node.http.exchange.ProblemMapper;
import io.unibus.node.http.exchange.RouteRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Headers;
import io.unibus.protocol.MalformedException;
import io.unibus.store.Outcome;
import io.unibus.streams.keeper.NodeClock;
import java.util.Optional;
import java.util.function.LongSupplier;
import javax.inject.Inject;

/**
 * Identifies the caller of a request, by the node's bus-auth mode. {@link ControlPlane#admit} then decides whether the
 * caller is served.
 *
 * <ul>
 * <li>{@code off}: the header {@code Unibus-Endpoint} names the caller, and nothing is verified.
 * <li>{@code soft}: a valid signature names the caller, otherwise the header does; requests that {@code enforce} would
 *     refuse are counted.
 * <li>{@code enforce}: a valid signature is required.
 * </ul>
 */
public final class CallerAuthenticator {
    /** Limits the failures of one address in the name of one endpoint within a minute. */
    static final int MAX_FAILURES = 20;

    private static final Problem TOO_MANY_FAILURES = Problem.of(
            429,
            "too-many-requests",
            "Too many requests from this address in the name of this endpoint had no valid signature: wait a minute.");

    private final ControlPlane controlPlane;
    private final DenialCounter denials;
    private final MinuteCounter failures;
    private final BusAuth mode;
    /** Empty with bus-auth {@code off}. */
    private final Optional<SignatureVerifier> signatures;

    @Inject
    public CallerAuthenticator(
            ControlPlane controlPlane,
            DenialCounter denials,
            NodeConfig config,
            NodeClock clock,
            LongSupplier nanoTime) {
        this.controlPlane = controlPlane;
        this.denials = denials;
        this.failures = new MinuteCounter(nanoTime);
        this.mode = config.busAuth();
        this.signatures =
                mode == BusAuth.OFF ? Optional.empty() : Optional.of(new SignatureVerifier(config, clock, nanoTime));
    }

    /**
     * Returns the caller, once the control plane has admitted it.
     *
     * @throws MalformedException when the header does not name exactly one endpoint
     * @throws ProblemException 401 when the caller is not named, or a required signature is missing or wrong; 403 when
     *     it is not on the allowlist or was revoked; 429 after too many wrong signatures, or too many requests
     */
    public AdmittedCaller identify(RouteRequest request) {
        return switch (mode) {
            case OFF -> admit(request, endpointInHeader(request), AdmittedCaller.Proof.NONE);
            case SOFT -> identifyBySignatureOrHeader(request, signatures.orElseThrow());
            case ENFORCE -> identifyBySignature(request, signatures.orElseThrow());
        };
    }

    /**
     * Returns the caller like {@link #identify}, but whether or not it is on the allowlist. The nonce is not
     * remembered, since strangers could fill the memory: use this only for requests that are harmless to repeat.
     */
    public Joiner identifyJoiner(RouteRequest request) {
        boolean named = request.headerCount(Headers.ENDPOINT) > 0;
        try {
            if (signatures.isPresent()) {
                SignatureVerifier.Claim claim = signatures.get().read(request);
                limitFailures(request, claim, () -> signatures.get().verify(request, claim));
                return new Joiner(claim.endpoint(), AdmittedCaller.Proof.SIGNATURE, request.source());
            }
        } catch (InvalidSignatureException e) {
            count(Optional.empty(), e.reason());
            if (mode == BusAuth.ENFORCE) {
                throw new ProblemException(e.problem());
            }
        } catch (ProblemException e) { // the signature cannot be checked now
            if (mode == BusAuth.ENFORCE || !named) {
                throw e;
            }
        }
        return new Joiner(endpointInHeader(request), AdmittedCaller.Proof.NONE, request.source());
    }

    private AdmittedCaller identifyBySignature(RouteRequest request, SignatureVerifier verifier) {
        try {
            SignatureVerifier.Claim claim = verifier.read(request);
            // first, or anybody could find out who is on the allowlist
            limitFailures(request, claim, () -> verifier.verify(request, claim));
            AdmittedCaller caller = admit(request, claim.endpoint(), AdmittedCaller.Proof.SIGNATURE);
            limitFailures(request, claim, () -> verifier.useNonce(claim));
            return caller;
        } catch (InvalidSignatureException e) {
            count(Optional.empty(), e.reason());
            throw new ProblemException(e.problem());
        }
    }

    /**
     * Runs a check of a signature. An address that fails too often in the name of an endpoint gets 429; requests with a
     * valid signature never do.
     */
    private void limitFailures(RouteRequest request, SignatureVerifier.Claim claim, Runnable check) {
        try {
            check.run();
        } catch (InvalidSignatureException e) {
            if (failures.count(request.source() + " " + claim.endpoint()) >= MAX_FAILURES) {
                count(Optional.empty(), e.reason());
                throw new ProblemException(TOO_MANY_FAILURES);
            }
            throw e;
        }
    }

    private AdmittedCaller identifyBySignatureOrHeader(RouteRequest request, SignatureVerifier verifier) {
        Endpoint signer;
        try {
            SignatureVerifier.Claim claim = verifier.read(request);
            verifier.verify(request, claim);
            verifier.useNonce(claim);
            signer = claim.endpoint();
        } catch (InvalidSignatureException e) {
            count(request.header(Headers.ENDPOINT).map(Endpoint::parse), e.reason());
            return admit(request, endpointInHeader(request), AdmittedCaller.Proof.NONE);
        } catch (ProblemException e) { // the signature cannot be checked now
            if (request.headerCount(Headers.ENDPOINT) == 0) {
                throw e;
            }
            return admit(request, endpointInHeader(request), AdmittedCaller.Proof.NONE);
        }
        return admit(request, signer, AdmittedCaller.Proof.SIGNATURE);
    }

    private AdmittedCaller admit(RouteRequest request, Endpoint endpoint, AdmittedCaller.Proof proof) {
        Outcome<AdmittedCaller> admitted = controlPlane.admit(endpoint, proof, request.source());
        if (admitted instanceof Outcome.Refused<AdmittedCaller> refused) {
            throw new ProblemException(ProblemMapper.of(refused.rejection()));
        }
        return ((Outcome.Done<AdmittedCaller>) admitted).value();
    }

    private void count(Optional<Endpoint> caller, DenialReason reason) {
        denials.count(DenialCounter.Door.HTTP, caller, reason);
    }

    private static Endpoint endpointInHeader(RouteRequest request) {
        if (request.headerCount(Headers.ENDPOINT)
                > 1) { // a proxy may have checked another one than this node would use
            throw new MalformedException("caller", "there must be one header " + Headers.ENDPOINT + ", not several");
        }
        return request.header(Headers.ENDPOINT)
                .map(Endpoint::parse)
                .orElseThrow(() -> new ProblemException(Problem.of(
                        401, "caller-unknown", "Name the calling endpoint in the header " + Headers.ENDPOINT + ".")));
    }
}
