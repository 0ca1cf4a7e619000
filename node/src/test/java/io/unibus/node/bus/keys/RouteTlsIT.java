package io.unibus.node.bus.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.PeerAddress;
import io.unibus.bootstrap.PeerProbes;
import io.unibus.bootstrap.ProbeResult;
import io.unibus.embeddednats.ClusterConfig;
import io.unibus.embeddednats.HostPort;
import io.unibus.embeddednats.InstalledBinary;
import io.unibus.embeddednats.LogLine;
import io.unibus.embeddednats.MutualTls;
import io.unibus.embeddednats.NatsAccount;
import io.unibus.embeddednats.NatsBinary;
import io.unibus.embeddednats.NatsServer;
import io.unibus.embeddednats.NatsUser;
import io.unibus.embeddednats.ProbeLogin;
import io.unibus.embeddednats.Secret;
import io.unibus.embeddednats.ServerConfig;
import io.unibus.embeddednats.ServerTrouble;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import io.unibus.testsupport.ReservedPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests real servers whose routes use certificates of authorities that are derived from cluster keys. */
final class RouteTlsIT {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int MAX_PROBES = 10;
    private static final Secret PASSWORD = Secret.of("secret");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private final List<NatsServer> servers = new ArrayList<>();
    private final Queue<String> said = new ConcurrentLinkedQueue<>();
    /** The servers that have reported a certificate of another authority. */
    private final Queue<String> troubled = new ConcurrentLinkedQueue<>();

    @SuppressWarnings("NullAway.Init")
    private InstalledBinary binary;

    @BeforeEach
    void install() {
        binary = NatsBinary.bundled().installInto(directory.resolve("bin"));
    }

    @AfterEach
    void stop() {
        servers.forEach(NatsServer::stop);
    }

    @Test
    void serversOfOneKeyConnectOverTls() throws Exception {
        ClusterAuthority authority = authority("A");
        HostPort first = freeAddress();
        HostPort second = freeAddress();
        start("first", first, second, Optional.of(leaf(authority)));
        start("second", second, first, Optional.of(leaf(authority)));
        await("a route over TLS", () -> said.stream().anyMatch(line -> line.contains("Route connection created")));
        assertThat(troubled).isEmpty();
    }

    @Test
    void serverOfAnotherKeyIsRefusedAndBothSaySo() throws Exception {
        HostPort first = freeAddress();
        HostPort second = freeAddress();
        start("first", first, second, Optional.of(leaf(authority("A"))));
        start("second", second, first, Optional.of(leaf(authority("E"))));
        awaitOtherAuthority("first");
        awaitOtherAuthority("second");
    }

    @Test
    void serversThatAreNotNamedInTheirCertificatesDoNotConnect() throws Exception {
        ClusterAuthority authority = authority("A");
        HostPort first = freeAddress();
        HostPort second = freeAddress();
        start("first", first, second, Optional.of(authority.issue("first", List.of("a.example"), RANDOM)));
        start("second", second, first, Optional.of(authority.issue("second", List.of("b.example"), RANDOM)));
        awaitOtherAuthority("first");
        awaitOtherAuthority("second");
    }

    @Test
    void serverWithoutTlsIsRefusedAndTheOtherSaysSo() throws Exception {
        HostPort first = freeAddress();
        HostPort second = freeAddress();
        start("first", first, second, Optional.of(leaf(authority("A"))));
        start("second", second, first, Optional.empty());
        awaitOtherAuthority("first");
    }

    @Test
    void certificateForAnotherHostIsRefused() throws Exception {
        ClusterAuthority authority = authority("A");
        HostPort first = freeAddress();
        start("first", first, first, Optional.of(authority.issue("first", List.of("elsewhere.example"), RANDOM)));
        assertThat(probe(first, Optional.of(leaf(authority)))).isEqualTo(ProbeResult.Status.STRANGER);
    }

