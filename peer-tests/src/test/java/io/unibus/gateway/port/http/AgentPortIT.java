package io.unibus.gateway.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.gateway.forward.HttpTarget;
import io.unibus.gateway.port.a2a.AgentCards;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the cards and requests of an A2A port. The JSON of these tests is written with single quotes. */
@SuppressWarnings("NullAway.Init") // set before all tests
final class AgentPortIT {
    private static final String CARD = "/.well-known/agent-card.json";

    private static HttpScene scene;
    private static ServerSocket agent;
    private static HttpListener port;

    @BeforeAll
    static void open(@TempDir Path state) throws IOException {
        scene = new HttpScene(state);
        agent = scene.server();
        port = scene.port("a2a/agent", HttpScene.url(agent) + "/a");
    }

    @AfterAll
    static void close() throws Exception {
        scene.close();
    }

    @Test
    void cardNamesOnlyWhatIsCarried() throws IOException {
        String card = """
{'supportedInterfaces': [{'url': 'OWN/a/grpc', 'protocolBinding': 'GRPC'},
{'url': 'https://other.example/a', 'protocolBinding': 'JSONRPC'}, {'url': 'OWN/b', 'protocolBinding': 'JSONRPC'},
{'url': 'OWN/a/rest', 'protocolBinding': 'HTTP+JSON', 'tenant': 't'}], 'url': 'OWN/a/old',
'capabilities': {'streaming': true, 'pushNotifications': true}, 'signatures': [{}]}""".replace("OWN", "http://localhost:" + agent.getLocalPort());
        String response = fetch(card);
        assertThat(response)
                .endsWith(
                        json(
                                "||{'supportedInterfaces':[{'url':'http://localhost:1/a/rest','protocolBinding':'HTTP+JSON','tenant':'t'}],"
                                        + "'url':'http://localhost:1/a/old','capabilities':{'streaming':true,'pushNotifications':false}}"));
        assertThat(scene.log).anyMatch(line -> line.contains("dropped the signatures"));
        assertThat(fetch(card, "Connection: close", response.replaceFirst(".*ETag(: \"[^\"]+\").*", "If-None-Match$1")))
                .startsWith("HTTP/1.1 304");
    }

    @Test
    void fittingCardKeepsItsBytesAndSignatures() throws IOException {
        String card = cardAt("http://localhost:1/a");
        assertThat(fetch(card, "Accept-Encoding: gzip")).endsWith(json(card));
    }

    @Test
    void cardBehindRedirectsIsRewritten() throws IOException {
        Wire client = scene.connect(port).request("GET " + CARD);
        redirect("../moved");
        assertThat(redirect(HttpScene.url(agent) + "/a/final?v=1")).startsWith("GET /a/moved ");
        Wire served = scene.accept(agent);
        assertThat(served.head()).startsWith("GET /a/final?v=1 ");
        served.answer(json(cardAt(HttpScene.url(agent) + "/a")));

        assertThat(client.message()).contains(" 200 ", "http://localhost:1/a");
    }

    @Test
    void redirectOfACardStaysBelowTheUrlAndEnds() throws IOException {
        Wire client = scene.connect(port);
        for (String location : List.of("/b", "/a/%2e%2e/b", HttpScene.url(scene.server()) + "/a", "a b")) {
            client.request("GET " + CARD);
            redirect(location);
            assertThat(client.message()).as(location).contains(" 502 ", "leads out of");
        }
        client.request("GET " + CARD);
        for (int i = 0; i < 6; i++) {
            redirect("/a/again");
        }
        assertThat(client.message()).contains(" 502 ", "more than 5 redirects");
    }

    /** Redirects the agent's next request, and returns its head. */
    private static String redirect(String location) throws IOException {
        Wire served = scene.accept(agent);
        String head = served.head();
        served.send("HTTP/1.1 302 Found|Location: " + location + "|Content-Length: 0||");
        return head;
    }

