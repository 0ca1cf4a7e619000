package io.unibus.node.http.auth;

import io.unibus.node.config.BearerToken;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.control.AdmittedCaller;
import io.unibus.node.host.HostToken;
import io.unibus.node.http.exchange.ProblemException;
import io.unibus.node.http.exchange.ProblemMapper;
import io.unibus.node.http.exchange.RouteRequest;
import io.unibus.protocol.Headers;
import io.unibus.protocol.RequestSignature;
import io.unibus.store.Rejection;
import io.unibus.store.errors.StoreException;
import java.util.Optional;
import javax.inject.Inject;

/**
 * Decides who may read the routes for operators. An operator is an admin, or a program that shows the {@link HostToken}.
 * Only operators see names of users, rooms and peers. Others on this host may read the status and the metrics without them.
 *
 * <p>Each method refuses with a {@link ProblemException} of 401, 403 or 429.
 */
public final class OperatorGate {
    private static final String AUTHORIZATION = "Authorization";

    private static final String USE_HOST_TOKEN = "On the node's host, run the command as the node's user or root, and"
            + " give --data-dir: it then shows the token in host.token of that directory. Elsewhere, name an admin with"
            + " --profile or --identity.";
    private static final String USE_METRICS_TOKEN = "Or send the token from the file of --metrics-token, as"
            + " Authorization: Bearer TOKEN. On the node's host, its admin listener (--admin) needs none.";

    private final CallerAuthenticator callers;
    private final HostToken hostToken;
    private final Optional<BearerToken> metricsToken;

    @Inject
    public OperatorGate(CallerAuthenticator callers, HostToken hostToken, NodeConfig config) {
        this.callers = callers;
        this.hostToken = hostToken;
        this.metricsToken = config.metricsToken();
    }

    public void requireOperator(RouteRequest request) {
        requireOperator(request, USE_HOST_TOKEN);
    }

    /** Admits a reader of the status, and returns whether it may see names. */
    public boolean admitToStatus(RouteRequest request) {
        if (request.isFromHost()) {
            return showsHostToken(request) || isOfAdmin(request);
        }
        requireOperator(request);
        return true;
    }

    public void admitToMetrics(RouteRequest request) {
        if (!request.isFromHost() && !showsMetricsToken(request)) {
            requireOperator(request, USE_METRICS_TOKEN);
        }
    }

    private void requireOperator(RouteRequest request, String advice) {
        if (!showsHostToken(request) && !identify(request, advice).isAdmin()) {
            throw new ProblemException(ProblemMapper.of(new Rejection.AdminOnly()));
        }
    }

    private AdmittedCaller identify(RouteRequest request, String advice) {
        try {
            return callers.identify(request);
        } catch (ProblemException e) {
            throw e.problem().status() == 401 && !namesCaller(request)
                    ? new ProblemException(e.problem().withAdvice(advice))
                    : e;
        }
    }

    /** Returns whether an admin has sent a request. One without a caller counts as no denial. */
    private boolean isOfAdmin(RouteRequest request) {
        try {
            return namesCaller(request) && callers.identify(request).isAdmin();
        } catch (ProblemException | StoreException e) { // the status matters most while the store fails
            return false;
        }
    }

    private static boolean namesCaller(RouteRequest request) {
        return request.headerCount(Headers.ENDPOINT) + request.headerCount(RequestSignature.SIGNATURE_FIELD) > 0;
    }

    private boolean showsHostToken(RouteRequest request) {
        return request.header(AUTHORIZATION).filter(hostToken::isShownIn).isPresent();
    }

    private boolean showsMetricsToken(RouteRequest request) {
        return metricsToken
                .flatMap(token -> request.header(AUTHORIZATION).filter(token::isShownIn))
                .isPresent();
    }
}
