package io.unibus.client.internal.token;

import io.unibus.client.ClientException;
import io.unibus.client.UnreachableException;
import io.unibus.client.UntrustedNodeException;
import io.unibus.client.internal.http.NodeHttp;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Finds out which certificates servers send. */
final class ServerCertificates {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private ServerCertificates() {}

    /** Returns the result for the first URL that has one. If none has, distrust is reported rather than silence. */
    static <T> T first(List<URI> urls, Function<URI, T> attempt) {
        Optional<ClientException> failure = Optional.empty();
        for (URI url : urls) {
            try {
                return attempt.apply(url);
            } catch (UntrustedNodeException e) {
                failure = Optional.of(e);
            } catch (UnreachableException e) {
                failure = failure.or(() -> Optional.of(e));
            }
        }
        throw failure.orElseThrow();
    }

    /** Returns the chain of a server, unverified. The handshake is broken off, so nothing is sent to it. */
    static List<X509Certificate> sentBy(URI url) {
        ChainRecorder recorder = new ChainRecorder();
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {recorder}, null);
            return verifiedOf(url, context);
        } catch (UntrustedNodeException | UnreachableException e) {
            if (recorder.sent.isEmpty()) {
                throw e;
            }
            return recorder.sent;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has TLS", e);
        }
    }

    /** Returns the chain of a server that a context trusts. */
    static List<X509Certificate> verifiedOf(URI url, SSLContext trust) {
        return verifiedOf(url, Optional.of(trust));
    }

    /** Returns the chain of a server that a context trusts, or else the platform. */
    static List<X509Certificate> verifiedOf(URI url, Optional<SSLContext> trust) {
        try {
            SSLSession session = new NodeHttp(url, Optional.empty(), trust, CONNECT_TIMEOUT, REQUEST_TIMEOUT)
                    .fetch("/livez", "*/*")
                    .sslSession()
                    .orElseThrow();
            return Arrays.stream(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException e) {
            throw new UnreachableException(url + " shows no certificate: check the URL", e);
        }
    }

    /** Returns whether the authorities of the Java platform vouch for a chain. */
    static boolean isTrustedByPlatform(List<X509Certificate> chain) {
        try {
            TrustManagerFactory platform = TrustManagerFactory.getInstance("PKIX");
            platform.init((KeyStore) null);
            ((X509TrustManager) platform.getTrustManagers()[0])
                    .checkServerTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
            return true;
        } catch (GeneralSecurityException | RuntimeException e) { // the latter on a platform without authorities
            return false;
        }
    }

    /** Notes a server's chain, and trusts none. */
    private static final class ChainRecorder implements X509TrustManager {
        private volatile List<X509Certificate> sent = List.of();

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            sent = List.of(chain);
            throw new CertificateException("only its certificates were wanted");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("this is no server");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
