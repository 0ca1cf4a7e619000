package io.unibus.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.unibus.client.FakeRoutes.Answer;
import io.unibus.client.FakeRoutes.Request;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Headers;
import io.unibus.protocol.RoomId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

/**
 * {@link FakeRoutes} behind real HTTP on a loopback port, with faults on request. Handles one request at a time.
 */
public final class FakeNode implements AutoCloseable {
    /** The pseudo status of a successful answer whose body stops after its first byte. */
    private static final int STALLED = -200;

    private final HttpServer server;
    private final FakeRoutes routes = new FakeRoutes();
    private final List<Fault> faults = new CopyOnWriteArrayList<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<Request> delayed = new CopyOnWriteArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    private FakeNode(HttpServer server) {
        this.server = server;
    }

    public static FakeNode start() throws IOException {
        // Otherwise each answer waits 40 ms for a delayed acknowledgement of its header.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        FakeNode node = new FakeNode(server);
        server.createContext("/", node::handle);
        server.start();
        return node;
    }

    public URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    @Override
    public void close() {
        closed.countDown();
        server.stop(0);
    }

    /** Returns the requests so far, like {@code POST /rooms as U…}. */
    public List<String> requests() {
        return requests;
    }

    public List<String> writes() {
        return requests.stream().filter(line -> !line.startsWith("GET ")).toList();
    }

    /** Adds a room without a request, for example one of an earlier version. */
    public FakeRoom add(FakeRoom room) {
        return routes.add(room);
    }

    FakeRoom room(RoomId id) {
        return routes.room(id);
    }

    /** Carries out the next request that begins with {@code prefix}, and loses the answer. */
    public void loseAnswerTo(String prefix) {
        faults.add(new Fault(prefix, request -> {
            routes.answer(request);
            return Optional.empty();
        }));
    }

    /** Loses the next request that begins with {@code prefix} before it is carried out. */
    void lose(String prefix) {
        faults.add(new Fault(prefix, request -> Optional.empty()));
    }

    /** Does not answer the next request that begins with {@code prefix}; {@link #landDelayed} carries it out later. */
    void delay(String prefix) {
        faults.add(new Fault(prefix, request -> {
            delayed.add(request);
            return Optional.empty();
        }));
    }

    void landDelayed() {
        delayed.forEach(routes::answer);
        delayed.clear();
    }

    /** Keeps the next request that begins with {@code prefix} waiting for an answer that never comes. */
    public void hang(String prefix) {
        faults.add(new Fault(prefix, request -> {
            awaitClose();
            return Optional.empty();
        }));
    }

    private void awaitClose() {
        try {
            closed.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs {@code event} just before the next request that begins with {@code prefix} is carried out. */
    void before(String prefix, Runnable event) {
        faults.add(new Fault(prefix, request -> {
            event.run();
            return Optional.of(routes.answer(request));
        }));
    }

    /** Answers the next request that begins with {@code prefix} with this, without carrying it out. */
    public void answerWith(String prefix, int status, String contentType, String body) {
        faults.add(new Fault(prefix, request -> Optional.of(new Answer(status, contentType, body.getBytes(UTF_8)))));
    }

    /** Answers the next request that begins with {@code prefix} with this page of a list and a link to the next one. */
    public void answerWithPage(String prefix, String body, String link) {
        faults.add(new Fault(
                prefix,
                request -> Optional.of(new Answer(200, "application/json", body.getBytes(UTF_8), Optional.of(link)))));
    }

    /** Answers the next request that begins with {@code prefix} with the headers and half of the body. */
    public void stall(String prefix) {
        faults.add(new Fault(
                prefix, request -> Optional.of(new Answer(STALLED, "application/json", new byte[] {'{'}))));
    }

    private record Fault(String prefix, Behaviour behaviour) {}

    private interface Behaviour {
        /** Returns the answer; empty to end the connection without one. */
        Optional<Answer> to(Request request);
    }

    private void handle(HttpExchange exchange) {
        try (exchange) {
            Request request = read(exchange);
            String line = request.method() + " " + exchange.getRequestURI();
            requests.add(line + " as " + request.caller());
            Optional<Answer> answer = behaviour(line).to(request);
            if (answer.isPresent()) {
                write(exchange, answer.get());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Behaviour behaviour(String line) {
        for (Fault fault : faults) {
            if ((line + " ").startsWith(fault.prefix())) {
                faults.remove(fault);
                return fault.behaviour();
            }
        }
        return request -> Optional.of(routes.answer(request));
    }

    private static Request read(HttpExchange exchange) throws IOException {
        return Request.of(
                exchange.getRequestMethod(),
                exchange.getRequestURI(),
                Endpoint.parse(exchange.getRequestHeaders().getFirst(Headers.ENDPOINT)),
                exchange.getRequestBody().readAllBytes());
    }

    private void write(HttpExchange exchange, Answer answer) throws IOException {
        if (answer.status() == STALLED) {
            exchange.sendResponseHeaders(200, 2L * answer.body().length);
            exchange.getResponseBody().write(answer.body());
            exchange.getResponseBody().flush();
            awaitClose();
            return;
        }
        exchange.getResponseHeaders().set("Content-Type", answer.contentType());
        answer.link().ifPresent(link -> exchange.getResponseHeaders().set("Link", link));
        exchange.sendResponseHeaders(answer.status(), answer.body().length == 0 ? -1 : answer.body().length);
        exchange.getResponseBody().write(answer.body());
    }
}
