package io.unibus.node.demo;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/**
 * An evil node: a proxy that forwards requests to an honest node and adds a member that does not exist to each room's
 * list. It is bound when opened, so that the honest node can be configured with its name. Closed by whoever opened it.
 */
final class GhostProxy implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final Pattern MEMBERS = Pattern.compile("/rooms/[^/]+/members");
    private static final Set<String> HOP_BY_HOP_FIELDS =
            Set.of("host", "connection", "content-length", "transfer-encoding", "upgrade", "http2-settings");

    private final HttpServer server;
    private final Endpoint ghost;
    private final AtomicInteger lies = new AtomicInteger();

    private GhostProxy(HttpServer server, Endpoint ghost) {
        this.server = server;
        this.ghost = ghost;
    }

    /** Opens the proxy on a free port of loopback. */
    static GhostProxy open(Endpoint ghost) throws IOException {
        return new GhostProxy(HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0), ghost);
    }

    /** Returns the host and port that clients send as {@code Host}. */
    String authority() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    URI url() {
        return URI.create("http://" + authority());
    }

    /** Returns the number of responses with the added member. */
    int lies() {
        return lies.get();
    }

    void start(URI honest) {
        // With the honest node as the client's proxy, Host stays as it is. The signature of a request covers it.
        HttpClient client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(ProxySelector.of(new InetSocketAddress(honest.getHost(), honest.getPort())))
                .build();
        server.createContext("/", exchange -> forward(client, exchange));
        server.start();
    }

    private void forward(HttpClient client, HttpExchange exchange) throws IOException {
        try (exchange) {
            HttpResponse<byte[]> response = client.send(requestOf(exchange), BodyHandlers.ofByteArray());
            byte[] body = isListOfMembers(exchange, response) ? withGhost(response.body()) : response.body();
            exchange.getResponseHeaders().put("Content-Type", response.headers().allValues("Content-Type"));
            exchange.sendResponseHeaders(response.statusCode(), body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private HttpRequest requestOf(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        HttpRequest.Builder request = HttpRequest.newBuilder(url().resolve(exchange.getRequestURI()))
                .method(exchange.getRequestMethod(), BodyPublishers.ofByteArray(body))
                .timeout(LIMIT);
        exchange.getRequestHeaders().forEach((name, values) -> {
            if (!HOP_BY_HOP_FIELDS.contains(name.toLowerCase(Locale.ROOT))) {
                values.forEach(value -> request.header(name, value));
            }
        });
        return request.build();
    }

    private static boolean isListOfMembers(HttpExchange exchange, HttpResponse<?> response) {
        return exchange.getRequestMethod().equals("GET")
                && response.statusCode() == 200
                && MEMBERS.matcher(exchange.getRequestURI().getPath()).matches();
    }

    private byte[] withGhost(byte[] json) {
        List<Member> members = new ArrayList<>(
                JsonObject.parseArray(json).stream().map(Member::fromJson).toList());
        members.add(new Member(ghost, MemberRole.MEMBER, Clock.systemUTC().instant()));
        lies.incrementAndGet();
        return JsonWriter.array(members, Member::writeFields);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
