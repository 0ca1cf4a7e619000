package io.unibus.client.internal.http;

import io.unibus.client.internal.runtime.ClientLog;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/**
 * Sends requests to one node through a proxy, or directly if the proxy fails or refuses. A request for {@code /livez} decides
 * that, at first and after each failure, because a write that fails in a proxy cannot be repeated. Thread-safe.
 */
final class ProxiedHttp {
    private static final int FORBIDDEN = 403;
    private static final int PASSWORD_REQUIRED = 407;
    private static final int SERVER_ERROR = 500;

    /** The beginning of Java's message for a refused {@code CONNECT}. */
    private static final String NO_TUNNEL = "Tunnel failed";

    private final URI url;
    private final HttpProxy proxy;
    private final HttpClient proxied;
    private final HttpClient direct;
    private final Duration requestTimeout;
    private volatile Optional<Route> route = Optional.empty();

    /** @param proxyFailure the reason for direct connections; empty while the proxy is used */
    private record Route(Optional<IOException> proxyFailure) {}

    ProxiedHttp(URI url, HttpProxy proxy, HttpClient proxied, HttpClient direct, Duration requestTimeout) {
        this.url = url;
        this.proxy = proxy;
        this.proxied = proxied;
        this.direct = direct;
        this.requestTimeout = requestTimeout;
    }

    HttpResponse<byte[]> send(HttpRequest request) throws IOException, InterruptedException {
        Optional<Route> known = route;
        Optional<IOException> failure = (known.isPresent() ? known.get() : chooseRoute()).proxyFailure();
        return failure.isPresent() ? sendDirectly(request, failure.get()) : sendThroughProxy(request);
    }

    private Route chooseRoute() throws InterruptedException {
        Optional<IOException> failure;
        try {
            HttpResponse<byte[]> answer = exchange(HttpRequest.newBuilder(URI.create(url + "/livez"))
                    .timeout(proxied.connectTimeout().orElse(requestTimeout)));
            failure = isOfNode(answer) ? Optional.empty() : Optional.of(refusal(answer));
        } catch (IOException e) {
            failure = Optional.of(e);
        }
        failure.ifPresent(why -> ClientLog.debug("connecting to {0} directly; {1}", url, describe(why)));
        Route chosen = new Route(failure);
        route = Optional.of(chosen);
        return chosen;
    }

    private HttpResponse<byte[]> sendThroughProxy(HttpRequest request) throws IOException, InterruptedException {
        HttpResponse<byte[]> answer;
        try {
            answer = exchange(HttpRequest.newBuilder(request, (name, value) -> true));
        } catch (IOException e) {
            route = Optional.empty();
            if (HttpFailures.isUnconnected(e)
                    || e instanceof SSLHandshakeException
                    || HttpFailures.reason(e).startsWith(NO_TUNNEL)) {
                return sendDirectly(request, e);
            }
            throw e;
        }
        if (isOfNode(answer)) {
            return answer;
        }
        route = Optional.empty();
        int status = answer.statusCode();
        boolean isRepeatable = status == FORBIDDEN
                || status == PASSWORD_REQUIRED
                || (status >= SERVER_ERROR && request.method().equals("GET"));
        return isRepeatable ? sendDirectly(request, refusal(answer)) : answer;
    }

    private HttpResponse<byte[]> exchange(HttpRequest.Builder request) throws IOException, InterruptedException {
        proxy.authorization().ifPresent(secret -> request.header("Proxy-Authorization", secret));
        return proxied.send(request.build(), BoundedBody.handler(requestTimeout));
    }

    private HttpResponse<byte[]> sendDirectly(HttpRequest request, IOException proxyFailure)
            throws IOException, InterruptedException {
        try {
            HttpResponse<byte[]> answer = direct.send(request, BoundedBody.handler(requestTimeout));
            if (!isOfNode(answer)) { // such as the page of a firewall that allows only the proxy
                route = Optional.empty();
            }
            return answer;
        } catch (IOException e) {
            route = Optional.empty();
            if (!HttpFailures.isUnconnected(e)) {
                throw e;
            }
            if (proxyFailure instanceof SSLException) { // says more, since a server was reached
                throw proxyFailure;
            }
            throw new ConnectException(describe(proxyFailure) + "; directly: " + HttpFailures.reason(e));
        }
    }

    /** Returns whether an answer is the node's. Without TLS, a proxy answers in its place when it fails or refuses. */
    private boolean isOfNode(HttpResponse<byte[]> answer) {
        if (isTunnelled()) {
            return answer.statusCode() != PASSWORD_REQUIRED;
        }
        String type = answer.headers().firstValue("Content-Type").orElse("");
        return answer.statusCode() / 100 == 2 ? !type.startsWith("text/html") : type.contains("problem+json");
    }

    private boolean isTunnelled() {
        return url.getScheme().equalsIgnoreCase("https");
    }

    private IOException refusal(HttpResponse<byte[]> answer) {
        String text = "it answers " + answer.statusCode();
        if (answer.statusCode() == PASSWORD_REQUIRED) {
            text += ", so check its user and password";
            if (isTunnelled() && proxy.authorization().isPresent()) {
                text += ", and start your own Java program with -D" + ProxySettings.WITHHELD_SCHEMES + "=\"\"";
            }
        }
        return new IOException(text);
    }

    private String describe(IOException failure) {
        return "through " + proxy + ": " + HttpFailures.reason(failure);
    }
}
