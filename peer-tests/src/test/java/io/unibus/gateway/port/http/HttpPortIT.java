package io.unibus.gateway.port.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.CallException;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.gateway.forward.HttpField;
import io.unibus.gateway.loopback.BearerToken;
import io.unibus.testsupport.FullTier;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Both ends of HTTP ports, between sockets whose every byte the test writes and reads. */
@SuppressWarnings("NullAway.Init") // set before all tests
final class HttpPortIT {
    private static final String TOKEN = "0123456789abcdef";
    private static final String CHUNKED = "HTTP/1.1 200 OK|Transfer-Encoding: chunked||";
    private static final String SWITCH = "HTTP/1.1 101 Switching Protocols|Connection: Upgrade|Upgrade: websocket||";
    private static final Duration FOR_EVER = Duration.ofHours(1);

    private static HttpScene scene;
    private static ServerSocket server;
    private static HttpListener port;

    @BeforeAll
    static void open(@TempDir Path state) throws IOException {
        scene = new HttpScene(state);
        server = scene.server();
        port = scene.port("http/web", HttpScene.url(server));
    }

    @AfterAll
    static void close() throws Exception {
        scene.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a%2Fb;v=1/t:cancel?q=%20+{x}&q", "//a/../100%?"})
    void requestAndResponsePassUnchanged(String target) throws IOException {
        String headers = "Z: a  b|authorization: Bearer key|Z: \u00c3\u00a9|Empty: |";
        Wire client = scene.connect(port)
                .request("REPORT " + target, headers + "Content-Length: 2")
                .send("hi");
        Wire served = scene.accept(server);
        assertThat(served.message())
                .startsWith("REPORT " + target + " HTTP/1.1|Host: 127.0.0.1:" + server.getLocalPort() + "|" + headers)
                .endsWith("||hi");
        String response = "HTTP/1.1 429 Slow Down|Set-Cookie: a=1|Retry-After: 7|Set-Cookie: b=2|Content-Length: 2||no";
        served.send(response);
        assertThat(client.message()).isEqualTo(response);
    }

    @Test
    void callersCannotNameThemselvesEvenWithoutAListener() throws IOException {
        List<HttpField> forged = new ArrayList<>(List.of(new HttpField("Connection", "Caller-Name, Caller-Endpoint")));
        for (String name : List.of(
                "Caller-Name",
                "caller_name",
                "CALLER-Role",
                "X-Forwarded-For",
                "X_Forwarded_Host",
                "Forwarded",
                "Host",
                "Upgrade")) {
            forged.add(new HttpField(name, "forged"));
        }
        byte[] head = new RequestHead("GET", "/", forged, 0, false, "http://localhost").encode();
        OutgoingCall call = scene.alice.call(CallRequest.to("http/web").bytes(HeadCodec.TYPE, head));
        assertThat(scene.accept(server).head())
                .contains(
                        "|Caller-Name: Alice|",
                        "|Caller-Endpoint: " + scene.endpoint("Alice").nkey())
                .doesNotContain("forged");
        call.cancel();
        assertThatThrownBy(() -> scene.alice.request("http/web", "GET /")).hasMessageContaining("unibus port connect");
    }

    @Test
    void originAndRedirectFollowTheHost() throws IOException {
        Wire client = scene.connect(port).request("GET /", "Origin: http://localhost:1");
        Wire served = scene.accept(server);
        String own = HttpScene.url(server);
        assertThat(served.head()).contains("|Origin: " + own + "|");
        served.send("HTTP/1.1 307 Go|Location: " + own + "/x|Location: " + own + "0/y|Content-Length: 0||");
        assertThat(client.head()).contains("Location: http://localhost:1/x|Location: " + own + "0/y|");
    }

    @Test
    void ownFormWithoutAReferrerPassesAndGetsItsCookie() throws IOException {
        Wire client = scene.connect(port).post("/", "user=a", "Origin: null", "Sec-Fetch-Site: same-origin");
        Wire served = scene.accept(server);
        assertThat(served.message()).contains("|Origin: null|");
        served.send("HTTP/1.1 200 OK|Set-Cookie: domain=a; Domain=app.example; Path=/|Content-Length: 0||");
        assertThat(client.head()).contains("|Set-Cookie: domain=a; Path=/|");
    }

    @Test
    void uploadThatEndsWithinAChunkLengthIsNotCompleted() throws IOException {
        Wire client = scene.connect(port)
                .request("POST /", "Transfer-Encoding: chunked")
                .send("003|one|");
        Wire served = scene.accept(server);
        served.until("one|");
        client.send("00").socket().shutdownOutput();
        try {
            assertThat(served.rest()).isEmpty();
        } catch (SocketException e) {
            assertThat(e).hasMessageContaining("reset");
        }
    }

    @Test
    void bothBodiesStreamAtOnce() throws IOException {
        Wire client = scene.connect(port).request("POST /", "Transfer-Encoding: chunked", "Expect: 100-continue");
        assertThat(client.head()).isEqualTo("HTTP/1.1 100 Continue||");
        Wire served = scene.accept(server).send(CHUNKED);
        assertThat(client.head()).isEqualTo(CHUNKED);
        client.send("3|one|");
        served.until("one|");
        served.send("3|two|0||");
        assertThat(client.until("0||")).isEqualTo("3|two|0||");
        client.send("4|last|0||").socket().close();
        assertThat(served.until("0||")).isEqualTo("4|last|0||");
    }

    @Test
    void oneConnectionCarriesResponsesWithoutBodiesInOrder() throws IOException {
        Wire client = scene.connect(port)
                .request("HEAD /")
                .request("GET /")
                .request("DELETE /")
                .send("GET / HTTP/1.0|Host: localhost||");
        for (String response : List.of("200 OK|Content-Length: 9||", "304 Same|Content-Length: 9||", "204 Done||")) {
            scene.accept(server).send("HTTP/1.1 " + response);
            assertThat(client.head()).isEqualTo("HTTP/1.1 " + response);
        }
        scene.accept(server).send(CHUNKED + "3|old|0||");
        assertThat(client.head() + client.rest()).isEqualTo("HTTP/1.1 200 OK|Connection: close||old");
    }

    @Test
    void refusalReachesAClientThatWritesItsWholeUploadFirst() throws IOException {
        Wire client = scene.connect(port).request("PUT /", "Content-Length: " + (32 << 20));
        scene.accept(server).send("HTTP/1.1 413 Large|Content-Length: 0||");
        for (int i = 0; i < 32; i++) {
            client.socket().getOutputStream().write(new byte[1 << 20]);
        }
        assertThat(client.head()).startsWith("HTTP/1.1 413");
    }

    @Test
    void truncatedResponseResetsTheClient() throws IOException {
        Wire client = scene.connect(port).send("GET / HTTP/1.0|Host: localhost||");
        Wire served = scene.accept(server).send(CHUNKED + "4|half|");
        client.until("half");
        served.socket().close();
        assertThatThrownBy(client::rest).hasMessageContaining("reset");
    }

    @Test
    void clientThatLeavesEndsTheRequestOfASilentServer() throws IOException {
        Wire client = scene.connect(port).post("/", "think");
        Wire served = scene.accept(server);
        served.message();
        client.socket().close();
        served.awaitEnd();
    }

    @Test
    void webSocketCarriesBytesAfterAHalfClose() throws IOException {
        Wire client = scene.connect(port).request("GET /", "Connection: keep-alive, Upgrade", "Upgrade: WebSocket");
        Wire served = scene.accept(server);
        assertThat(served.head()).contains("Upgrade: websocket");
        served.send(SWITCH + "first").socket().shutdownOutput();
        assertThat(client.head() + client.rest()).isEqualTo(SWITCH + "first");
        client.send("last").socket().shutdownOutput();
        assertThat(served.rest()).isEqualTo("last");
    }

    @Test
    void requestAfterARefusedUpgradeIsCheckedToo() throws IOException {
        Wire client = scene.connect(port)
                .request("GET /", "Connection: Upgrade", "Upgrade: websocket")
                .request("GET /", "Connection: Upgrade", "Upgrade: h2c");
        Wire first = scene.accept(server).send("HTTP/1.1 200 OK|Content-Length: 0||");
        assertThat(first.head() + first.rest()).doesNotContainPattern("\\bh2c\\b");
        assertThat(scene.accept(server).head()).contains("Caller-Name").doesNotContainPattern("\\bh2c\\b");
        client.socket().close();
    }

    @ParameterizedTest
    @CsvSource({
        "403, GET / HTTP/1.1|Host: rebound.example",
        "403, GET / HTTP/1.1",
        "403, GET / HTTP/1.1|Host: localhost:1|Origin: http://localhost:2",
        "403, GET / HTTP/1.1|Host: localhost|Origin: null",
        "403, POST / HTTP/1.1|Host: localhost|Origin: null|Sec-Fetch-Site: cross-site|Sec-Fetch-Dest: document",
        "403, GET / HTTP/1.1|Host: localhost|Sec-Fetch-Site: cross-site|Sec-Fetch-Dest: image",
        "400, POST / HTTP/1.1|Host: localhost|Content-Length: 1|Transfer-Encoding: chunked",
        "400, POST / HTTP/1.1|Host: localhost|Content-Length: -1",
        "400, CONNECT / HTTP/1.1|Host: localhost",
        "400, GET x HTTP/1.1|Host: localhost",
        "400, hello",
        "505, PRI * HTTP/2.0"
    })
    void foreignAndMalformedRequestsGetNowhere(int status, String head) throws IOException {
        assertThat(scene.connect(port).send(head + "||").message())
                .startsWith("HTTP/1.1 " + status)
                .contains("application/problem+json");
        scene.requireNoRequest(port, server, "/");
    }

    @Test
    void headHasALimit() throws IOException {
        assertThat(scene.connect(port)
                        .request("GET /", "Cookie: " + "x".repeat(70_000))
                        .head())
                .startsWith("HTTP/1.1 431");
    }

    @Test
    void tokenIsRequiredAndStaysAtTheListener() throws IOException {
        HttpListener guarded = scene.listen(
                scene.alice,
                "http/web",
                new HttpListener.Settings(Optional.of(new BearerToken(TOKEN)), false, HttpListener.Limits.DEFAULT));
        for (String header : List.of("Other: " + TOKEN, "Authorization: Bearer wrong", "Unibus-Token: wrong")) {
            assertThat(scene.connect(guarded).request("GET /refused", header).head())
                    .contains(" 401 ", "WWW-Authenticate: Bearer");
        }
        scene.connect(guarded).request("GET /", "Authorization: bearer " + TOKEN);
        assertThat(scene.accept(server).head()).doesNotContain("refused", "Authorization");
        scene.connect(guarded).request("GET /", "Unibus-Token: " + TOKEN, "Authorization: Bearer own");
        assertThat(scene.accept(server).head())
                .contains("Authorization: Bearer own")
                .doesNotContain(TOKEN);
        guarded.close();
    }

    @Test
    void pathOfTheTargetConfinesCallers() throws IOException {
        HttpListener confined = scene.port("http/confined", HttpScene.url(server) + "/v1/");
        Wire client = scene.connect(confined);
        for (String path : List.of(
                "/",
                "/admin",
                "/v1x",
                "/v1/../admin",
                "/v1/%2e%2E/admin",
                "/v1/..%2fadmin",
                "/v1/%252e%252e/a",
                "/v1/..;/a",
                "/v1/..\\a",
                "/?/v1/",
                "*")) {
            assertThat(client.request("GET " + path).message()).as(path).contains(" 403 ", "outside-target");
        }
        scene.requireNoRequest(confined, server, "/v1");
        scene.requireNoRequest(confined, server, "/v1/a...b/100%25");
    }

    @Test
    void memberOutsideTheAllowlistGetsNowhere() throws IOException {
        scene.expose(scene.bob, ServiceOffer.named("http/own").allow(scene.endpoint("Bob")), HttpScene.url(server));
        assertThat(scene.connect(scene.listen(scene.alice, "http/own", HttpScene.PINNED))
                        .request("GET /")
                        .message())
                .contains(" 403 ", "--allow");
        scene.requireNoRequest(port, server, "/");
    }

    @Test
    void removalEndsAStreamAndAWebSocketOnBothSides() throws IOException {
        HttpListener ofCarol = scene.listen(scene.carol, "http/web", HttpScene.PINNED);
        Wire stream = scene.connect(ofCarol).request("GET /");
        Wire servedStream = scene.accept(server).send(CHUNKED);
        Wire socket = scene.connect(ofCarol).request("GET /", "Connection: Upgrade", "Upgrade: websocket");
        Wire servedSocket = scene.accept(server).send(SWITCH);
        stream.head();
        socket.head();

        scene.alice.remove(scene.endpoint("Carol"));

        long start = System.nanoTime();
        servedStream.awaitEnd();
        servedSocket.awaitEnd();
        assertThatThrownBy(stream::rest).hasMessageContaining("reset");
        assertThatThrownBy(socket::rest).hasMessageContaining("reset");
        FullTier.requireWithin(
                "the end after a removal", Duration.ofNanos(System.nanoTime() - start), Duration.ofSeconds(5));
        assertThat(scene.connect(ofCarol).request("GET /").head()).startsWith("HTTP/1.1 502");
    }

    @Test
    void failuresSayWhatToDo() throws IOException {
        int stopped = scene.stoppedPort();
        ServiceHandle offered = scene.expose(scene.bob, ServiceOffer.named("http/down"), HttpScene.url(stopped));
        Wire client = scene.connect(scene.listen(scene.alice, "http/down", HttpScene.PINNED));

        assertThat(client.post("/", "x").message()).contains(" 502 ", "has not reached", "start it");
        offered.close();
        HttpScene.await(() -> HttpScene.offers(scene.alice, "http/down") == 0);
        assertThat(client.post("/", "x").message()).contains(" 503 ", "Retry-After", "start `unibus port expose`");
        assertThat(RoomProblems.of(new CallException(CallException.PEER_LOST, "silent"))
                        .status())
                .isEqualTo(504);
    }

    @Test
    void connectionsAreLimitedAndIdleOnesEnd() throws IOException {
        HttpListener one = scene.listen(
                scene.alice,
                "http/web",
                new HttpListener.Settings(Optional.empty(), false, new HttpListener.Limits(1, FOR_EVER, FOR_EVER)));
        scene.connect(one);
        assertThat(scene.connect(one).request("GET /").message()).contains(" 503 ", "close some");
        HttpListener brief = scene.listen(
                scene.alice,
                "http/web",
                new HttpListener.Settings(
                        Optional.empty(), false, new HttpListener.Limits(1, Duration.ofMillis(50), FOR_EVER)));
        assertThat(scene.connect(brief).rest()).isEmpty();
    }

    @Test
    void balancingUsesEachInstanceWaitsAndRepeatsNothing() throws IOException {
        ServerSocket other = scene.server();
        ServiceOffer offer = ServiceOffer.named("http/gpu").concurrency(1);
        scene.expose(scene.bob, offer, HttpScene.url(server));
        scene.expose(scene.secondBob(), offer, HttpScene.url(other));
        HttpScene.await(() -> HttpScene.offers(scene.alice, "http/gpu") == 2);
        HttpListener balanced = balanced(FOR_EVER);
        List<Wire> clients = List.of(
                scene.connect(balanced).request("GET /"),
                scene.connect(balanced).request("GET /"));
        List<Wire> running = List.of(scene.accept(server), scene.accept(other));

        Wire waiting = scene.connect(balanced).post("/third", "held");
        Wire abandoned = scene.connect(balanced).post("/abandoned", "x");
        abandoned.socket().shutdownOutput();
        abandoned.awaitEnd();
        assertThat(scene.connect(balanced(Duration.ofMillis(100)))
                        .request("GET /")
                        .message())
                .contains(" 504 ", "no-slot");
        running.get(0).socket().close();
        Wire third = scene.accept(server);
        assertThat(third.message()).startsWith("POST /third").endsWith("held");
        third.answer("done");
        assertThat(waiting.message()).endsWith("done");
        running.get(1).socket().close();
        for (Wire client : clients) {
            assertThat(client.message()).contains(" 502 ", "may have run");
        }

        other.close();
        for (int i = 0; i < 10; i++) {
            waiting.post("/", "body " + i);
            Wire served = scene.accept(server);
            assertThat(served.message()).as("at the server that still runs").endsWith("body " + i);
            served.answer("ok");
            assertThat(waiting.message()).endsWith("ok");
        }
    }

    private static HttpListener balanced(Duration slot) throws IOException {
        return scene.listen(
                scene.alice,
                "http/gpu",
                new HttpListener.Settings(Optional.empty(), true, new HttpListener.Limits(8, FOR_EVER, slot)));
    }
}
