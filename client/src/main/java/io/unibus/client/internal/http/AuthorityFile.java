package io.unibus.client.internal.http;

import io.unibus.client.internal.host.SavedCertificates;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Reads the certificates of trusted authorities from a PEM file. */
public final class AuthorityFile {
    private AuthorityFile() {}

    /**
     * Returns a TLS context that trusts only the authorities in a file.
     *
     * @throws MalformedException when the file cannot be read or holds no certificate
     */
    public static SSLContext trust(Path file) {
        return trust(read(file));
    }

    /** Returns a TLS context that trusts only these authorities. */
    public static SSLContext trust(Collection<? extends Certificate> authorities) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate certificate : authorities) {
                store.setCertificateEntry("ca" + store.size(), certificate);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("every Java platform has TLS and PKIX", e);
        }
    }

    /**
     * Returns the certificates in a file.
     *
     * @throws MalformedException when the file cannot be read or holds none
     */
    public static List<X509Certificate> certificates(Path file) {
        return read(file).stream().map(X509Certificate.class::cast).toList();
    }

    private static Collection<? extends Certificate> read(Path file) {
        try {
            Collection<? extends Certificate> found = SavedCertificates.read(file);
            if (found.isEmpty()) {
                throw unusable(file, "is empty");
            }
            return found;
        } catch (CertificateException e) {
            throw unusable(file, "does not hold certificates as PEM");
        } catch (UnclearTextException e) {
            throw new MalformedException("certificate", file + ": " + e.getMessage());
        } catch (NoSuchFileException e) {
            throw unusable(file, "does not exist");
        } catch (IOException e) {
            throw unusable(file, "cannot be read (" + e + ")");
        }
    }

    private static MalformedException unusable(Path file, String why) {
        return new MalformedException(
                "certificate",
                file + " " + why + ": name the certificate of the nodes' authority; for a node with --tls auto,"
                        + " `unibus ca` on its host prints it");
    }
}
