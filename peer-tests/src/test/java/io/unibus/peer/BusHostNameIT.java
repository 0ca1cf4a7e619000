package io.unibus.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.unibus.cli.trust.TrustedCa;
import io.unibus.client.ClientListener;
import io.unibus.client.FilteredDataPort;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.UntrustedNodeException;
import io.unibus.node.Node;
import io.unibus.node.bus.ControlAccount;
import io.unibus.node.config.NodeConfigLoader;
import io.unibus.node.config.NodeOption;
import io.unibus.node.config.OptionValues;
import io.unibus.node.tls.TestAuthority;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the client's TLS against a node whose certificate names {@code localhost}, but not its address. */
final class BusHostNameIT {
    private final Identity identity = Identity.generate(new SecureRandom());

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @SuppressWarnings("NullAway.Init")
    private Node node;

    @AfterEach
    void stop() {
        node.stop();
    }

    @Test
    void busIsReachedByANameOfItsCertificate() throws Exception {
        String ready = start();
        URI http = URI.create(ready.replaceFirst(".* http=(\\S+) .*", "$1"));

        try (UnibusClient client = UnibusClient.builder(http)
                .identity(identity)
                .stateless()
                .trust(authority())
                .connect()) {
            assertThat(client.createRoom().publish("hello")).succeedsWithin(HangLimit.DURATION);
        }
    }

    @Test
    void webSocketReplacesAPortWhoseCertificateIsForOtherNames() throws Exception {
        URI http = URI.create(start("127.0.0.1:0").replaceFirst(".* http=(\\S+) .*", "$1"));
        CompletableFuture<String> server = new CompletableFuture<>();
        UnibusClientBuilder builder = UnibusClient.builder(http)
                .identity(identity)
                .stateless()
                .trust(authority())
                .listener(new ClientListener() {
                    @Override
                    public void onConnected(String address) {
                        server.complete(address);
                    }
                });

        try (UnibusClient client = builder.connect()) {
            assertThat(server).isCompletedWithValue("wss://" + http.getAuthority() + "/bus");
            assertThat(client.createRoom().publish("hello")).succeedsWithin(HangLimit.DURATION);
        }
        assertThatExceptionOfType(UntrustedNodeException.class)
                .isThrownBy(builder.onlyNatsPort()::connect)
                .withMessageContaining("matching IP address 127.0.0.1");
    }

    @Test
    void commandLogsInByANameOfTheCertificate() throws IOException {
        String url = start().replaceFirst(".* nats=(\\S+) .*", "$1");
        Optional<SSLContext> trust = Optional.of(TrustedCa.contextOf(authority()));

        assertThatNoException()
                .isThrownBy(() -> ControlAccount.logInTrusting(url, directory.resolve("data/cluster.key"), trust)
                        .close());
    }

    @Test
    void busIsRefusedAtAnAddressThatItsCertificateDoesNotName() throws Exception {
        String url = start().replaceFirst(".* nats=tls://\\S+:(\\d+) .*", "tls://127.0.0.1:$1");
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(authority())) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        CompletableFuture<Exception> failure = new CompletableFuture<>();
        Options options = Options.builder()
                .server(url)
                .sslContext(context)
                .dataPortType(FilteredDataPort.class.getName())
                .connectionTimeout(HangLimit.DURATION)
                .noReconnect()
                .errorListener(new ErrorListener() {
                    @Override
                    public void exceptionOccurred(Connection connection, Exception e) {
                        failure.complete(e);
                    }
                })
                .build();

        assertThatIOException().isThrownBy(() -> Nats.connect(options).close());

        assertThat(failure.get(HangLimit.SECONDS, TimeUnit.SECONDS))
                .rootCause()
                .hasMessageContaining("matching IP address 127.0.0.1");
    }

    private Path authority() {
        return directory.resolve("authority.pem");
    }

    private String start() throws IOException {
        return start("localhost:0");
    }

    private String start(String nats) throws IOException {
        TestAuthority issuer = new TestAuthority();
        Files.writeString(authority(), issuer.certificatePem());
        issuer.issue("localhost").writeTo(directory.resolve("cert.pem"), directory.resolve("key.pem"));
        node = new Node(NodeConfigLoader.load(OptionValues.resolve(
                Map.of(
                        NodeOption.DATA_DIR,
                        directory.resolve("data").toString(),
                        NodeOption.BUS_AUTH,
                        "off",
                        NodeOption.HTTP,
                        "localhost:0",
                        NodeOption.NATS,
                        nats,
                        NodeOption.TLS,
                        "files",
                        NodeOption.TLS_CERT,
                        directory.resolve("cert.pem").toString(),
                        NodeOption.TLS_KEY,
                        directory.resolve("key.pem").toString()),
                Map.of())));
        return node.start();
    }
}
