package io.unibus.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.unibus.gateway.http.Route;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.testsupport.HangLimit;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** A client of a gateway, which fails the test for any JSON that the gateway's own description does not allow. */
final class DescribedGateway {
    private static final String ID = "https://unibus.invalid/openapi.yaml";

    private final JsonNode description;
    private final String url;
    private final String token;
    private final SchemaRegistry schemas;

    DescribedGateway(String url, String token) throws IOException {
        this.url = url;
        this.token = token;
        String yaml = new String(send("GET /openapi.yaml", "").getInputStream().readAllBytes(), UTF_8);
        this.description = new YAMLMapper().readTree(yaml);
        // Closed here, so that a field without a description fails.
        String closed = yaml.replace("\n      properties:", "\n      additionalProperties: false\n      properties:");
        this.schemas = SchemaRegistry.withDefaultDialect(
                SpecificationVersion.DRAFT_2020_12, builder -> builder.schemas(Map.of(ID, closed)));
    }

    HttpURLConnection send(String request, String body, String... headers) throws IOException {
        return send(request, body.getBytes(UTF_8), headers);
    }

    /** Sends a request such as {@code GET /rooms}. A body has the default type of curl. */
    HttpURLConnection send(String request, byte[] body, String... headers) throws IOException {
        String[] words = request.split(" ", 2);
        HttpURLConnection http =
                (HttpURLConnection) URI.create(url + words[1]).toURL().openConnection();
        http.setRequestMethod(words[0]);
        http.setReadTimeout(HangLimit.MILLIS);
        http.setRequestProperty("Authorization", "Bearer " + token);
        for (int i = 0; i < headers.length; i += 2) {
            http.setRequestProperty(headers[i], headers[i + 1]);
        }
        if (body.length > 0) {
            http.setDoOutput(true);
            http.getOutputStream().write(body);
        }
        return http;
    }

    JsonMap ok(String request) throws IOException {
        return ok(request, "");
    }

    JsonMap ok(String request, String body) throws IOException {
        HttpURLConnection http = send(request, body);
        String text = textOf(http);
        assertThat(http.getResponseCode()).as("%s: %s", request, text).isEqualTo(200);
        return described(content(request).at("/application~1json/schema/$ref").asString(), text);
    }

    /** Returns the status and the code of a refusal. */
    String refusal(String request, String body, String... headers) throws IOException {
        HttpURLConnection http = send(request, body, headers);
        assertThat(http.getContentType()).isEqualTo("application/problem+json");
        return http.getResponseCode() + " "
                + described("#/components/schemas/Problem", textOf(http)).requiredText("code");
    }

    /** Announces a body without sending it, and returns the status line. */
    String statusForLength(String request, long length) throws IOException {
        URI address = URI.create(url);
        try (Socket socket = new Socket(address.getHost(), address.getPort())) {
            socket.setSoTimeout(HangLimit.MILLIS);
            String head = "%s HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n";
            socket.getOutputStream()
                    .write(head.formatted(request, address.getAuthority(), token, length)
                            .getBytes(UTF_8));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
        }
    }

    private static String textOf(HttpURLConnection http) throws IOException {
        try (InputStream body = http.getResponseCode() < 400 ? http.getInputStream() : http.getErrorStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    Events events(String request, String... headers) throws IOException {
        return new Events(request, send(request, "", headers));
    }

    private JsonNode content(String request) {
        Route route = Route.ALL.stream()
                .filter(each ->
                        request.matches(each.method() + " " + each.path().replaceAll("\\{\\w+}", "[^/]+") + "(\\?.*)?"))
                .findFirst()
                .orElseThrow();
        return operation(route).at("/responses/200/content");
    }

    private JsonNode operation(Route route) {
        return description.path("paths").path(route.path()).path(route.method().toLowerCase(Locale.ROOT));
    }

    private JsonMap described(String schema, String json) {
        assertThat(schema).startsWith("#/components/schemas/");
        assertThat(schemas.getSchema(SchemaLocation.of(ID + schema)).validate(json, InputFormat.JSON))
                .as(json)
                .isEmpty();
        return (JsonMap) Json.parse(json);
    }

    /** A stream of server-sent events that is in effect. */
    final class Events implements AutoCloseable {
        final String path;
        String lastId = "";

        private final HttpURLConnection http;
        private final BufferedReader lines;
        private final String itemSchema;

        private Events(String request, HttpURLConnection http) throws IOException {
            this.http = http;
            this.lines = new BufferedReader(new InputStreamReader(http.getInputStream(), UTF_8));
            this.itemSchema =
                    content(request).at("/text~1event-stream/x-item/$ref").asString();
            this.path = "/streams/" + next("open").requiredText("stream");
        }

        JsonMap item() throws IOException {
            return described(itemSchema, next("message").toString());
        }

        JsonMap next(String event) throws IOException {
            Map<String, String> fields = new HashMap<>(Map.of("event", "message"));
            for (String line = lines.readLine();
                    !line.isEmpty() || !fields.containsKey("data");
                    line = lines.readLine()) {
                String[] field = line.split(": ", 2);
                fields.put(field[0], field[field.length - 1]);
            }
            assertThat(fields).containsEntry("event", event);
            lastId = fields.getOrDefault("id", lastId);
            return (JsonMap) Json.parse(Objects.requireNonNull(fields.get("data")));
        }

        @Override
        public void close() {
            http.disconnect();
        }
    }
}
