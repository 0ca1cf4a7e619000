package io.unibus.cluster;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A private certificate authority with one certificate for all nodes. It renews the files in place as ACME clients do:
 * it writes each file beside the old one and renames it, the certificate first. The keytool of the JDK makes the keys.
 * Used by one thread.
 */
public final class CertificateIssuer {
    private static final char[] PASSWORD = "changeit".toCharArray();
    private static final String AUTHORITY = "authority";
    private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

    private final Path directory;
    private final KeyStore trusted;
    private int issued;

    private CertificateIssuer(Path directory, KeyStore trusted) {
        this.directory = directory;
        this.trusted = trusted;
    }

    /** Creates an authority that keeps its files in a new directory. */
    public static CertificateIssuer in(Path directory) throws IOException {
        Files.createDirectory(directory);
        makeKeys(directory, AUTHORITY, "-ext", "bc:c");
        try {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            Certificate authority = store(directory).getCertificate(AUTHORITY);
            trusted.setCertificateEntry(AUTHORITY, authority);
            CertificateIssuer issuer = new CertificateIssuer(directory, trusted);
            replace(issuer.authority(), pem("CERTIFICATE", authority.getEncoded()));
            return issuer;
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the file for {@code --ca}. */
    public Path authority() {
        return directory.resolve("authority.pem");
    }

    /** Returns the file for {@code --tls-cert}. */
    public Path certificate() {
        return directory.resolve("fullchain.pem");
    }

    /** Returns the file for {@code --tls-key}. */
    public Path key() {
        return directory.resolve("privkey.pem");
    }

    /**
     * Replaces both files by a new pair, and returns the serial number of the new certificate.
     *
     * @param hosts the IPv4 addresses and names that the certificate is for
     * @param between runs after the certificate was replaced, and before the key is
     */
    public BigInteger renew(List<String> hosts, Runnable between) throws IOException {
        issued++;
        String name = "node-" + issued;
        String names = hosts.stream()
                .map(host -> (host.matches("[0-9.]+") ? "ip:" : "dns:") + host)
                .collect(Collectors.joining(","));
        makeKeys(directory, name, "-signer", AUTHORITY, "-ext", "san=" + names);
        try {
            KeyStore store = store(directory);
            Certificate[] chain = store.getCertificateChain(name);
            StringBuilder certificates = new StringBuilder();
            for (Certificate certificate : chain) {
                certificates.append(pem("CERTIFICATE", certificate.getEncoded()));
            }
            replace(certificate(), certificates.toString());
            between.run();
            replace(key(), pem("PRIVATE KEY", store.getKey(name, PASSWORD).getEncoded()));
            return ((X509Certificate) chain[0]).getSerialNumber();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Returns a new context for clients who trust this authority. It has no TLS sessions that a client could resume.
     */
    public SSLContext trust() {
        try {
            TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            managers.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, managers.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static void makeKeys(Path directory, String name, String... more) {
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        List<String> command = new ArrayList<>(List.of(keytool, "-genkeypair", "-alias", name, "-dname", "CN=" + name));
        command.addAll(List.of("-keystore", storeFile(directory).toString(), "-storepass", new String(PASSWORD)));
        command.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1"));
        command.addAll(List.of(more));
        Command.run(command);
    }

    private static KeyStore store(Path directory) throws GeneralSecurityException, IOException {
        return KeyStore.getInstance(storeFile(directory).toFile(), PASSWORD);
    }

    private static Path storeFile(Path directory) {
        return directory.resolve("keys.p12");
    }

    private static String pem(String kind, byte[] der) {
        return "-----BEGIN " + kind + "-----\n" + LINES.encodeToString(der) + "\n-----END " + kind + "-----\n";
    }

    private static void replace(Path file, String content) throws IOException {
        Path beside = file.resolveSibling(file.getFileName() + ".new");
        Files.createFile(beside, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(beside, content);
        Files.move(beside, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
