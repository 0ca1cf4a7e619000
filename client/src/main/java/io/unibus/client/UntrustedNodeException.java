package io.unibus.client;

import io.unibus.client.internal.http.CertificateLapse;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Thrown when the server at the URL of a node has not proven to be that node, so nothing was sent. */
public final class UntrustedNodeException extends ClientException {
    private static final long serialVersionUID = 1L;

    /** The common part of Java's messages for an answer that is not TLS. */
    private static final String PLAIN = "nrecognized SSL message";

    /** The beginning of Java's messages for a connection that ends during the handshake, as when its node dies. */
    private static final String CUT_OFF = "Remote host ";

    private final String finding;

    /**
     * Creates the exception, whose message has both parts.
     *
     * @param finding the URL, and what is wrong there
     * @param advice what to do next
     * @param cause null if there is none
     */
    public UntrustedNodeException(String finding, String advice, @Nullable Throwable cause) {
        super(finding + ": " + advice, cause);
        this.finding = finding;
    }

    /** Returns the message without its advice, for a program whose users have other means than {@code --ca}. */
    public String finding() {
        return finding;
    }

    /** Returns the exception for a failed handshake; empty for a connection that broke during or after it. */
    public static Optional<UntrustedNodeException> of(URI url, SSLException failure) {
        String reason = String.valueOf(rootOf(failure).getMessage());
        if (reason.contains(PLAIN)) {
            return Optional.of(new UntrustedNodeException(
                    url + " does not use TLS",
                    "use http: if you trust the network, or start the node with --tls",
                    failure));
        }
        Optional<CertificateLapse> lapse = CertificateLapse.in(failure);
        if (lapse.isPresent()) {
            return lapse.map(it ->
                    new UntrustedNodeException(url + " is not trusted (" + it.reason() + ")", it.advice(), failure));
        }
        if (failure instanceof SSLHandshakeException && !isCutOff(failure)) {
            return Optional.of(new UntrustedNodeException(
                    url + " is not trusted (" + reason + ")",
                    "name the certificate of its authority with --ca or"
                            + " UNIBUS_CA (for a node with --tls auto, `unibus ca` on its host prints it),"
                            + " and use a host name of the node's certificate in the URL",
                    failure));
        }
        return Optional.empty();
    }

    private static boolean isCutOff(SSLException failure) {
        return String.valueOf(failure.getMessage()).startsWith(CUT_OFF) && rootOf(failure) instanceof IOException;
    }

    private static Throwable rootOf(Throwable e) {
        Throwable cause = e.getCause();
        return cause == null ? e : rootOf(cause);
    }
}
