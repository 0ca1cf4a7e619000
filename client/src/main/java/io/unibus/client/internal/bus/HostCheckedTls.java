package io.unibus.client.internal.bus;

import java.io.IOException;
import java.net.Socket;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** TLS that requires a certificate for a host, by the rules of HTTPS (RFC 2818), which jnats does not. */
public final class HostCheckedTls {
    private HostCheckedTls() {}

    /** Begins TLS on a connection. The caller limits the time by closing that. */
    public static Socket begin(SSLContext context, Socket plain, String host) throws IOException {
        SSLSocket secure = (SSLSocket) context.getSocketFactory().createSocket(plain, host, plain.getPort(), true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
    }
}