    @Test
    void publicNameOfTheAgentIsReplaced() throws IOException {
        assertThat(fetch(cardAt("https://agent.example/a")))
                .contains("http://localhost:1/a")
                .doesNotContain("example", "signatures");
    }

    @ParameterizedTest
    @ValueSource(strings = {"<html>", "[]", "{}", "{'supportedInterfaces': [{'url': 7}]}"})
    void unusableCardIsAnError(String card) throws IOException {
        assertThat(fetch(card)).contains(" 502 ", "bad-card");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'id': 7, 'method': 'CreateTaskPushNotificationConfig'}",
                "{'id': 7, 'method': 'tasks/pushNotificationConfig/set'}",
                "{'id': 7, 'method': 'SendMessage', 'params': {'configuration': {'task_push_notification_config': {}}}}",
                "{'id': 7, 'method': 'SendMessage', 'params': {'configuration': {'task\\u0050ushNotificationConfig': {}}}, 'params': {}}",
                "[{'method': 'GetTask'}, {'Method': 'CreateTaskPushNotificationConfig'}]"
            })
    void pushIsRefusedInEverySpelling(String request) throws IOException {
        assertThat(scene.connect(port).post("/a", json(request)).message())
                .contains("-32003", json(request.startsWith("[") ? "'id':null" : "'id':7"));
        scene.requireNoRequest(port, agent, "/a");
    }

    @Test
    void whatCannotBeInspectedIsRefused() throws IOException {
        Wire client = scene.connect(port);
        assertThat(client.post("/a/tasks/1/%70ushNotificationConfigs", "{}").message())
                .contains(" 400 ", "PUSH_NOTIFICATION_NOT_SUPPORTED");
        assertThat(client.post("/a", "{").message()).contains("-32700");
        assertThat(client.post("/a", "{}", "Content-Encoding: gzip").message()).contains("CONTENT_TYPE_NOT_SUPPORTED");
        assertThat(client.post("/a", "{}", "Content-Type: application/json; charset=utf-7")
                        .message())
                .contains("CONTENT_TYPE_NOT_SUPPORTED");
        assertThat(client.post("/a", " ".repeat((16 << 20) + 1)).message()).contains(" 413 ");
        scene.requireNoRequest(port, agent, "/a");
    }

    @Test
    void messagesMaySpeakOfPush() throws IOException {
        String request = json("{'message': {'parts': [{'data': {'pushNotificationConfig': '" + "x".repeat(200_000)
                + "'}}]}, 'configuration': {'taskPushNotificationConfig': null}}");
        scene.connect(port).post("/a/message:send", request, "Content-Type: application/a2a+json");
        assertThat(scene.accept(agent).message()).endsWith("||" + request);
    }

    @Test
    void longDescriptionIsShortenedAndAMissingOneIsLogged() throws IOException {
        AgentCards cards =
                new AgentCards(new TargetServer(HttpTarget.parse(HttpScene.url(agent) + "/a")), scene.log::add);
        CompletableFuture<String> description = CompletableFuture.supplyAsync(cards::description);
        serve("{'description': 'a\\n" + "b".repeat(300) + "'}");
        assertThat(description.join()).startsWith("a b").hasSize(256);
        description = CompletableFuture.supplyAsync(cards::description);
        serve("<html>");
        assertThat(description.join()).isEmpty();
        assertThat(scene.log).anyMatch(line -> line.contains("start the agent first"));
    }

    private static String cardAt(String url) {
        return "{'supportedInterfaces': [{'url': '" + url + "', 'protocolBinding': 'JSONRPC'}], 'signatures': [{}]}";
    }

    private static String fetch(String card, String... headers) throws IOException {
        Wire client = scene.connect(port).request("GET " + CARD, headers);
        serve(card);
        return client.message();
    }

    private static void serve(String card) throws IOException {
        Wire served = scene.accept(agent);
        assertThat(served.head()).startsWith("GET /a" + CARD).doesNotContain("gzip", "If-None-Match");
        served.answer(json(card));
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
