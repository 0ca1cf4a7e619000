package io.unibus.node.bus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.embeddednats.NatsBinary;
import io.unibus.node.bus.keys.BusKeys;
import io.unibus.node.bus.keys.ClusterKey;
import io.unibus.node.tls.TestAuthority;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests logins of commands to a nats-server with and without TLS. */
class ControlAccountIT {
    private static final String PASSWORD = "of no worth";

    private static final Pattern READY =
            Pattern.compile("client connections on 127\\.0\\.0\\.1:(\\d+).*Server is ready", Pattern.DOTALL);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @SuppressWarnings("NullAway.Init")
    private Path clusterKey;

    private String login = "";
    private int port;
    private @Nullable Process server;

    @BeforeEach
    void makeTheKey() throws IOException {
        clusterKey = directory.resolve("cluster.key");
        login = BusKeys.user(ClusterKey.loadOrCreate(clusterKey, new SecureRandom()), NodeBus.CONTROL)
                .publicKey();
    }

    @AfterEach
    void stopTheServer() throws InterruptedException {
        Process running = server;
        if (running != null) {
            running.destroy();
            assertThat(running.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void trustsServerThatTheCertificateHasSigned() throws Exception {
        serve(certificate("server", "ip:127.0.0.1"));
        try (ControlAccount account = logIn(Optional.of(directory.resolve("server.pem")))) {
            assertThat(account.connection().getStatus()).isEqualTo(Connection.Status.CONNECTED);
        }
    }

    @Test
    void refusesServerWithAnotherAuthority() throws Exception {
        serve(certificate("server", "ip:127.0.0.1"));
        certificate("other", "ip:127.0.0.1");
        assertRefused("is not trusted", Optional.of(directory.resolve("other.pem")));
    }

    @Test
    void refusesServerWithAnotherHostName() throws Exception {
        serve(certificate("server", "dns:bus.example"));
        assertRefused("is not trusted", Optional.of(directory.resolve("server.pem")));
    }

    @Test
    void saysThatTheCertificateHasExpired() throws Exception {
        TestAuthority authority = new TestAuthority();
        Path certificate = directory.resolve("expired.pem");
        Path key = directory.resolve("expired.key");
        authority
                .issue(authority.issue().keys(), TestAuthority.validFor(Duration.ofHours(-1)), "127.0.0.1")
                .writeTo(certificate, key);
        serve("tls { cert_file: \"" + certificate + "\", key_file: \"" + key + "\" }\n");
        assertRefused(
                "its operator must renew",
                Optional.of(Files.writeString(directory.resolve("ca.pem"), authority.certificatePem())));
    }

    @Test
    void saysWhichSideHasNoTls() throws Exception {
        certificate("server", "ip:127.0.0.1");
        serve("");
        assertRefused("does not use TLS", Optional.of(directory.resolve("server.pem")));
        stopTheServer();
        serve(certificate("second", "ip:127.0.0.1"));
        assertRefused("requires TLS", Optional.empty());
    }

    @Test
    void saysWhatIsWrongWithTheCertificate() throws IOException {
        assertRefused("there is no such file", Optional.of(directory.resolve("none.pem")));
        Path text = Files.writeString(directory.resolve("text"), "-----BEGIN CERTIFICATE-----\nhello\n");
        assertRefused("it does not hold certificates", Optional.of(text));
        Path empty = Files.createFile(directory.resolve("empty"));
        assertRefused("there is no certificate in it", Optional.of(empty));
    }

    private ControlAccount logIn(Optional<Path> ca) {
        return ControlAccount.logIn("nats://127.0.0.1:" + port, clusterKey, ca);
    }

    private void assertRefused(String reason, Optional<Path> ca) {
        assertThatThrownBy(() -> logIn(ca).close())
                .hasMessageContaining(reason)
                .isInstanceOfSatisfying(
                        FatalException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.CONFIGURATION))
                .hasMessageNotContaining("Exception");
    }

    /** Starts a server on a port of its choice, and waits until it is ready. */
    private void serve(String tls) throws IOException, InterruptedException {
        Path configuration = Files.writeString(
                directory.resolve("server.conf"),
                "listen: \"127.0.0.1:-1\"\n" + tls + "authorization { users [ { nkey: " + login + " } ] }\n");
        Process started = new ProcessBuilder(
                        NatsBinary.bundled()
                                .installInto(directory.resolve("bin"))
                                .executable()
                                .toString(),
                        "-c",
                        configuration.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("server.log").toFile())
                .start();
        server = started;
        while (!readPortIfReady()) {
            assertThat(started.isAlive())
                    .as(directory.resolve("server.log").toString())
                    .isTrue();
            Thread.sleep(5);
        }
    }

    private boolean readPortIfReady() throws IOException {
        Matcher ready = READY.matcher(Files.readString(directory.resolve("server.log")));
        boolean found = ready.find();
        port = found ? Integer.parseInt(ready.group(1)) : 0;
        return found;
    }

    /** Creates the self-signed certificate NAME.pem, and returns the server configuration that uses it. */
    private String certificate(String name, String host) throws Exception {
        Path store = directory.resolve(name + ".p12");
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-keystore",
                        store.toString(),
                        "-storetype",
                        "PKCS12",
                        "-storepass",
                        PASSWORD,
                        "-alias",
                        name,
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=" + name,
                        "-ext",
                        "san=" + host,
                        "-ext",
                        "bc=ca:true")
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("keytool.log").toFile())
                .start();
        assertThat(keytool.waitFor()).isZero();
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(store)) {
            keys.load(in, PASSWORD.toCharArray());
        }
        Path certificate =
                pem(name + ".pem", "CERTIFICATE", keys.getCertificate(name).getEncoded());
        Path key = pem(
                name + ".key",
                "PRIVATE KEY",
                keys.getKey(name, PASSWORD.toCharArray()).getEncoded());
        return "tls { cert_file: \"" + certificate + "\", key_file: \"" + key + "\" }\n";
    }

    private Path pem(String name, String what, byte[] der) throws IOException {
        return Files.writeString(
                directory.resolve(name),
                "-----BEGIN " + what + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + what
                        + "-----\n");
    }
}
