package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.internal.http.AnswerHead;
import io.unibus.client.internal.http.ClusterHttp;
import io.unibus.client.internal.http.NodeAnswer;
import io.unibus.client.internal.http.NodeHttp;
import io.unibus.protocol.RoomId;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.security.cert.CertificateExpiredException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClusterHttpTest {
    private static final RoomId ROOM = new RoomId("build-room");
    private static final String OK = "[]";

    private final Identity me = Identity.generate(SeededRandom.fresh());
    private FakeNode first;
    private FakeNode second;
    private ControlPlaneClient client;

    @BeforeEach
    void start() throws IOException {
        first = FakeNode.start();
        second = FakeNode.start();
        client = ControlPlaneClient.of(first.url(), me, Optional.empty(), HangLimit.DURATION, HangLimit.DURATION);
        client.learn(List.of(first.url(), second.url()));
        for (FakeNode node : List.of(first, second)) {
            node.answerWith("GET /rooms/", 200, "application/json", OK);
            node.answerWith("GET /rooms/", 200, "application/json", OK);
        }
    }

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    @Test
    void aNodeIsAskedAsLongAsItAnswers() {
        client.members(ROOM);
        client.members(ROOM);

        assertThat(first.requests()).hasSize(2);
        assertThat(second.requests()).isEmpty();
    }

    /** A node behind a proxy that ends TLS can name itself with {@code http:}. */
    @Test
    void requestsNeverFallBackToClearText() {
        List<URI> connected = new ArrayList<>();
        ClusterHttp http = new ClusterHttp(URI.create("https://127.0.0.1:1"), url -> {
            connected.add(url);
            return new NodeHttp(url, Optional.empty(), Optional.empty(), Duration.ofSeconds(1), Duration.ofSeconds(1));
        });

        http.learn(List.of(first.url(), URI.create("HTTPS://127.0.0.1:2")));

        assertThat(connected).containsExactly(URI.create("https://127.0.0.1:1"), URI.create("HTTPS://127.0.0.1:2"));
    }

    @Test
    void anotherIsAskedWhenANodeIsGone() {
        first.close();

        assertThat(client.members(ROOM)).isEmpty();
        assertThat(client.members(ROOM)).isEmpty();

        assertThat(second.requests()).hasSize(2);
        assertThat(client.preferred()).isEqualTo(second.url());
    }

    @ParameterizedTest
    @ValueSource(ints = {502, 504})
    void proxyThatHasLostItsNodeIsLeftButNoWriteIsRepeated(int status) {
        first.answerWith("GET /status", status, "text/html", "down");
        second.answerWith("GET /status", 200, "application/json", OK);
        second.answerWith("POST /rooms", status, "text/html", "down");

        assertThat(client.request("GET", "/status", new byte[0])).asString().isEqualTo(OK);
        assertThatExceptionOfType(OutcomeUnknownException.class)
                .isThrownBy(() -> client.request("POST", "/rooms", new byte[0]));
        assertThat(first.requests()).hasSize(1);
        assertThat(client.preferred()).isEqualTo(first.url());
    }

    @Test
    void anotherIsAskedWhenANodeCannotDecide() throws IOException {
        FakeNode undecided = FakeNode.start();
        try (undecided) {
            undecided.answerWith(
                    "GET /rooms/", 503, "application/problem+json", "{\"code\":\"quorum-unconfirmed\",\"status\":503}");
            ControlPlaneClient other = ControlPlaneClient.of(
                    undecided.url(), me, Optional.empty(), HangLimit.DURATION, HangLimit.DURATION);
            other.learn(List.of(second.url()));

            assertThat(other.members(ROOM)).isEmpty();
        }
    }

    @Test
    void anotherIsAskedWhenTheClockOfANodeIsWrong() {
        first.answerWith(
                "GET /status", 401, "application/problem+json", "{\"code\":\"signature-outdated\",\"status\":401}");
        second.answerWith("GET /status", 200, "application/json", OK);

        assertThat(client.request("GET", "/status", new byte[0])).asString().isEqualTo(OK);
        assertThat(client.preferred()).isEqualTo(second.url());
    }

    @Test
    void aWrongClockIsReportedUnlessAnotherNodeMayAnswerLater() {
        for (String path : List.of("GET /status", "GET /nodes")) {
            second.answerWith(
                    path, 401, "application/problem+json", "{\"code\":\"signature-outdated\",\"status\":401}");
        }
        first.answerWith("GET /status", 503, "application/problem+json", "{\"code\":\"busy\",\"status\":503}");

        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> client.request("GET", "/status", new byte[0]))
                .matches(problem -> problem.hasCode("busy"));
        first.close();
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(client::nodes)
                .matches(problem -> problem.hasCode("signature-outdated"));
    }

    @Test
    void theReasonOfANodeThatCannotDecideIsNotHiddenByOneThatIsGone() {
        first.answerWith(
                "GET /status", 503, "application/problem+json", "{\"code\":\"quorum-unconfirmed\",\"status\":503}");
        second.close();

        assertThatExceptionOfType(UnreachableException.class)
                .isThrownBy(() -> client.request("GET", "/status", new byte[0]))
                .withMessageStartingWith(first.url() + " answers: ")
                .withMessageContainingAll("quorum-unconfirmed", "cannot connect to " + second.url());
    }

    @Test
    void aRefusalIsFinal() throws IOException {
        FakeNode refusing = FakeNode.start();
        try (refusing) {
            refusing.answerWith(
                    "GET /rooms/", 404, "application/problem+json", "{\"code\":\"room-not-found\",\"status\":404}");
            ControlPlaneClient other =
                    ControlPlaneClient.of(refusing.url(), me, Optional.empty(), HangLimit.DURATION, HangLimit.DURATION);
            other.learn(List.of(second.url()));

            assertThatExceptionOfType(ProblemException.class)
                    .isThrownBy(() -> other.members(ROOM))
                    .matches(e -> e.hasCode("room-not-found"));
            assertThat(second.requests()).isEmpty();
        }
    }

    @Test
    void aWriteWithoutAnAnswerIsNotRepeatedElsewhere() {
        ControlPlaneClient hasty = ControlPlaneClient.of(first.url(), me, HangLimit.DURATION, Duration.ofSeconds(2));
        hasty.learn(List.of(second.url()));
        first.hang("POST /users/");

        assertThatExceptionOfType(OutcomeUnknownException.class).isThrownBy(() -> hasty.revokeUser(me.endpoint()));

        assertThat(second.requests()).isEmpty();
    }

    @Test
    void withoutAnyNodeTheLastFailureIsReported() {
        first.close();
        second.close();

        assertThatExceptionOfType(UnreachableException.class).isThrownBy(() -> client.members(ROOM));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void strangerAtTheAddressOfANodeIsPassedOver(boolean speaksTls) {
        ClusterHttp http = strangerBefore(
                speaksTls,
                request -> new NodeAnswer(new AnswerHead(200, true, Map.of()), new byte[] {1}, Optional.empty()));

        assertThat(http.post("/rooms")).containsExactly(1);
        assertThat(http.preferred()).hasPort(2);
    }

    @Test
    void strangerBesideALostNodeEndsAClientThatNoNodeHasAnswered() {
        ClusterHttp http = strangerBefore(true, lostNode());
        http.persistOnceServed();

        assertThatExceptionOfType(UntrustedNodeException.class).isThrownBy(() -> http.get("/nodes"));
    }

    @Test
    void plainClientThatFindsOnlyStrangersIsToldSo() {
        ClusterHttp http = answeredOnce(true, stranger(true));

        assertThatExceptionOfType(UntrustedNodeException.class).isThrownBy(() -> http.get("/nodes"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void connectedClientTakesStrangersForAnOutage(boolean speaksTls) {
        ClusterHttp http = answeredOnce(speaksTls, stranger(speaksTls));
        http.persistOnceServed();

        assertThatExceptionOfType(UnreachableException.class)
                .isThrownBy(() -> http.post("/rooms"))
                .withMessageContaining(speaksTls ? "is not trusted" : "does not use TLS")
                .withCauseInstanceOf(UntrustedNodeException.class);
    }

    @Test
    void connectedClientIsToldOfBothTheStrangerAndTheLostNode() {
        ClusterHttp http = answeredOnce(true, lostNode());
        http.persistOnceServed();

        assertThatExceptionOfType(UnreachableException.class)
                .isThrownBy(() -> http.get("/nodes"))
                .withMessageContainingAll("is not trusted", "connection refused");
    }

    private static ClusterHttp answeredOnce(boolean speaksTls, NodeHttp.Transport afterwards) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        NodeAnswer answer = new NodeAnswer(new AnswerHead(200, true, Map.of()), new byte[0], Optional.empty());
        ClusterHttp http =
                strangerBefore(speaksTls, request -> isFirst.getAndSet(false) ? answer : afterwards.send(request));
        http.get("/nodes");
        return http;
    }

    private static NodeHttp.Transport lostNode() {
        return request -> {
            throw new ConnectException("connection refused");
        };
    }

    private static ClusterHttp strangerBefore(boolean speaksTls, NodeHttp.Transport other) {
        ClusterHttp http = new ClusterHttp(
                URI.create("https://127.0.0.1:1"),
                url -> new NodeHttp(
                        url,
                        Optional.empty(),
                        Duration.ofMinutes(1),
                        url.getPort() == 1 ? stranger(speaksTls) : other));
        http.learn(List.of(URI.create("https://127.0.0.1:2")));
        return http;
    }

    private static NodeHttp.Transport stranger(boolean speaksTls) {
        return request -> {
            throw speaksTls
                    ? new SSLHandshakeException("PKIX path building failed")
                    : new SSLException("Unsupported or unrecognized SSL message");
        };
    }

    @Test
    void certificateThatSeemsExpiredEndsOnlyAClientThatNoNodeHasAnswered() {
        NodeHttp.Transport expired = request -> {
            throw (IOException)
                    new SSLHandshakeException("validity check failed").initCause(new CertificateExpiredException());
        };
        ClusterHttp http = new ClusterHttp(
                URI.create("https://127.0.0.1:1"),
                url -> new NodeHttp(url, Optional.empty(), Duration.ofMinutes(1), expired));
        assertThatExceptionOfType(UntrustedNodeException.class).isThrownBy(() -> http.get("/nodes"));

        http.clock().answered(Duration.ZERO, Optional.of(Instant.now()));
        assertThatExceptionOfType(UnreachableException.class)
                .isThrownBy(() -> http.get("/nodes"))
                .withMessageContaining("set the clock");
    }
}
