package io.unibus.node.tls;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.SecretFile;
import io.unibus.node.config.TlsConfig;
import io.unibus.node.host.DataDirectory;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the operator's certificate and key from two files, which another program may replace at any time, one after
 * the other. Returns them only if clients can use them.
 */
final class CertificateFiles {
    private static final int MAX_BYTES = 1 << 20;

    private final Path certificate;
    private final Path key;
    private final Set<String> hosts;
    private final InstantSource clock;

    /** @param hosts the names and addresses of this node; the certificate must be valid for one of them */
    CertificateFiles(TlsConfig.Files files, Set<String> hosts, InstantSource clock) {
        this.certificate = files.certificate();
        this.key = files.key();
        this.hosts = hosts;
        this.clock = clock;
    }

    /** The contents of both files at one moment. {@code toString} does not show them. */
    static final class Contents {
        private final byte[] certificate;
        private final byte[] key;

        private Contents(byte[] certificate, byte[] key) {
            this.certificate = certificate;
            this.key = key;
        }

        boolean isSame(Contents other) {
            return Arrays.equals(certificate, other.certificate) && Arrays.equals(key, other.key);
        }

        @Override
        public String toString() {
            return "<redacted>";
        }
    }

    /**
     * Reads both files.
     *
     * @throws FatalException when one of them cannot be read, or others than its owner can read the key
     */
    Contents read() {
        return new Contents(readFile("--tls-cert", certificate, false), readFile("--tls-key", key, true));
    }

    private static byte[] readFile(String option, Path file, boolean isSecret) {
        try {
            return isSecret
                    ? SecretFile.read(file, MAX_BYTES, () -> DataDirectory.requirePrivate(file))
                    : SecretFile.read(file, MAX_BYTES);
        } catch (NoSuchFileException e) {
            throw unusable(file, "there is no such file: name the right one with " + option, e);
        } catch (AccessDeniedException e) {
            throw unusable(
                    file, "this user may not read it: make the node's user its owner, or give that user a copy", e);
        } catch (IOException e) {
            throw unusable(file, "it cannot be read (" + e.getMessage() + "): name another one with " + option, e);
        }
    }

    /**
     * Returns the certificate and key, if clients can trust them today.
     *
     * @throws FatalException with the file, the reason and what to do
     */
    TlsPair check(Contents contents) {
        Path checked = certificate;
        try {
            List<X509Certificate> chain = TlsPair.chain(contents.certificate);
            requireUsable(chain.get(0));
            checked = key;
            return TlsPair.of(chain, contents.key);
        } catch (UnusablePairException e) {
            throw new FatalException(
                    e.isTemporary() ? ExitCode.TRY_AGAIN : ExitCode.CONFIGURATION,
                    checked + " cannot be used for TLS: " + e.getMessage());
        }
    }

    private void requireUsable(X509Certificate leaf) {
        Instant now = clock.instant();
        Instant notBefore = leaf.getNotBefore().toInstant();
        Instant notAfter = leaf.getNotAfter().toInstant();
        if (now.isAfter(notAfter)) {
            throw new UnusablePairException("it expired on " + notAfter + ": renew it", true);
        }
        if (now.isBefore(notBefore)) {
            throw new UnusablePairException(
                    "it is not valid before " + notBefore + ": set the clock of this host, or wait", true);
        }
        if (isSelfSigned(leaf)) {
            throw new UnusablePairException("it is self-signed, so clients cannot verify it: give --tls auto, or a"
                    + " certificate that an authority has signed");
        }
        List<String> names = CertificateHosts.of(leaf);
        if (!CertificateHosts.includesAny(names, hosts)) {
            throw new UnusablePairException("it is for " + (names.isEmpty() ? "no host" : String.join(", ", names))
                    + ", which is not a name of this node: give a certificate for this node, or add the name that"
                    + " clients use to --http-names");
        }
    }

    private static boolean isSelfSigned(X509Certificate certificate) {
        if (!certificate.getIssuerX500Principal().equals(certificate.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(certificate.getPublicKey());
            return true;
        } catch (GeneralSecurityException signedByAnother) {
            return false;
        }
    }

    private static FatalException unusable(Path file, String reasonAndAdvice, @Nullable Exception cause) {
        return new FatalException(ExitCode.CONFIGURATION, file + " cannot be used for TLS: " + reasonAndAdvice, cause);
    }
}
