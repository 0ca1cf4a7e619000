package io.unibus.node.tls;

import io.unibus.cli.trust.PinnedTrust;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.util.io.pem.PemObject;

/**
 * A certificate, its intermediate certificates, and its private key. Immutable; {@code toString} does not show the
 * key.
 */
public final class TlsPair {
    private final List<X509Certificate> chain;
    private final PrivateKey key;

    private TlsPair(List<X509Certificate> chain, PrivateKey key) {
        this.chain = List.copyOf(chain);
        this.key = key;
    }

    /** Returns the pair from PEM texts that this program has created. */
    public static TlsPair of(String certificatePem, String keyPem) {
        List<X509Certificate> chain = chain(certificatePem.getBytes(StandardCharsets.US_ASCII));
        return of(chain, keyPem.getBytes(StandardCharsets.US_ASCII));
    }

    /** @throws UnusablePairException when the key does not belong to the first certificate */
    static TlsPair of(List<X509Certificate> chain, byte[] keyPem) {
        return new TlsPair(chain, PrivateKeyReader.read(keyPem, chain.get(0).getPublicKey()));
    }

    /**
     * Reads a certificate, followed by its intermediate certificates.
     *
     * @throws UnusablePairException when there is none, or one is damaged
     */
    static List<X509Certificate> chain(byte[] pem) {
        List<X509Certificate> chain = new ArrayList<>();
        for (PemObject block : PemText.blocks(pem)) {
            if (block.getType().equals("CERTIFICATE")) {
                chain.add(certificate(block.getContent()));
            }
        }
        if (chain.isEmpty()) {
            throw new UnusablePairException(
                    "there is no certificate as PEM in it: name the file that begins with -----BEGIN CERTIFICATE-----");
        }
        return chain;
    }

    private static X509Certificate certificate(byte[] der) {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException e) {
            throw new UnusablePairException("a certificate in it is damaged: write it again");
        }
    }

    X509Certificate[] chain() {
        return chain.toArray(new X509Certificate[0]);
    }

    X509Certificate leaf() {
        return chain.get(0);
    }

    PrivateKey key() {
        return key;
    }

    /** Returns the earliest expiry in the chain. */
    public Instant expires() {
        return chain.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Instant::compareTo)
                .orElseThrow();
    }

    /** Returns the chain as PEM, beginning with the node's certificate. */
    public String certificatePem() {
        StringBuilder pem = new StringBuilder();
        for (X509Certificate certificate : chain) {
            pem.append(PemText.of("CERTIFICATE", encoded(certificate)));
        }
        return pem.toString();
    }

    /** Returns the key as PKCS #8 in PEM. */
    public String keyPem() {
        return PemText.of("PRIVATE KEY", key.getEncoded());
    }

    /** Returns the SHA-256 fingerprint of the node's certificate, as 64 hexadecimal digits. */
    public String fingerprint() {
        return PinnedTrust.fingerprint(leaf());
    }

    private static byte[] encoded(X509Certificate certificate) {
        try {
            return certificate.getEncoded();
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a certificate that was read can be written", e);
        }
    }

    @Override
    public String toString() {
        return "TlsPair[" + fingerprint() + "]";
    }
}
