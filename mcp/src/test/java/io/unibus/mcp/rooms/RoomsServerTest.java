package io.unibus.mcp.rooms;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.UnreachableException;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests the protocol, with a server that cannot connect. */
final class RoomsServerTest {
    private static final String PING = "{'jsonrpc':'2.0','id':'last','method':'ping'}";

    private static List<JsonMap> serve(byte[] input) throws IOException {
        return outputFor(input).stream().map(JsonMap.class::cast).toList();
    }

    private static List<Json> outputFor(byte[] input) throws IOException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (RoomsServer server = new RoomsServer(
                listener -> {
                    throw new UnreachableException("no node answers");
                },
                List.of(),
                false,
                "1.2.3",
                output,
                line -> {})) {
            server.serve(new ByteArrayInputStream(input));
        }
        return output.toString(UTF_8).lines().map(Json::parse).toList();
    }

    private static List<JsonMap> serve(String... lines) throws IOException {
        return serve(String.join("\n", lines).replace('\'', '"').getBytes(UTF_8));
    }

    private static String request(String method, String params) {
        return "{'jsonrpc':'2.0','id':1,'method':'" + method + "','params':{" + params + "}}";
    }

    private static JsonMap answer(String part, String method, String params) throws IOException {
        return serve(request(method, params)).get(0).object(part).orElseThrow();
    }

    private static String meta(String revision) {
        return "'_meta':{'io.modelcontextprotocol/protocolVersion':'" + revision
                + "','io.modelcontextprotocol/clientCapabilities':{}}";
    }

    @Test
    void handshakeAgreesOnAKnownRevisionOrOffersTheNewest() throws IOException {
        assertThat(answer("result", "initialize", "'protocolVersion':'2025-06-18'")
                        .text("protocolVersion"))
                .contains("2025-06-18");
        assertThat(answer("result", "initialize", "'protocolVersion':'2099-01-01'")
                        .text("protocolVersion"))
                .contains("2025-11-25");
    }

    @Test
    void revisionWithBatchesGetsOneArrayForEachBatchWithRequests() throws IOException {
        String notification = "{'jsonrpc':'2.0','method':'notifications/initialized'}";
        String input = String.join(
                "\n",
                request("initialize", "'protocolVersion':'2025-03-26'"),
                "[]",
                "[" + notification + "]",
                "[" + String.join(",", request("tools/call", "'name':'rooms'"), notification, "7", PING) + "]");

        List<Json> output = outputFor(input.replace('\'', '"').getBytes(UTF_8));

        assertThat(output).hasSize(3);
        assertThat(output.get(1)).asString().contains("-32600");
        assertThat(((Json.Array) output.get(2)).values())
                .map(response -> ((JsonMap) response).get("id").orElse(Json.NULL))
                .containsExactlyInAnyOrder(Json.of(1), Json.NULL, Json.of("last"));
    }

    @Test
    void statelessRequestsNeedNoHandshake() throws IOException {
        assertThat(answer("result", "server/discover", meta("2026-07-28")).texts("supportedVersions"))
                .containsExactly("2026-07-28");
        assertThat(answer("result", "tools/list", meta("2026-07-28")).fields())
                .containsOnlyKeys("tools", "ttlMs", "cacheScope", "resultType", "_meta");
        assertThat(answer("result", "tools/list", "").fields()).containsOnlyKeys("tools");
        assertThat(answer("error", "tools/list", meta("2099-01-01")))
                .asString()
                .contains("-32022", "\"supported\":[\"2026-07-28\"],\"requested\":\"2099-01-01\"");
    }

    @Test
    void noToolChangesMembersOrSendsSignalsUnasked() throws IOException {
        assertThat(answer("result", "tools/list", "").array("tools"))
                .map(tool -> ((JsonMap) tool).requiredText("name"))
                .containsExactly(
                        "rooms",
                        "who",
                        "send",
                        "read",
                        "call",
                        "submit_job",
                        "list_values",
                        "get_value",
                        "put_value",
                        "delete_value");
        assertThat(answer("error", "tools/call", "'name':'signal_job'").integer("code"))
                .contains(-32602L);
        assertThat(answer("error", "tools/call", "'name':'invite'").integer("code"))
                .contains(-32602L);
    }

    @Test
    void failuresOfToolsAreResults() throws IOException {
        Map<String, String> expected = Map.of(
                "'name':'rooms'", "try again when this is fixed: no node answers",
                "'name':'send','arguments':{'room':'a'}", "the field text is missing",
                "'name':'send','arguments':{'room':'a','body':'b'}", "only these arguments: room, text",
                "'name':'read','arguments':{'room':'a','wait_seconds':51}", "wait_seconds must be from 0 to 50",
                "'name':'read','arguments':{'room':'a','limit':'5'}", "limit must be an integer");
        for (Map.Entry<String, String> call : expected.entrySet()) {
            assertThat(answer("result", "tools/call", call.getKey()))
                    .asString()
                    .contains(call.getValue(), "\"isError\":true");
        }
    }

    @Test
    void wrongLinesGetTheirErrorsAndNotificationsNone() throws IOException {
        List<JsonMap> answers = serve(
                "{",
                "[" + PING + "]",
                "{'jsonrpc':'2.0','id':null,'method':'ping'}",
                "x".repeat(RoomsServer.MAX_LINE_BYTES + 1),
                request("resources/list", ""),
                request("ping", "'_meta':7"),
                "{'jsonrpc':'2.0','method':'notifications/cancelled','params':7}",
                "{'jsonrpc':'2.0','id':5,'result':{}}",
                PING);

        assertThat(answers)
                .map(answer -> answer.object("error")
                        .map(error -> error.requiredInteger("code"))
                        .orElse(0L))
                .containsExactly(-32700L, -32600L, -32600L, -32600L, -32601L, -32602L, 0L);
    }

    @Test
    void damagedLinesNeverEndIt() throws IOException {
        long seed = Long.getLong("unibus.seed", 1);
        Random random = new Random(seed);
        String whole = request("tools/call", "'name':'read','arguments':{'room':'a','limit':3}," + meta("2026-07-28"));
        ByteArrayOutputStream input = new ByteArrayOutputStream();
        for (int i = 0; i < 2000; i++) {
            byte[] line = (whole.replace('\'', '"') + "\n").getBytes(UTF_8);
            line[random.nextInt(line.length)] = (byte) random.nextInt(256);
            input.writeBytes(line);
        }
        input.writeBytes(("\n" + PING.replace('\'', '"')).getBytes(UTF_8));

        List<JsonMap> answers = serve(input.toByteArray());

        assertThat(answers)
                .as("seed %d", seed)
                .anyMatch(answer -> answer.get("id").equals(Optional.of(Json.of("last"))));
        assertThat(answers)
                .as("seed %d", seed)
                .noneMatch(answer -> answer.toString().contains("unexpectedly"));
    }
}
