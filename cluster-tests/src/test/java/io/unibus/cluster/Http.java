package io.unibus.cluster;

import io.unibus.protocol.Headers;
import io.unibus.protocol.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Sends plain requests, for routes that the client library does not know. */
public final class Http {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private Http() {}

    public record Answer(int status, String body) {
        public JsonObject json() {
            return JsonObject.parse(body.getBytes(StandardCharsets.UTF_8));
        }
    }

    public static Answer get(URI node, String path) {
        return send(HttpRequest.newBuilder(node.resolve(path)));
    }

    /** Shows the token in a data directory. A node of 0.7.0 has none, and sends all fields only with the header of the level. */
    public static Answer getAsOperator(URI node, Path dataDirectory, String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(node.resolve(path)).header(Headers.API_LEVEL, "5");
        try {
            request.header(
                    "Authorization",
                    "Bearer "
                            + Files.readString(dataDirectory.resolve("host.token"))
                                    .strip());
        } catch (IOException e) {
            // the node is down, or of 0.7.0
        }
        return send(request);
    }

    private static Answer send(HttpRequest.Builder builder) {
        HttpRequest request = builder.timeout(LIMIT).build();
        try {
            var response = CLIENT.send(request, BodyHandlers.ofString());
            return new Answer(response.statusCode(), response.body());
        } catch (IOException e) {
            return new Answer(0, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    public static boolean isReady(URI node) {
        return get(node, "/readyz").status() == 200;
    }
}
