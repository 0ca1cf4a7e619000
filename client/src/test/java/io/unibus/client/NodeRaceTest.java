package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import io.unibus.client.internal.token.InviterAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests with which node a client of several begins. */
final class NodeRaceTest {
    /** Longer than the test may take, so that a wait for the frozen node fails it. */
    private static final Duration FOR_EVER = Duration.ofHours(1);

    private ServerSocket frozen;
    private FakeNode first;
    private FakeNode second;

    @BeforeEach
    void start() throws IOException {
        frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        first = FakeNode.start();
        second = FakeNode.start();
    }

    @AfterEach
    void stop() throws IOException {
        frozen.close();
        first.close();
        second.close();
    }

    @Test
    void readyNodeComesBeforeAFrozenOneAndOneThatIsNotReady() {
        first.answerWith("GET /readyz", 503, "application/json", "{}");
        second.answerWith("GET /readyz", 200, "application/json", "{}");

        assertAnsweredBy(second, List.of(frozenUrl(), first.url(), second.url()));
    }

    @Test
    void nodeBehindAProxyThatHidesTheProbeCountsAsReady() {
        first.answerWith("GET /readyz", 503, "application/json", "{}");
        second.answerWith("GET /readyz", 404, "text/html", "");

        assertAnsweredBy(second, List.of(first.url(), second.url()));
    }

    @Test
    void nodeThatIsNotReadyIsAskedIfThereIsNoBetter() {
        first.answerWith("GET /readyz", 503, "application/json", "{}");

        assertAnsweredBy(first, List.of(frozenUrl(), first.url()));
    }

    @Test
    void furtherNodesComeBesideThoseOfAProfile(@TempDir Path directory) {
        first.answerWith("GET /readyz", 503, "application/json", "{}");
        second.answerWith("GET /readyz", 200, "application/json", "{}");
        for (FakeNode node : List.of(first, second)) { // ends the attempt before it gets to the bus
            node.answerWith("GET /nodes", 200, "application/json", "malformed");
        }
        Profile profile = Profile.create(
                directory.resolve("profile"),
                Identity.generate(SeededRandom.fresh()),
                List.of(first.url(), second.url()),
                List.of());
        UnibusClientBuilder builder =
                UnibusClient.builder(profile).alsoAsk(frozenUrl()).stateless();

        assertThatRuntimeException().isThrownBy(builder::connect);

        assertThat(second.requests())
                .contains("GET /nodes as " + profile.identity().endpoint().nkey());
    }

    @Test
    void searchForAReadyNodeChangesTheOrderOnlyIfItFindsOne() {
        ControlPlaneClient client = clientOf(List.of(first.url(), second.url()));
        first.answerWith("GET /readyz", 503, "application/json", "{}");
        second.answerWith("GET /readyz", 503, "application/json", "{}");
        assertThat(client.routes().preferReady()).isFalse();
        assertThat(client.preferred()).isEqualTo(first.url());

        second.answerWith("GET /readyz", 200, "application/json", "{}");
        assertThat(client.routes().preferReady()).isTrue();
        assertThat(client.preferred()).isEqualTo(second.url());
    }

    private static ControlPlaneClient clientOf(List<URI> urls) {
        return ControlPlaneClient.of(
                new InviterAddress(urls, Optional.empty(), List.of()),
                Identity.generate(SeededRandom.fresh()),
                FOR_EVER,
                FOR_EVER);
    }

    private URI frozenUrl() {
        return URI.create("http://127.0.0.1:" + frozen.getLocalPort());
    }

    private static void assertAnsweredBy(FakeNode node, List<URI> urls) {
        node.answerWith("GET /nodes", 200, "application/json", "{\"nodes\":[]}");
        node.answerWith("GET /users", 200, "application/json", "[]");
        ControlPlaneClient client = clientOf(urls);

        assertThat(client.users()).isEmpty();
        assertThat(client.preferred()).isEqualTo(node.url());
    }
}
