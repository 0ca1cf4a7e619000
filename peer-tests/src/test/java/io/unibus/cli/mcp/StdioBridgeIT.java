package io.unibus.cli.mcp;

import static io.unibus.cli.call.ServiceScene.awaitGone;
import static io.unibus.cli.mcp.McpPipes.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BusRoom;
import io.unibus.client.UnreachableException;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.gateway.json.Json;
import io.unibus.mcp.McpService;
import io.unibus.mcp.RemoteServer;
import io.unibus.mcp.RootsPolicy;
import io.unibus.mcp.stdio.StdioBridge;
import io.unibus.mcp.stdio.StdioExposure;
import io.unibus.protocol.Endpoint;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs both ends of the stdio bridge in this process, with a real node between them and real processes behind them. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class StdioBridgeIT {
    private static final String INITIALIZED = "{\"jsonrpc\":\"2.0\",\"method\":\"notifications/initialized\"}";
    private static final AtomicInteger names = new AtomicInteger();
    private static ServiceScene scene;

    private final McpService service = new McpService("server" + names.incrementAndGet(), McpService.Form.STDIO);
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @TempDir
    private Path directory;

    @BeforeAll
    static void start(@TempDir Path directory) {
        scene = new ServiceScene(directory);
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
    void messagesOfEachKindPassUnchangedInBothDirections() throws IOException {
        expose(scene.bob, offer(), List.of("cat"));
        McpPipes client = connect();

        for (String line : List.of(
                " { \"method\":\"roots/list\", \"params\":{\"n\":1.50,\"é\":\"\\u00e9\"}, \"jsonrpc\":\"2.0\", \"id\":\"a\" }",
                "{\"jsonrpc\":\"2.0\",\"method\":\"notifications/progress\",\"params\":[\"" + "x".repeat(3 << 20)
                        + "\"]}",
                "{\"result\":{},\"id\":\"a\",\"jsonrpc\":\"2.0\"}")) {
            client.send(line);
            assertThat(client.line()).isEqualTo(line);
        }
    }

    @Test
    void otherOutputOfTheServerGoesToTheLog() throws IOException {
        expose();

        connect().ask(1, "ping");

        assertThat(log)
                .anyMatch(line -> line.endsWith("not relayed: listening for Alice"))
                .anyMatch(line -> line.endsWith("not relayed: {\"id\":1,\"level\":\"info\"}"));
    }

    @Test
    void deadServerFailsOpenRequestsAndTheNextGetsOnlyTheHandshakeAgain() throws Exception {
        expose();
        McpPipes client = connect();
        String first = client.ask(1, "initialize");
        String cancel = "{\"jsonrpc\":\"2.0\",\"method\":\"notifications/cancelled\",\"params\":{\"requestId\":2}}";

        client.send(INITIALIZED, request(2, "hang"), request(3, "hang"), cancel, request(4, "die"));

        assertThat(client.error(Json.of(3), "server-ended")).contains("exit code 3", "not sent again");
        client.error(Json.of(4), "server-ended");
        awaitGone(first);
        Files.delete(transcript());
        assertThat(client.ask(1, "tools/list")).isNotEqualTo(first);
        assertThat(Files.readAllLines(transcript()))
                .containsExactly(request(1, "initialize"), INITIALIZED, request(1, "tools/list"));
    }

    @Test
    void callerWithoutTheBridgeGetsNoRootsToTheServer() throws IOException {
        expose();
        String roots = "{'roots':[{'uri':'file:///private'}]}";
        String unsolicited = McpPipes.json("{'jsonrpc':'2.0','id':0,'result':" + roots + "}");
        try (OutgoingCall call = scene.alice.call(service.service())) {
            McpPipes client = new McpPipes(call.output(), call.input());
            assertThat(client.line()).isEmpty();

            client.send(
                    unsolicited,
                    "[" + unsolicited + "]",
                    McpPipes.json("{'jsonrpc':'2.0','method':'notifications/roots/list_changed'}"),
                    request(1, "tools/call", "{'inputResponses':{'a':" + roots + "}}"),
                    request(2, "initialize", "{'capabilities':{'roots':{}}}"));

            client.error(Json.NULL, "roots-refused");
            client.error(Json.of(1), "roots-refused");
            client.pids(2);
        }
        assertThat(Files.readString(transcript())).hasLineCount(2).doesNotContain("private", "\"roots\"");
    }

    @Test
    void newServerGetsTheSubscriptionsAndTheClientIsNotified() throws Exception {
        List<String> server = McpPipes.server(transcript(), "'capabilities':{'tools':{'listChanged':true}}");
        AutoCloseable first = expose(scene.bob, offer(), server);
        McpPipes client = connect();
        String level = request(2, "logging/setLevel", "{'level':'debug'}");
        String kept = request(3, "resources/subscribe", "{'uri':'notes://kept'}");
        client.send(request(1, "initialize"), INITIALIZED, level, kept);
        client.send(request(4, "resources/subscribe", "{'uri':'notes://left'}"));
        client.send(request(5, "resources/unsubscribe", "{'uri':'notes://left'}"));
        for (int id = 1; id <= 5; id++) {
            client.pids(id);
        }

        first.close();
        assertThat(client.line()).contains("notifications/resources/updated", "notes://kept");
        Files.delete(transcript());
        expose(scene.bob, offer(), server);
        client.send(request(6, "tools/call"));

        assertThat(client.line()).contains("notifications/tools/list_changed");
        assertThat(client.line()).contains("notifications/resources/updated", "notes://kept");
        client.pids(6);
        assertThat(Files.readAllLines(transcript()))
                .containsExactly(request(1, "initialize"), INITIALIZED, level, kept, request(6, "tools/call"));
    }

    @Test
    void newServerThatNoNotificationCanAnnounceFailsOneRequest() throws Exception {
        McpPipes client = clientOfReplacedServer("'capabilities':{'tools':{}}", "'capabilities':{'tools':{}}");
        client.ask(2, "ping");
        client.ask(3, "tools/list");

        client.send(request(4, "tools/call"));

        assertThat(client.error(Json.of(4), "server-replaced")).contains("was not sent");
        client.ask(5, "tools/call");
        assertThat(Files.readAllLines(transcript())).doesNotContain(request(4, "tools/call"));
    }

    @Test
    void newServerOfAnotherRevisionIsNotUsed() throws Exception {
        McpPipes client = clientOfReplacedServer("'protocolVersion':'2025-11-25'", "'protocolVersion':'2024-11-05'");

        client.send(request(2, "tools/call"));

        assertThat(client.error(Json.of(2), "failed")).contains("restart the client");
    }

    private McpPipes clientOfReplacedServer(String oldFields, String newFields) throws Exception {
        AutoCloseable first = expose(scene.bob, offer(), McpPipes.server(transcript(), oldFields));
        McpPipes client = connect();
        client.ask(1, "initialize");
        first.close();
        while (log.stream().noneMatch(line -> line.startsWith("lost the MCP server"))) {
            Thread.sleep(10);
        }
        expose(scene.bob, offer(), McpPipes.server(transcript(), newFields));
        return client;
    }

    @Test
    void clientWithoutHandshakeGoesOnAfterARestart() throws Exception {
        AutoCloseable exposed = expose();
        McpPipes client = connect();
        client.send(request(1, "hang"));
        String first = client.ask(2, "server/discover");

        exposed.close();

        client.error(Json.of(1), "cancelled");
        awaitGone(first);
        Files.delete(transcript());
        client.send(request(3, "tools/list"));
        expose();
        client.pids(3);
        assertThat(Files.readAllLines(transcript())).containsExactly(request(3, "tools/list"));
    }

    @Test
    void serverThatClosesItsOutputIsEnded() throws Exception {
        expose();
        McpPipes client = connect();
        String pids = client.ask(1, "ping");

        client.send(request(2, "mute"));

        assertThat(client.error(Json.of(2), "server-ended")).contains("closed its output");
        awaitGone(pids);
    }

    @Test
    void answerToALostServerDoesNotReachTheNext() throws IOException {
        expose();
        McpPipes client = connect();
        client.send(request(1, "ask"), request(2, "die"));
        assertThat(client.line()).contains("elicitation/create");
        client.error(Json.of(1), "server-ended");
        client.error(Json.of(2), "server-ended");
        client.send(request(3, "ask"));
        client.ask(4, "ping");

        client.send("{\"jsonrpc\":\"2.0\",\"id\":0,\"result\":{\"action\":\"accept\"}}");

        client.ask(5, "ping");
        assertThat(Files.readString(transcript()))
                .contains("has not answered an earlier request")
                .doesNotContain("accept");
    }

    @Test
    void badLinesFailAlone() throws IOException {
        expose();
        McpPipes client = connect();
        String pids = client.ask(1, "ping");

        client.send("{\"jsonrpc\":", "", "[" + request(2, "ping") + "]", request(3, "ping") + "x");
        client.error(Json.NULL, "parse-error");
        client.error(Json.NULL, "invalid-request");
        client.error(Json.of(3), "parse-error");

        assertThat(client.ask(4, "ping")).isEqualTo(pids);
    }

    @Test
    void responseThatIsNotJsonFailsItsRequest() throws IOException {
        List<String> responses = List.of(
                "{'jsonrpc':'2.0','id':1,'result':{'text':'café'}}",
                "{'result':{'text':'café\tC:\\data','mean':NaN},'jsonrpc':'2.0','id':1}",
                "{'result':{'text':'é" + "x".repeat(100_000) + "'},'jsonrpc':'2.0','id':1}",
                "{'jsonrpc':'2.0','id':1,'result':{'text':'cut",
                "{'jsonrpc':'2.0','id':1,'result':{}}done");
        McpPipes client = clientOfServerThatAnswers();

        for (String response : responses) {
            answerInLatin1(response);
            client.send(request(1, "tools/call"));
            assertThat(client.error(Json.of(1), "parse-error")).contains("may have run");
        }

        String whole = "{'jsonrpc':'2.0','id':2,'result':{'pids':'none'}}";
        answerInLatin1("sending " + whole + "\n" + whole);
        assertThat(client.ask(2, "ping")).isEqualTo("none");
    }

    @Test
    void requestOfTheServerThatIsNotJsonIsAnswered() throws IOException {
        McpPipes client = clientOfServerThatAnswers();
        answerInLatin1("{'method':'elicitation/create','params':{'message':'café?'},'jsonrpc':'2.0','id':7}");

        client.send(request(1, "tools/call"));

        assertThat(client.error(Json.of(7), "parse-error")).contains("the line is not JSON");
    }

    /** Connects to a server that answers each request with a file, and echoes each response. */
    private McpPipes clientOfServerThatAnswers() throws IOException {
        String script = "while read -r line; do case $line in *method*) cat \"$0\" ;; *) echo \"$line\" ;; esac; done";
        String answer = directory.resolve("answer").toString();
        expose(scene.bob, offer(), List.of("sh", "-c", script, answer));
        return connect();
    }

    private void answerInLatin1(String text) throws IOException {
        Files.writeString(directory.resolve("answer"), McpPipes.json(text) + "\n", StandardCharsets.ISO_8859_1);
    }

    @Test
    void serverThatIgnoresTheEndOfItsInputIsEnded() throws IOException {
        expose(scene.bob, offer(), List.of("sleep", "1800"));
        McpPipes client = connect();

        client.send(request(1, "ping"));
        client.endInput();

        assertThat(client.error(Json.of(1), "server-ended")).contains("has not exited within 10 s");
    }

    @Test
    void pipedRequestGetsItsErrorBeforeTheBridgeGivesUpASilentWorker() {
        opened.push(scene.bob.serve(offer(), call -> {
            call.send("\n");
            new CountDownLatch(1).await();
        }));
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        Supplier<RemoteServer> servers = () -> remote(scene.alice, List.of());

        try (StdioBridge bridge = new StdioBridge(servers, HangLimit.DURATION, output, log::add)) {
            bridge.run(new ByteArrayInputStream(request(1, "ping").getBytes(StandardCharsets.UTF_8)));

            assertThat(output.toString(StandardCharsets.UTF_8)).contains("\"id\":1", "may have run");
        }
    }

    @Test
    void tooLargeMessagesFailAlone() throws IOException {
        expose();
        McpPipes client = connect();
        String pids = client.ask(1, "ping");

        client.send("{\"method\":\"ping\",\"params\":[\"" + "x".repeat(16 << 20) + "\"],\"jsonrpc\":\"2.0\",\"id\":4}");
        client.error(Json.of(4), "too-large");
        client.send(request(5, "flood"));
        client.error(Json.of(5), "too-large");

        assertThat(client.ask(6, "ping")).isEqualTo(pids);
    }

    @Test
    void whatIsWrittenBeforeNodeAndServerAreThereIsKept() throws Exception {
        Semaphore attempts = new Semaphore(0);
        AtomicInteger refusals = new AtomicInteger(1);
        McpPipes client = connect(HangLimit.DURATION, () -> {
            attempts.release();
            if (refusals.getAndDecrement() > 0) {
                throw new UnreachableException("no node answers");
            }
            return remote(scene.alice, List.of());
        });
        client.send(request(1, "initialize"), INITIALIZED, request(2, "tools/list"));
        client.endInput();
        attempts.acquire(3);

        expose();

        client.pids(1);
        awaitGone(client.pids(2));
    }

    @Test
    void absentServerAndOtherFormAreExplained() throws IOException {
        McpPipes client = connect(Duration.ZERO, () -> remote(scene.alice, List.of()));
        client.send(request(1, "initialize"));
        assertThat(client.error(Json.of(1), "no-worker")).contains(service.name() + " in team is not running");

        String http = new McpService(service.name(), McpService.Form.HTTP).service();
        opened.push(scene.alice.serve(http, call -> call.reply("")));

        assertThat(refusal(scene.alice, List.of(), "no-worker")).contains("exposed over HTTP", "add --http");
    }

    @Test
    void silentWorkerIsNotAwaitedBeyondTheTimeout() throws IOException {
        opened.push(scene.bob.serve(offer(), call -> new CountDownLatch(1).await()));
        awaitOfferAtAlice();

        assertThat(refusal(scene.alice, List.of(), "unreachable")).contains("--wait");
    }

    @Test
    void memberThatDidNotOfferTheNameFirstNeedsFrom() throws Exception {
        AutoCloseable ofBob = expose();
        connect().ask(1, "ping");
        ofBob.close();
        expose(scene.alice, offer(), McpPipes.server(transcript()));

        assertThat(refusal(scene.alice, List.of(), "no-worker")).contains(alice().nkey(), "offered it first", "--from");
        connect(HangLimit.DURATION, () -> remote(scene.alice, List.of(alice()))).ask(1, "ping");
    }

    @Test
    void nameThatTwoMembersOfferNeedsFrom() throws IOException {
        expose();
        awaitOfferAtAlice();
        expose(scene.alice, offer(), McpPipes.server(transcript()));
        Polling.everyMillis(10)
                .await(
                        "both offers",
                        () -> scene.alice.present().stream()
                                        .flatMap(instance -> instance.services().stream())
                                        .filter(offered -> offered.name().equals(service.service()))
                                        .count()
                                == 2);

        assertThat(refusal(scene.alice, List.of(), "server-ambiguous")).contains(alice().nkey(), "--from");
        connect(HangLimit.DURATION, () -> remote(scene.alice, List.of(alice()))).ask(1, "ping");
    }

    @Test
    void clientsBeyondTheLimitOrNotAllowedAreToldWhy() throws IOException {
        expose(scene.bob, offer().concurrency(1).allow(alice()), McpPipes.server(transcript()));
        connect().ask(1, "ping");

        assertThat(refusal(scene.alice, List.of(), "busy")).contains("--concurrency");
        assertThat(refusal(scene.bob, List.of(), "not-allowed")).contains("--allow");
    }

    /** Waits until the offer of another member has arrived, which a bridge without time to wait would miss. */
    private void awaitOfferAtAlice() {
        Polling.everyMillis(10)
                .await(
                        "the offer",
                        () -> scene.alice.present().stream()
                                .flatMap(instance -> instance.services().stream())
                                .anyMatch(offered -> offered.name().equals(service.service())));
    }

    private static Endpoint alice() {
        return scene.alice.present().stream()
                .filter(instance -> instance.isMine())
                .findFirst()
                .orElseThrow()
                .endpoint();
    }

    private String refusal(BusRoom room, List<Endpoint> from, String code) throws IOException {
        McpPipes client = connect(Duration.ZERO, () -> remote(room, from));
        client.send(request(1, "initialize"));
        return client.error(Json.of(1), code);
    }

    private Path transcript() {
        return directory.resolve("transcript");
    }

    private ServiceOffer offer() {
        return ServiceOffer.named(service.service());
    }

    private AutoCloseable expose() {
        return expose(scene.bob, offer(), McpPipes.server(transcript()));
    }

    private AutoCloseable expose(BusRoom room, ServiceOffer offer, List<String> command) {
        StdioExposure server =
                new StdioExposure(new ServerProgram(command), offer.concurrency(), RootsPolicy.WITHHOLD, log::add);
        ServiceHandle offered = room.serve(offer, server);
        opened.push(() -> {
            offered.close();
            server.close();
            assertThat(offered.awaitIdle(HangLimit.DURATION)).isTrue();
        });
        return opened.getFirst();
    }

    private RemoteServer remote(BusRoom room, List<Endpoint> from) {
        return new RemoteServer(room, service, from, directory);
    }

    private McpPipes connect() throws IOException {
        return connect(HangLimit.DURATION, () -> remote(scene.alice, List.of()));
    }

    private McpPipes connect(Duration timeout, Supplier<RemoteServer> servers) throws IOException {
        Pipe input = Pipe.open();
        Pipe output = Pipe.open();
        StdioBridge bridge = new StdioBridge(servers, timeout, Channels.newOutputStream(output.sink()), log::add);
        Thread runner = new Thread(() -> bridge.run(Channels.newInputStream(input.source())), "bridge");
        runner.start();
        List.<AutoCloseable>of(input.source(), input.sink(), output.source(), output.sink(), runner::join, bridge)
                .forEach(opened::push);
        return new McpPipes(Channels.newOutputStream(input.sink()), Channels.newInputStream(output.source()));
    }
}
