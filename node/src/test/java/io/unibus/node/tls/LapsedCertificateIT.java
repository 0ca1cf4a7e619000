package io.unibus.node.tls;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.unibus.client.Identity;
import io.unibus.client.Profile;
import io.unibus.client.internal.http.AuthorityFile;
import io.unibus.client.internal.token.AuthorityPin;
import io.unibus.client.internal.token.BusAddress;
import io.unibus.client.internal.token.InvitationToken;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.digest.Sha256Digest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what commands say of a server whose certificate is of the right authority, but not valid today. */
final class LapsedCertificateIT {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void commandsNameTheDateAndTheClock(boolean hasExpired, @TempDir Path directory) throws Exception {
        TestAuthority authority = new TestAuthority();
        Instant begins = Instant.now().plus(Duration.ofDays(hasExpired ? -20 : 10));
        Instant ends = begins.plus(Duration.ofDays(10));
        TestAuthority.Issued issued = authority.issue(
                TestAuthority.keyPair("EC", 256), new TestAuthority.Validity(begins, ends), "127.0.0.1");
        List<X509Certificate> trusted =
                AuthorityFile.certificates(Files.writeString(directory.resolve("ca.pem"), authority.certificatePem()));
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(contextOf(issued, directory)));
        server.start();
        try {
            List<URI> urls = List.of(
                    URI.create("https://127.0.0.1:" + server.getAddress().getPort()));
            Profile.create(directory.resolve("old"), Identity.generate(new SecureRandom()), urls, trusted);
            String digest =
                    HexFormat.of().formatHex(Sha256Digest.of(trusted.get(0).getEncoded()));
            String string = stringOf(urls, digest);
            String profile = " --profile " + directory + "/";

            for (String command : List.of(
                    "room list" + profile + "old",
                    "join " + string + profile + "old",
                    "join " + stringOf(urls, "0".repeat(64)) + profile + "old",
                    "join " + string + profile + "new")) {
                CommandRun refused = CommandRun.of(command);
                assertThat(refused.exitCode()).isNotZero();
                assertThat(refused.err())
                        .contains(
                                hasExpired
                                        ? "expired on " + Date.from(ends) + "): its operator must renew"
                                        : "not valid before " + Date.from(begins),
                                "set the clock of this host")
                        .doesNotContain("--ca", "--profile");
            }
        } finally {
            server.stop(0);
        }
    }

    private static SSLContext contextOf(TestAuthority.Issued issued, Path directory) throws Exception {
        List<X509Certificate> chain =
                AuthorityFile.certificates(Files.writeString(directory.resolve("chain.pem"), issued.certificatePem()));
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("server", issued.keys().getPrivate(), new char[0], chain.toArray(X509Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    private static String stringOf(List<URI> urls, String digest) {
        BusAddress address = new BusAddress(urls, Optional.of(new AuthorityPin(digest, Optional.empty())));
        return InvitationToken.generate(address, Optional.empty(), Instant.now().plusSeconds(600))
                .text();
    }
}
