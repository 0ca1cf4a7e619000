package io.unibus.client;

import java.net.URI;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** Thrown when the server at the URL of a node has not proven to be that node, so nothing was sent. */
public final class UntrustedNodeException extends ClientException {
    private static final long serialVersionUID = 1L;

    /** The common part of Java's messages for an answer that is not TLS. */
    private static final String PLAIN = "nrecognized SSL message";

    private UntrustedNodeException(String message, SSLException cause) {
        super(message, cause);
    }

    private UntrustedNodeException(String message) {
        super(message);
    }

    /** Returns the exception for a server that does not send the certificate that an invitation string pins. */
    public static UntrustedNodeException ofOtherAuthority(URI url) {
        return new UntrustedNodeException(
                url + " is not trusted, since its certificate is not of the authority that the"
                        + " invitation names. The invitation was not used: ask for a new one, behind a proxy with --public-ca");
    }

    /** Returns the exception for a failed handshake; empty for a connection that broke after it. */
    public static Optional<UntrustedNodeException> of(URI url, SSLException failure) {
        String reason = String.valueOf(rootOf(failure).getMessage());
        if (reason.contains(PLAIN)) {
            return Optional.of(new UntrustedNodeException(
                    url + " does not use TLS: use http: if you trust the network, or start the node with --tls",
                    failure));
        }
        if (failure instanceof SSLHandshakeException) {
            return Optional.of(new UntrustedNodeException(
                    url + " is not trusted (" + reason + "): name the certificate of its authority with --ca or"
                            + " UNIBUS_CA (for a node with --tls auto, `unibus ca` on its host prints it),"
                            + " and use a host name of the node's certificate in the URL",
                    failure));
        }
        return Optional.empty();
    }

    private static Throwable rootOf(Throwable e) {
        Throwable cause = e.getCause();
        return cause == null ? e : rootOf(cause);
    }
}
