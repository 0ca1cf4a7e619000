package io.unibus.cli.trust;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.internal.host.SavedCertificates;
import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Trusts servers whose certificate was signed by a known authority and is valid for the requested host. The host is
 * checked here because jnats does not check it.
 */
public final class TrustedCa extends ServerTrust {
    private static final String HTTPS = "HTTPS"; // RFC 2818: the name or address that was asked for

    private final X509ExtendedTrustManager chains;

    private TrustedCa(X509ExtendedTrustManager chains) {
        this.chains = chains;
    }

    /**
     * Returns a TLS context that trusts one authority.
     *
     * @param file the certificates of the authority, as PEM
     * @throws FatalException when the file has none
     */
    public static SSLContext contextOf(Path file) {
        try {
            return new TrustedCa(pkix(readAuthorities(file))).context();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has PKIX", e);
        }
    }

    /** Returns a TLS context that trusts the authorities of the Java platform. */
    public static SSLContext platformContext() {
        try {
            return new TrustedCa(pkix(null)).context();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the certificates that Java trusts cannot be read", e);
        }
    }

    private static KeyStore readAuthorities(Path file) throws GeneralSecurityException {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            Collection<? extends Certificate> found = SavedCertificates.read(file);
            for (Certificate certificate : found) {
                store.setCertificateEntry("ca" + store.size(), certificate);
            }
            if (found.isEmpty()) {
                throw unusable(file, "there is no certificate in it", null);
            }
            return store;
        } catch (CertificateException e) {
            throw unusable(file, "it does not hold certificates as PEM", e);
        } catch (UnclearTextException e) {
            throw new FatalException(
                    ExitCode.CONFIGURATION, "the certificate " + file + " cannot be used: " + e.getMessage(), e);
        } catch (NoSuchFileException e) {
            throw unusable(file, "there is no such file", e);
        } catch (IOException e) {
            throw unusable(file, "it cannot be read", e);
        }
    }

    private static FatalException unusable(Path file, String why, @Nullable Exception e) {
        return new FatalException(
                ExitCode.CONFIGURATION,
                "the certificate " + file + " cannot be used: " + why + ". Name the certificate of the node's"
                        + " authority with --ca; for a node with --tls auto, `unibus ca` on its host prints it",
                e);
    }

    /** @param store the authorities; null for those of the Java platform */
    private static X509ExtendedTrustManager pkix(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        for (TrustManager manager : factory.getTrustManagers()) {
            if (manager instanceof X509ExtendedTrustManager chains) {
                return chains;
            }
        }
        throw new IllegalStateException("PKIX checks certificates");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        if (!(socket instanceof SSLSocket secure)) {
            throw new CertificateException("nothing is known of the host");
        }
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(HTTPS);
        secure.setSSLParameters(parameters);
        chains.checkServerTrusted(chain, type, secure);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(HTTPS);
        engine.setSSLParameters(parameters);
        chains.checkServerTrusted(chain, type, engine);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return chains.getAcceptedIssuers();
    }
}
