package io.unibus.client.internal.token;

import io.unibus.client.UnreachableException;
import io.unibus.client.UntrustedNodeException;
import java.net.URI;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The one certificate that a joiner trusts.
 *
 * @param sha256 of the certificate, in hexadecimal digits
 * @param certificate only where servers do not send it, since it makes a string several times as long
 */
public record AuthorityPin(String sha256, Optional<X509Certificate> certificate) {
    static AuthorityPin ofSent(X509Certificate authority) {
        return new AuthorityPin(digestOf(authority), Optional.empty());
    }

    static AuthorityPin whole(X509Certificate authority) {
        return new AuthorityPin(digestOf(authority), Optional.of(authority));
    }

    public boolean matches(X509Certificate other) {
        return sha256.equals(digestOf(other));
    }

    /**
     * Returns the pinned certificate, if necessary from the first server that sends it. That proves nothing about the server:
     * each later connection validates its path and name, with this certificate as the only trust anchor.
     *
     * @throws UnreachableException when no server answers
     * @throws UntrustedNodeException when none that answers sends it
     */
    public X509Certificate fetch(List<URI> urls) {
        return certificate.orElseGet(() -> ServerCertificates.first(
                urls,
                url -> ServerCertificates.sentBy(url).stream()
                        .filter(this::matches)
                        .findFirst()
                        .orElseThrow(() -> UntrustedNodeException.ofOtherAuthority(url))));
    }

    private static String digestOf(X509Certificate certificate) {
        return HexFormat.of().formatHex(TokenText.sha256(encoded(certificate)));
    }

    static byte[] encoded(X509Certificate certificate) {
        try {
            return certificate.getEncoded();
        } catch (CertificateEncodingException e) {
            throw new IllegalArgumentException("a certificate cannot be encoded", e);
        }
    }
}
