package io.unibus.client;

import io.unibus.client.internal.http.NodeHttp;
import io.unibus.client.internal.http.RequestSigner;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** Reads the status of one node and its cluster. Thread-safe; fails like {@link ControlPlaneClient}. */
public final class StatusClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private final NodeHttp http;

    /** @param caller an admin; without one, only a node on this host answers, and withholds all names */
    public StatusClient(URI url, Optional<Identity> caller) {
        this(url, caller, Optional.empty());
    }

    /** @param tls the trusted certificates; empty for the authorities of the Java platform */
    public StatusClient(URI url, Optional<Identity> caller, Optional<SSLContext> tls) {
        this(new NodeHttp(url, caller.map(RequestSigner::new), tls, CONNECT_TIMEOUT, REQUEST_TIMEOUT));
    }

    private StatusClient(NodeHttp http) {
        this.http = http;
    }

    /** Returns a client that sends this {@code Authorization} header, which shows a token of the node. */
    public StatusClient authorizedBy(String authorization) {
        return new StatusClient(http.authorizedBy(authorization));
    }

    /** Returns the answer of {@code GET /status}: one JSON object. */
    public byte[] status() {
        return http.get("/status");
    }

    /**
     * Returns the answer of another route for operators.
     *
     * @param path with its encoded query, such as {@code /peers?q=alice}
     */
    public byte[] get(String path) {
        return http.get(path);
    }
}
