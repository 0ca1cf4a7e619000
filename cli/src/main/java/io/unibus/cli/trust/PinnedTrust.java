package io.unibus.cli.trust;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Set;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * Trusts servers whose certificate has a known fingerprint, whoever signed it and whatever host it is for. A node uses
 * it for its own connections, and commands for the node on their own host.
 */
public final class PinnedTrust extends ServerTrust {
    private final Predicate<String> isKnown;

    public PinnedTrust(Predicate<String> isKnown) {
        this.isKnown = isKnown;
    }

    /**
     * Returns a TLS context that trusts these certificates.
     *
     * @param fingerprints SHA-256, as 64 hexadecimal digits
     */
    public static SSLContext contextOf(Collection<String> fingerprints) {
        Set<String> known = Set.copyOf(fingerprints);
        return new PinnedTrust(known::contains).context();
    }

    /** Returns the SHA-256 fingerprint of a certificate, as 64 hexadecimal digits. */
    public static String fingerprint(X509Certificate certificate) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a parsed certificate has an encoding, and every Java has SHA-256", e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        requireKnown(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        requireKnown(chain);
    }

    private void requireKnown(X509Certificate[] chain) throws CertificateException {
        if (chain.length == 0 || !isKnown.test(fingerprint(chain[0]))) {
            throw new CertificateException("it is not the certificate of the node on this host");
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
