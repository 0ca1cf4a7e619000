package io.unibus.client.internal.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Optional;

/**
 * An HTTP proxy.
 *
 * @param authorization the value of the header {@code Proxy-Authorization}, which is a secret
 */
public record HttpProxy(InetSocketAddress address, Optional<String> authorization) {
    private static final int PASSWORD_REQUIRED = 407;

    /** Returns the line of a request that has the password; empty text without one. */
    String loginHeader() {
        return authorization
                .map(secret -> "Proxy-Authorization: " + secret + "\r\n")
                .orElse("");
    }

    /** Asks for a tunnel to a host and port, on a connection to this proxy (RFC 9110, 9.3.6). */
    public void openTunnel(String target, InputStream in, OutputStream out) throws IOException {
        out.write(("CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n" + loginHeader() + "\r\n")
                .getBytes(US_ASCII));
        int status = AnswerHead.read(in).status();
        if (status / 100 != 2) {
            throw new IOException("the proxy refuses a tunnel with " + explain(status));
        }
    }

    /** Returns a clause for the failure of a connection to a node through this proxy. */
    public String advice(URI node) {
        return this + " was used; to connect directly, add " + node.getHost()
                + " to NO_PROXY, or to http.nonProxyHosts if Java's properties name the proxy";
    }

    static String explain(int status) {
        return status + (status == PASSWORD_REQUIRED ? ", so check the proxy's user and password" : "");
    }

    @Override
    public String toString() {
        return "the proxy " + address.getHostString() + ":" + address.getPort();
    }
}
