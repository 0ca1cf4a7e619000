package io.unibus.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.unibus.node.TestNode;
import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomKey;
import io.unibus.protocol.RoomLinks;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;

/**
 * An evil node: an honest one behind a proxy that changes answers over HTTP, and messages on the bus, as it is told.
 * Its clients learn of no other node. The honest one has bus-auth {@code off}, so that nothing but the client refuses.
 * Closed by the test.
 */
final class EvilNode implements AutoCloseable {
    private static final Set<String> OF_THE_CONNECTION =
            Set.of("connection", "content-length", "host", "http2-settings", "transfer-encoding", "upgrade");

    private final HttpServer server;
    private final TestNode honest;
    private final EvilBus bus;
    private final HttpClient client = HttpClient.newHttpClient();
    private final Map<String, Lie> lies = new ConcurrentHashMap<>();
    private final Map<String, List<String>> headers = new ConcurrentHashMap<>();
    private final Set<String> hiddenPaths = ConcurrentHashMap.newKeySet();
    private final Queue<String> requests = new ConcurrentLinkedQueue<>();
    private final ByteArrayOutputStream passed = new ByteArrayOutputStream();

    private EvilNode(HttpServer server, TestNode honest) throws IOException {
        this.server = server;
        this.honest = honest;
        this.bus = EvilBus.before(URI.create(honest.bus()), passed::writeBytes);
    }

    static EvilNode before(TestNode honest) throws IOException {
        System.setProperty("sun.net.httpserver.nodelay", "true"); // otherwise each answer waits 40 ms
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        EvilNode node = new EvilNode(server, honest);
        node.repent();
        server.createContext("/", node::pass);
        server.start();
        return node;
    }

    URI http() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    EvilBus bus() {
        return bus;
    }

    /** Makes another answer out of the true one, even if that was a refusal. */
    interface Lie {
        byte[] tell(URI request, byte[] truth);
    }

    /**
     * Changes the answers to some requests from now on.
     *
     * @param requests a pattern for method and path, without a query, like {@code GET /rooms/.*}
     */
    void answer(String requests, Lie lie) {
        lies.put(requests, lie);
    }

    /** Gives a header another value in all answers that have it. */
    void header(String name, String value) {
        headers.put(name.toLowerCase(Locale.ROOT), List.of(value));
    }

    /** Lists other members of rooms. */
    void showMembers(UnaryOperator<List<Member>> lie) {
        answer(
                "GET /rooms/[^/]+/members",
                (request, truth) -> JsonWriter.array(
                        lie.apply(JsonObject.parseArray(truth).stream()
                                .map(Member::fromJson)
                                .toList()),
                        Member::writeFields));
    }

    /** Lists other rooms of members. */
    void showRooms(UnaryOperator<MemberRoom> lie) {
        answer(
                "GET /members/[^/]+/rooms",
                (request, truth) -> JsonWriter.array(
                        JsonObject.parseArray(truth).stream()
                                .map(MemberRoom::fromJson)
                                .map(lie)
                                .toList(),
                        MemberRoom::writeFields));
    }

    /** Lists no rooms, and answers for this one as for a room that does not exist. */
    void hide(RoomId room) {
        hiddenPaths.add("/rooms/" + room);
        answer("GET /members/[^/]+/rooms", (request, truth) -> "[]".getBytes(UTF_8));
    }

    /** Gives out another sealed key. */
    void showKey(UnaryOperator<RoomKey> lie) {
        answer(
                "GET /rooms/[^/]+/keys/[^/]+",
                (request, truth) ->
                        JsonWriter.object(lie.apply(RoomKey.fromJson(JsonObject.parse(truth)))::writeFields));
    }

    /** Shows these links as the whole chain of each room. */
    void showChain(List<EncodedLink> chain) {
        answer("GET /rooms/[^/]+/links", (request, truth) -> {
            int before = Math.min(Integer.parseInt(request.getQuery().replace("from=", "")) - 1, chain.size());
            return JsonWriter.object(new RoomLinks(chain.subList(before, chain.size()), false)::writeFields);
        });
    }

    /** Passes on the truth again, but with its own addresses for those of the honest node. */
    void repent() {
        lies.clear();
        headers.clear();
        hiddenPaths.clear();
        answer(
                "GET /nodes",
                (request, truth) -> new String(truth, UTF_8)
                        .replace(honest.http().toString(), http().toString())
                        .replace(honest.bus(), bus.url().toString())
                        .getBytes(UTF_8));
    }

    /** Returns the method and path of each request. */
    List<String> requests() {
        return List.copyOf(requests);
    }

    /** Returns the requests that wanted to change something. */
    List<String> writes() {
        return requests.stream().filter(request -> !request.startsWith("GET ")).toList();
    }

    /** Returns all that has passed so far: bodies of requests and answers, and what was said on the bus. */
    String passed() {
        return passed.toString(ISO_8859_1);
    }

    private void pass(HttpExchange exchange) throws IOException {
        try (exchange) {
            String request =
                    exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
            requests.add(request);
            HttpResponse<byte[]> response = ask(exchange);
            passed.writeBytes(response.body());
            Optional<Lie> lie = lies.entrySet().stream()
                    .filter(entry -> request.matches(entry.getKey()))
                    .map(Map.Entry::getValue)
                    .findFirst();
            byte[] body = lie.isPresent() ? lie.get().tell(exchange.getRequestURI(), response.body()) : response.body();
            response.headers().map().forEach((name, values) -> {
                if (isOfTheMessage(name)) {
                    exchange.getResponseHeaders().put(name, headers.getOrDefault(name, values));
                }
            });
            exchange.sendResponseHeaders(
                    lie.isPresent() ? 200 : response.statusCode(), body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private HttpResponse<byte[]> ask(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        passed.writeBytes(body);
        String path = exchange.getRequestURI().toString();
        URI target = URI.create(honest.http() + (hiddenPaths.contains(path) ? "/rooms/nowhere" : path));
        HttpRequest.Builder request = HttpRequest.newBuilder(target)
                .version(HttpClient.Version.HTTP_1_1)
                .method(
                        exchange.getRequestMethod(),
                        body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
        exchange.getRequestHeaders().forEach((name, values) -> {
            if (isOfTheMessage(name)) {
                values.forEach(value -> request.header(name, value));
            }
        });
        try {
            return client.send(request.build(), BodyHandlers.ofByteArray());
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    private static boolean isOfTheMessage(String header) {
        return !OF_THE_CONNECTION.contains(header.toLowerCase(Locale.ROOT));
    }

    @Override
    public void close() throws IOException {
        server.stop(0);
        bus.close();
    }
}