    @Test
    void probeDistinguishesServersOfTheSameClusterKey() throws Exception {
        ClusterAuthority authority = authority("A");
        HostPort secured = freeAddress();
        HostPort plain = freeAddress();
        start("secured", secured, secured, Optional.of(leaf(authority)));
        start("plain", plain, plain, Optional.empty());
        Optional<ClusterAuthority.Leaf> own = Optional.of(leaf(authority));
        assertThat(probe(secured, own)).isEqualTo(ProbeResult.Status.REACHABLE);
        assertThat(probe(secured, Optional.of(leaf(authority("E"))))).isEqualTo(ProbeResult.Status.STRANGER);
        assertThat(probe(plain, own)).isEqualTo(ProbeResult.Status.STRANGER);
        assertThat(probe(plain, Optional.empty())).isEqualTo(ProbeResult.Status.REACHABLE);
        assertThat(probe(freeAddress(), own)).isEqualTo(ProbeResult.Status.REFUSED);
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(probe(new HostPort("127.0.0.1", silent.getLocalPort()), own))
                    .isEqualTo(ProbeResult.Status.PAUSED);
        }
    }

    @Test
    void probeIsFastAfterTheFirstHandshake() throws Exception {
        ClusterAuthority authority = authority("A");
        HostPort address = freeAddress();
        start("first", address, address, Optional.of(leaf(authority)));
        ClusterAuthority.Leaf own = leaf(authority);
        try (PeerProbes probes = new PeerProbes(() -> Optional.of(own.context()))) {
            List<PeerAddress> peer = List.of(new PeerAddress(address.host(), address.port()));
            await(
                    "the end of the first handshake",
                    () -> probeOnce(probes, peer).status() != ProbeResult.Status.UNKNOWN);
            assertThat(probeOnce(probes, peer).serverName()).isEqualTo("first");
        }
    }

    @Test
    void certificateFilesArePrivate() throws Exception {
        HostPort first = freeAddress();
        start("first", first, first, Optional.of(leaf(authority("A"))));
        for (String file : List.of("nats-server.routes.key", "nats-server.routes.crt", "nats-server.conf")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(
                            directory.resolve("first").resolve(file))))
                    .as(file)
                    .isEqualTo("rw-------");
        }
    }

    private static ProbeResult probeOnce(PeerProbes probes, List<PeerAddress> peer) {
        try {
            return probes.probe(peer).get(0);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Probes until there is a result: the first handshake of a JVM can take longer than the limit of a probe. */
    private static ProbeResult.Status probe(HostPort address, Optional<ClusterAuthority.Leaf> own)
            throws InterruptedException {
        try (PeerProbes probes = new PeerProbes(() -> own.map(ClusterAuthority.Leaf::context))) {
            ProbeResult.Status status = ProbeResult.Status.UNKNOWN;
            for (int attempt = 0; attempt < MAX_PROBES && status == ProbeResult.Status.UNKNOWN; attempt++) {
                status = probes.probe(List.of(new PeerAddress(address.host(), address.port())))
                        .get(0)
                        .status();
            }
            return status;
        }
    }

    private void awaitOtherAuthority(String server) throws InterruptedException {
        await("word of another authority from " + server, () -> troubled.contains(server));
        assertThat(said).noneMatch(line -> line.startsWith(server + ": ") && line.contains("Route connection created"));
    }

    private void await(String what, BooleanSupplier condition) {
        assertThat(Polling.everyMillis(20).holdsWithin(HangLimit.DURATION, condition::getAsBoolean))
                .as(what + "; said: " + String.join("\n", said))
                .isTrue();
    }

    private void start(String name, HostPort listen, HostPort route, Optional<ClusterAuthority.Leaf> certificate) {
        ServerConfig config = ServerConfig.builder(name)
                .account(new NatsAccount("APP", false, List.of(new NatsUser.Password("app", PASSWORD))))
                .cluster(new ClusterConfig(
                        "c",
                        listen,
                        List.of(route),
                        Optional.empty(),
                        certificate.map(
                                leaf -> new MutualTls(leaf.certificatePem(), leaf.keyPem(), leaf.authorityPem()))))
                .build();
        NatsServer server = NatsServer.builder(binary, config, directory.resolve(name))
                .probeLogin(ProbeLogin.password("app", PASSWORD))
                .logListener(line -> said(name, line))
                .build();
        servers.add(server);
        server.start(HangLimit.DURATION);
    }

    private void said(String server, LogLine line) {
        said.add(server + ": " + line.message());
        ServerTrouble.of(line)
                .filter(trouble -> trouble.kind() == ServerTrouble.Kind.OTHER_AUTHORITY)
                .ifPresent(trouble -> troubled.add(server));
    }

    private static ClusterAuthority.Leaf leaf(ClusterAuthority authority) {
        return authority.issue("node", List.of("127.0.0.1"), RANDOM);
    }

    private ClusterAuthority authority(String character) throws IOException {
        Path file = directory.resolve("key-" + character);
        if (!Files.exists(file)) {
            Files.writeString(file, "unibus-cluster-key-1:" + character.repeat(42) + "A");
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        return ClusterAuthority.of(ClusterKey.loadExisting(file));
    }

    private static HostPort freeAddress() throws IOException {
        return new HostPort("127.0.0.1", ReservedPorts.next());
    }
}
