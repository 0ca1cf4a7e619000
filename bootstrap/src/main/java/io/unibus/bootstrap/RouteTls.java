package io.unibus.bootstrap;

import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Makes TLS handshakes with the route ports of servers, if routes use TLS. */
final class RouteTls {
    private RouteTls() {}

    /**
     * Secures a connection to a peer, which sends nothing before the handshake.
     *
     * @return the secured connection, or the same one if routes do not use TLS
     */
    static Socket secure(Socket socket, PeerAddress peer, Optional<SSLContext> context) throws IOException {
        if (context.isEmpty()) {
            return socket;
        }
        String host =
                peer.host().endsWith(".") ? peer.host().substring(0, peer.host().length() - 1) : peer.host();
        SSLSocket secured = (SSLSocket) context.get().getSocketFactory().createSocket(socket, host, peer.port(), true);
        if (host.indexOf('_') < 0) { // Java refuses names with an underscore; nats-server accepts them
            SSLParameters parameters = secured.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS"); // verifies the name or address, see RFC 2818
            secured.setSSLParameters(parameters);
        }
        secured.startHandshake();
        return secured;
    }

    /** Returns the status of a peer with which the handshake failed. */
    static ProbeResult.Status statusOf(SSLException failure) {
        boolean saidNothing =
                failure.getCause() instanceof SocketTimeoutException || failure.getCause() instanceof EOFException;
        return saidNothing ? ProbeResult.Status.PAUSED : ProbeResult.Status.STRANGER;
    }
}
