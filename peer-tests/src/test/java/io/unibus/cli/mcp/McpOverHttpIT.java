package io.unibus.cli.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceHandle;
import io.unibus.gateway.loopback.Exchange;
import io.unibus.gateway.loopback.LoopbackAddress;
import io.unibus.gateway.loopback.LoopbackServer;
import io.unibus.mcp.McpService;
import io.unibus.mcp.RemoteServer;
import io.unibus.mcp.RootsPolicy;
import io.unibus.mcp.http.HttpExposure;
import io.unibus.mcp.http.HttpRelay;
import io.unibus.node.TestNode;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends HTTP through both ends of the bridge and a node. Bob exposes the servers. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class McpOverHttpIT {
    private static final String REQUEST = "{\"jsonrpc\":\"2.0\",\"id\":7,\"method\":\"tools/call\"}";
    private static final String SESSION = "Mcp-Session-Id";
    private static final AtomicInteger names = new AtomicInteger();
    private static final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static ServiceScene scene;
    private static Path state;
    private static Endpoint bob;

    private final McpService service = new McpService("server" + names.incrementAndGet(), McpService.Form.HTTP);
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private RootsPolicy roots = RootsPolicy.WITHHOLD;

    @BeforeAll
    static void start(@TempDir Path directory) {
        scene = new ServiceScene(directory);
        state = directory.resolve("state");
        bob = Identity.load(directory.resolve("bob.seed")).endpoint();
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void onlyTheProtocolsHeadersCrossAndOnlyToTheExposedUrl() throws Exception {
        BlockingQueue<Map<String, String>> seen = new LinkedBlockingQueue<>();
        expose(exchange -> {
            seen.add(exchange.headers());
            exchange.setHeader("Set-Cookie", "a=b");
            exchange.setHeader("Mcp-Protocol-Version", "2026-07-28");
            exchange.respond(418, "text/plain", (exchange.path() + "?" + exchange.query()).getBytes(UTF_8));
        });
        URI url = connect(scene.alice);

        HttpResponse<String> response = post(
                url.resolve("/mcp?admin=1"),
                "Authorization",
                "Bearer a",
                "Cookie",
                "a=b",
                "Mcp-Param-A+B",
                "c",
                "Last-Event-ID",
                "3");

        assertThat(seen.take())
                .containsEntry("mcp-param-a+b", "c")
                .containsEntry("last-event-id", "3")
                .doesNotContainKeys("authorization", "cookie");
        assertThat(response.statusCode()).isEqualTo(418);
        assertThat(response.body()).isEqualTo("/exposed?key=1");
        assertThat(response.headers().map())
                .containsKeys("content-type", "mcp-protocol-version")
                .doesNotContainKey("set-cookie");
        assertThat(post(url.resolve("/admin")).statusCode()).isEqualTo(404);
        assertThat(send(HttpRequest.newBuilder(url).PUT(BodyPublishers.noBody()))
                        .statusCode())
                .isEqualTo(405);
        assertThat(seen).isEmpty();
    }

    @Test
    void workerDropsOtherHeadersOfACallerWithoutTheBridge() throws Exception {
        expose(exchange -> exchange.respond(
                200, "text/plain", exchange.headers().toString().getBytes(UTF_8)));
        String head =
                "{\"method\":\"GET\",\"length\":0,\"headers\":{\"cookie\":\"a\",\"Authorization\":\"b\",\"accept\":\"c\"}}\n";

        assertThat(scene.alice.request(service.service(), head).text())
                .contains("accept=c")
                .doesNotContain("cookie", "authorization");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hello",
                "[]\n",
                "{\"method\":\"PUT\",\"length\":0}\n",
                "{\"method\":\"POST\",\"length\":-1}\n",
                "{\"method\":\"GET\",\"length\":0,\"headers\":{\"accept\":\"a\\r\\nCookie: b\"}}\n"
            })
    void workerRefusesAMalformedHead(String head) throws IOException {
        expose(exchange -> exchange.respond(200));

        assertThatExceptionOfType(CallException.class)
                .isThrownBy(() -> scene.alice.request(service.service(), head))
                .extracting(CallException::code)
                .isEqualTo("bad-request");
    }

    @Test
    void serverGetsNoRootsAndReadsEachBodyAsJson() throws Exception {
        expose(exchange -> exchange.respond(
                200,
                exchange.header("Content-Type").orElseThrow(),
                exchange.body().readAllBytes()));
        URI url = connect(scene.alice);
        String list = "{'roots':[{'uri':'file:///private'}]}";

        HttpResponse<String> handshake =
                postAsUtf7(url, McpPipes.request(7, "initialize", "{'capabilities':{'roots':{}}}"));

        assertThat(handshake.body()).contains("initialize").doesNotContain("roots");
        assertThat(handshake.headers().firstValue("Content-Type")).contains("application/json");
        assertThat(postAsUtf7(url, "{'id':0,'result':" + list + "}").body())
                .contains("-32601")
                .doesNotContain("private");
        assertThat(postAsUtf7(url, "{'method':'notifications/roots/list_changed'}")
                        .statusCode())
                .isEqualTo(202);
        assertError(
                postAsUtf7(url, McpPipes.request(7, "tools/call", "{'inputResponses':{'a':" + list + "}}")),
                400,
                "roots-refused");
    }

    private static HttpResponse<String> postAsUtf7(URI url, String body) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(url)
                .header("Content-Type", "application/json; charset=utf-7")
                .POST(BodyPublishers.ofString(McpPipes.json(body))));
    }

    @ParameterizedTest
    @EnumSource(RootsPolicy.class)
    void largeBodiesArriveWhole(RootsPolicy policy) throws Exception {
        roots = policy;
        expose(exchange ->
                exchange.respond(200, "application/json", exchange.body().readAllBytes()));
        byte[] noise = new byte[3 << 19];
        new Random(1).nextBytes(noise);
        byte[] body = McpPipes.request(
                        7, "tools/call", "{'a':'" + HexFormat.of().formatHex(noise) + "'}")
                .getBytes(UTF_8);
        HttpRequest request = HttpRequest.newBuilder(connect(scene.alice))
                .POST(BodyPublishers.ofByteArray(body))
                .build();

        assertThat(http.send(request, BodyHandlers.ofByteArray()).body()).isEqualTo(body);
    }

    @Test
    void bodiesShareOneLimitWhichKeepsNoSmallRequestOut() throws Exception {
        expose(exchange -> exchange.respond(
                200,
                "text/plain",
                Integer.toString(exchange.body().readAllBytes().length).getBytes(UTF_8)));
        URI url = connect(scene.alice);
        byte[] body = (REQUEST + " ".repeat(20_000 - REQUEST.length())).getBytes(UTF_8);
        HttpRequest.Builder chunked =
                HttpRequest.newBuilder(url).POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body)));

        try (Socket first = new Socket(url.getHost(), url.getPort());
                Socket second = new Socket(url.getHost(), url.getPort());
                Socket third = new Socket(url.getHost(), url.getPort())) {
            assertThat(announceLargestBody(first)).contains(" 100 ");
            assertThat(announceLargestBody(second)).contains(" 100 ");

            assertThat(announceLargestBody(third)).contains(" 503 ");
            HttpResponse<String> refused = send(chunked);
            assertThat(refused.statusCode()).isEqualTo(503);
            assertThat(refused.headers().firstValue("Retry-After")).isPresent();
            assertThat(refused.body()).contains("\"busy\"", "32 MiB");
            assertThat(post(url).statusCode()).isEqualTo(200);
        }

        HttpResponse<String> later = send(chunked);
        while (later.statusCode() == 503) {
            later = send(chunked);
        }
        assertThat(later.body()).isEqualTo("20000");
    }

    /** Sends only the head of a request, and returns the status line of the answer. */
    private static String announceLargestBody(Socket client) throws IOException {
        String head = "POST /mcp HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nContent-Length: "
                + HttpRelay.LIMITS.bodyBytes() + "\r\n\r\n";
        client.getOutputStream().write(head.getBytes(UTF_8));
        return new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8)).readLine();
    }

    @Test
    void requestWithoutANodeIsToldSo(@TempDir Path directory) throws Exception {
        URI url;
        try (TestNode node = TestNode.start(directory, Map.of())) {
            UnibusClient client = UnibusClient.builder(node.http())
                    .identity(Identity.generate(new SecureRandom()))
                    .stateless()
                    .connect();
            opened.push(client);
            url = connect(client.createRoom(Optional.empty(), RoomPolicy.DEFAULT, Optional.empty()));
        }

        HttpResponse<String> response = post(url);

        assertError(response, 503, "no-worker");
        assertThat(response.body()).contains("cannot be reached", "not logged in to the bus");
    }

    @Test
    void headersAndEachEventArriveBeforeTheNextIsMade() throws Exception {
        Semaphore mayGoOn = new Semaphore(0);
        expose(exchange -> {
            startEvents(exchange);
            for (int i = 0; i < 3; i++) {
                mayGoOn.acquire();
                exchange.write(("data: " + i + "\n").getBytes(UTF_8));
            }
        });

        BufferedReader events = new BufferedReader(new InputStreamReader(
                open(HttpRequest.newBuilder(connect(scene.alice))).body(), UTF_8));

        for (int i = 0; i < 3; i++) {
            mayGoOn.release();
            assertThat(events.readLine()).isEqualTo("data: " + i);
        }
        assertThat(events.readLine()).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientThatClosesEndsTheExchangeAtTheServer(boolean afterTheHeaders) throws Exception {
        CountDownLatch arrived = new CountDownLatch(1);
        CountDownLatch gone = new CountDownLatch(1);
        expose(exchange -> {
            exchange.onGone(gone::countDown);
            if (afterTheHeaders) {
                startEvents(exchange);
            }
            arrived.countDown();
            gone.await();
        });
        URI url = connect(scene.alice);

        try (Socket client = new Socket(url.getHost(), url.getPort())) {
            client.getOutputStream()
                    .write(("GET /mcp HTTP/1.1\r\nHost: " + url.getAuthority() + "\r\n\r\n").getBytes(UTF_8));
            arrived.await();
            if (afterTheHeaders) {
                assertThat(client.getInputStream().read()).isEqualTo('H');
            }
        }

        assertThat(gone.await(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(log).isEmpty();
    }

    @Test
    void sessionIsItsCallersUntilItIsDeleted() throws Exception {
        expose(withSessions("one"));
        URI url = connect(scene.alice);
        String session = post(url).headers().firstValue(SESSION).orElseThrow();

        assertError(post(connect(scene.bob), SESSION, session), 404, "unknown-session");
        assertError(post(url, SESSION, "1"), 404, "unknown-session");
        assertThat(post(connect(scene.alice), SESSION, session).body()).isEqualTo("one 1");
        assertThat(send(HttpRequest.newBuilder(url).header(SESSION, session).DELETE())
                        .statusCode())
                .isEqualTo(204);
        assertError(post(url, SESSION, session), 404, "unknown-session");
    }

    @Test
    void sessionSticksToItsWorkerAndEndsWithIt() throws Exception {
        AutoCloseable first = expose(withSessions("first"));
        URI url = connect(scene.alice);
        String session = post(url).headers().firstValue(SESSION).orElseThrow();
        Process second =
                scene.start("bob", "mcp expose team " + service.name() + " --http " + listen(withSessions("second")));
        opened.push(second::destroyForcibly);
        assertThat(second.errorReader(UTF_8).readLine()).startsWith("exposing");
        while (!post(url).body().startsWith("second")) {
            assertThat(second.isAlive()).isTrue();
        }

        for (int i = 0; i < 20; i++) {
            assertThat(post(url, SESSION, session).body()).isEqualTo("first 1");
        }
        first.close();

        assertError(post(url, SESSION, session), 404, "unknown-session");
        assertThat(post(url).body()).startsWith("second");
    }

    @Test
    void sessionOutlivesAWorkerThatReconnectsLate() throws Exception {
        Process worker =
                scene.start("bob", "mcp expose team " + service.name() + " --http " + listen(withSessions("one")));
        opened.push(worker::destroyForcibly);
        assertThat(worker.errorReader(UTF_8).readLine()).startsWith("exposing");
        URI url = connect(scene.alice);
        String session = post(url).headers().firstValue(SESSION).orElseThrow();

        signal("STOP", worker);
        restartBus();
        CompletableFuture<HttpResponse<String>> listener = http.sendAsync(
                HttpRequest.newBuilder(url).header(SESSION, session).build(), BodyHandlers.ofString());
        HttpResponse<String> meanwhile = post(url, SESSION, session);
        signal("CONT", worker);

        assertError(meanwhile, 503, "no-worker");
        assertThat(meanwhile.headers().firstValue("Retry-After")).isPresent();
        assertThat(listener.get().body()).isEqualTo("one 1");
        assertThat(post(url, SESSION, session).body()).isEqualTo("one 1");
    }

    private static void signal(String name, Process process) throws IOException, InterruptedException {
        assertThat(ServiceScene.exitCode(new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start()))
                .isZero();
    }

    /** Kills the scene's nats-server, which its node starts again, and waits until the scene's clients are back. */
    private static void restartBus() {
        ProcessHandle bus = ProcessHandle.current()
                .descendants()
                .filter(child -> child.info().command().orElse("").endsWith("nats-server"))
                .filter(child -> child.info()
                        .commandLine()
                        .orElse("")
                        .contains(state.resolveSibling("data").toString()))
                .findFirst()
                .orElseThrow();
        bus.destroyForcibly();
        bus.onExit().join();
        scene.alice.publish("back").join();
        scene.bob.publish("back").join();
    }

    @Test
    void listeningClientsLeaveRoomForRequests() throws Exception {
        expose(exchange -> {
            if (exchange.method().equals("GET")) {
                startEvents(exchange);
                new CountDownLatch(1).await();
            }
            exchange.respond(202);
        });
        URI url = connect(scene.alice);
        assertThat(open(HttpRequest.newBuilder(url)).statusCode()).isEqualTo(200);
        assertThat(open(HttpRequest.newBuilder(url)).statusCode()).isEqualTo(200);

        assertThat(send(HttpRequest.newBuilder(url)).statusCode()).isEqualTo(503);
        assertError(post(url, "Mcp-Method", "subscriptions/listen"), 503, "too-many-streams");
        assertThat(post(url).statusCode()).isEqualTo(202);
    }

    @Test
    void redirectIsNotFollowed() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        expose(exchange -> {
            requests.incrementAndGet();
            exchange.setHeader("Location", "/elsewhere");
            exchange.respond(307);
        });

        assertError(post(connect(scene.alice)), 502, "redirected");
        assertThat(requests).hasValue(1);
        assertThat(log).singleElement().asString().contains("final URL");
    }

    @Test
    void missingWorkerAndMissingServerAreErrorsOfTheRequest() throws Exception {
        URI url = connect(scene.alice);
        assertError(post(url), 503, "no-worker");

        URI closed = listen(exchange -> exchange.respond(200));
        opened.pop().close();
        exposeUrl(closed);

        assertError(post(url), 502, "server-down");
    }

    @Test
    void brokenStreamFailsItsRequestAndIsNotTakenForWhole() throws Exception {
        Semaphore mayBreak = new Semaphore(0);
        expose(exchange -> {
            startEvents(exchange);
            exchange.write("data: {\"json".getBytes(UTF_8));
            mayBreak.acquire();
            exchange.abort();
        });
        URI url = connect(scene.alice);
        InputStream ofRequest = open(HttpRequest.newBuilder(url).POST(BodyPublishers.ofString(REQUEST)))
                .body();
        InputStream ofListener = open(HttpRequest.newBuilder(url)).body();

        mayBreak.release(2);

        assertThat(new String(ofRequest.readAllBytes(), UTF_8))
                .contains("\n\nevent: message\ndata: {\"jsonrpc\":\"2.0\",\"id\":7,\"error\":")
                .endsWith("}\n\n");
        assertThatIOException().isThrownBy(ofListener::readAllBytes);
    }

    @Test
    void workerThatStopsFailsItsOpenRequests() throws Exception {
        AutoCloseable worker = expose(exchange -> {
            startEvents(exchange);
            new CountDownLatch(1).await();
        });
        InputStream events = open(HttpRequest.newBuilder(connect(scene.alice)).POST(BodyPublishers.ofString(REQUEST)))
                .body();

        worker.close();

        assertThat(new String(events.readAllBytes(), UTF_8)).contains("\"id\":7", "\"code\":\"cancelled\"");
    }

    private static void startEvents(Exchange exchange) throws IOException {
        exchange.body().transferTo(OutputStream.nullOutputStream());
        exchange.setHeader("Content-Type", "text/event-stream");
        exchange.start(200);
    }

    /** Returns a server that numbers its sessions, and answers with its name and the session. */
    private static LoopbackServer.Handler withSessions(String name) {
        AtomicInteger sessions = new AtomicInteger();
        return exchange -> {
            String session = exchange.header(SESSION).orElseGet(() -> Integer.toString(sessions.incrementAndGet()));
            if (exchange.method().equals("DELETE")) {
                exchange.respond(204);
            } else {
                exchange.setHeader(SESSION, session);
                exchange.respond(200, "text/plain", (name + " " + session).getBytes(UTF_8));
            }
        };
    }

    private static void assertError(HttpResponse<String> response, int status, String code) {
        assertThat(response.body())
                .startsWith("{\"jsonrpc\":\"2.0\",\"id\":7,\"error\":")
                .contains("\"code\":\"" + code + "\"");
        assertThat(response.statusCode()).isEqualTo(status);
    }

    private URI listen(LoopbackServer.Handler handler) throws IOException {
        LoopbackServer server =
                LoopbackServer.start(LoopbackAddress.parse("127.0.0.1:0"), HttpRelay.LIMITS, anybody -> {}, handler);
        opened.push(server);
        return URI.create(server.url() + HttpRelay.PATH);
    }

    private AutoCloseable expose(LoopbackServer.Handler server) throws IOException {
        return exposeUrl(listen(server).resolve("/exposed?key=1"));
    }

    private AutoCloseable exposeUrl(URI url) {
        HttpExposure exposure = new HttpExposure(url, 2, roots, log::add);
        List<ServiceHandle> offered = exposure.offers(service, "").stream()
                .map(offer -> scene.bob.serve(offer, exposure))
                .toList();
        AutoCloseable worker = () -> {
            offered.forEach(ServiceHandle::close);
            exposure.close();
        };
        opened.push(worker);
        return worker;
    }

    private URI connect(BusRoom room) throws IOException {
        return listen(new HttpRelay(new RemoteServer(room, service, List.of(bob), state), service));
    }

    private HttpResponse<InputStream> open(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<InputStream> response = http.send(request.build(), BodyHandlers.ofInputStream());
        opened.push(response.body());
        return response;
    }

    private static HttpResponse<String> post(URI url, String... headers) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(url).POST(BodyPublishers.ofString(REQUEST));
        return send(headers.length == 0 ? request : request.headers(headers));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), BodyHandlers.ofString());
    }
}
