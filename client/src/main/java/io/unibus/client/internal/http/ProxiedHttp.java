package io.unibus.client.internal.http;

import io.unibus.client.internal.runtime.ClientLog;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/**
 * Sends requests to one node through a proxy, or directly if the proxy fails or refuses. A request for {@code /livez} decides
 * that, at first and after each failure, because a write that fails in a proxy cannot be repeated. Thread-safe.
 */
final class ProxiedHttp {
    private static final int FORBIDDEN = 403;
    private static final int SERVER_ERROR = 500;

    private final URI url;
    private final HttpProxy proxy;
    private final ConnectionPool proxied;
    private final ConnectionPool direct;
    private volatile Optional<Route> route = Optional.empty();

    /** @param proxyFailure the reason for direct connections; empty while the proxy is used */
    private record Route(Optional<IOException> proxyFailure) {}

    ProxiedHttp(URI url, HttpProxy proxy, ConnectionPool proxied, ConnectionPool direct) {
        this.url = url;
        this.proxy = proxy;
        this.proxied = proxied;
        this.direct = direct;
    }

    NodeAnswer send(NodeRequest request) throws IOException, InterruptedException {
        Optional<Route> known = route;
        Optional<IOException> failure = (known.isPresent() ? known.get() : chooseRoute()).proxyFailure();
        return failure.isPresent() ? sendDirectly(request, failure.get()) : sendThroughProxy(request);
    }

    private Route chooseRoute() throws InterruptedException {
        Optional<IOException> failure;
        try {
            NodeAnswer answer = proxied.send(new NodeRequest(
                    "GET", URI.create(url + "/livez"), Map.of(), new byte[0], proxied.connectTimeout()));
            failure = isOfNode(answer) ? Optional.empty() : Optional.of(refusal(answer));
        } catch (IOException e) {
            failure = Optional.of(e);
        }
        failure.ifPresent(why -> ClientLog.debug("connecting to {0} directly; {1}", url, describe(why)));
        Route chosen = new Route(failure);
        route = Optional.of(chosen);
        return chosen;
    }

    private NodeAnswer sendThroughProxy(NodeRequest request) throws IOException, InterruptedException {
        NodeAnswer answer;
        try {
            answer = proxied.send(request);
        } catch (IOException e) {
            route = Optional.empty();
            if (e instanceof ConnectException || e instanceof SSLHandshakeException) {
                return sendDirectly(request, e);
            }
            throw e;
        }
        if (isOfNode(answer)) {
            return answer;
        }
        route = Optional.empty();
        int status = answer.status();
        boolean isRepeatable = status == FORBIDDEN
                || status == HttpProxy.PASSWORD_REQUIRED
                || (status >= SERVER_ERROR && request.method().equals("GET"));
        return isRepeatable ? sendDirectly(request, refusal(answer)) : answer;
    }

    private NodeAnswer sendDirectly(NodeRequest request, IOException proxyFailure)
            throws IOException, InterruptedException {
        try {
            NodeAnswer answer = direct.send(request);
            if (!isOfNode(answer)) { // such as the page of a firewall that allows only the proxy
                route = Optional.empty();
            }
            return answer;
        } catch (IOException e) {
            route = Optional.empty();
            if (!(e instanceof ConnectException)) {
                throw e;
            }
            if (proxyFailure instanceof SSLException) { // says more, since a server was reached
                throw proxyFailure;
            }
            throw new ConnectException(describe(proxyFailure) + "; directly: " + HttpFailures.reason(e));
        }
    }

    /** Returns whether an answer is the node's. Without TLS, a proxy answers in its place when it fails or refuses. */
    private boolean isOfNode(NodeAnswer answer) {
        if (isTunnelled()) {
            return true;
        }
        String type = answer.header("Content-Type").orElse("");
        return answer.status() / 100 == 2 ? !type.startsWith("text/html") : type.contains("problem+json");
    }

    private boolean isTunnelled() {
        return url.getScheme().equalsIgnoreCase("https");
    }

    private static IOException refusal(NodeAnswer answer) {
        return new IOException("it answers " + HttpProxy.explain(answer.status()));
    }

    private String describe(IOException failure) {
        return "through " + proxy + ": " + HttpFailures.reason(failure);
    }
}
