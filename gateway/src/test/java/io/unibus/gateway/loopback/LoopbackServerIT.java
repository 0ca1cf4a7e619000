package io.unibus.gateway.loopback;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LoopbackServerIT {
    private static final String TOKEN = "0123456789abcdef";
    private static final String ADMITTED = "Host: localhost\r\nAuthorization: Bearer " + TOKEN + "\r\n";
    private static final String LAST_CHUNK = "\r\n0\r\n\r\n";

    private final Semaphore gone = new Semaphore(0);
    private final Semaphore steps = new Semaphore(0);

    @SuppressWarnings("NullAway.Init")
    private LoopbackServer server;

    @BeforeEach
    void start() throws IOException {
        start(new LoopbackServer.Limits(8, 16, Duration.ofHours(1)));
    }

    private void start(LoopbackServer.Limits limits) throws IOException {
        server = LoopbackServer.start(
                LoopbackAddress.parse("127.0.0.1:0"), limits, new BearerToken(TOKEN), this::handle);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void handle(Exchange exchange) throws IOException, InterruptedException {
        exchange.onGone(gone::release);
        byte[] body = exchange.body().readAllBytes();
        switch (exchange.path()) {
            case "/echo" -> exchange.respond(200, "text/plain", body);
            case "/refused" -> exchange.respond(400);
            case "/silent" -> new CountDownLatch(1).await();
            case "/flood" -> {
                exchange.start(200);
                while (!exchange.isGone()) {
                    exchange.write(new byte[65_536]);
                }
            }
            default -> {
                exchange.start(200);
                steps.acquire();
                exchange.write("first".getBytes(UTF_8));
                steps.acquire();
                if (exchange.path().equals("/broken")) {
                    throw new HttpProblem(502, "failed", "It failed.");
                }
            }
        }
    }

    @Test
    void onlyLoopbackAddressesAreAccepted() {
        for (String text : new String[] {"127.0.0.1:80", "127.9.0.255:0", "[::1]:8421", "localhost:1"}) {
            assertThat(LoopbackAddress.parse(text)).hasToString(text);
        }
        for (String text : new String[] {"0.0.0.0:80", ":80", "[::]:80", "127.0.0.1.example:80", "127.0.0.256:80"}) {
            assertThatThrownBy(() -> LoopbackAddress.parse(text)).hasMessageContaining("not a loopback address");
        }
        for (String text : new String[] {"8421", "127.0.0.1", "127.0.0.1:65536", "http://127.0.0.1:80", ""}) {
            assertThatThrownBy(() -> LoopbackAddress.parse(text)).hasMessageContaining("not HOST:PORT");
        }
    }

    @Test
    void requestWithoutTheTokenOrFromElsewhereIsRefused() throws IOException {
        assertThat(ask("Host: localhost\r\n")).contains(" 401 ", "WWW-Authenticate: Bearer", "no token");
        assertThat(ask(ADMITTED.replace("def", "de"))).contains(" 401 ", "is wrong");
        assertThat(ask(ADMITTED.replace("localhost", "localhost.example"))).contains(" 403 ", "foreign-host");
        for (String origin : new String[] {"http://page.example", "null", "http://localhost:3000", ""}) {
            assertThat(ask(ADMITTED + "Origin: " + origin + "\r\n")).contains(" 403 ", "foreign-origin");
        }
        assertThat(ask(ADMITTED + "Origin: http://localhost\r\n")).contains(" 200 ");
    }

    @Test
    void unreadableHeadIsExplainedAlsoAfterAnotherRequest() throws IOException {
        assertThat(ask(ADMITTED + "Large: " + "x".repeat(32 * 1024) + "\r\n"))
                .contains(" 400 ", "invalid-request", "at most 32 KiB");
        try (Socket client = send("/echo", ADMITTED)) {
            assertThat(readThrough(client, "\r\n\r\n")).contains(" 200 ");
            write(client, "GET /echo HTTP/1.1\r\nno field\r\n\r\n");
            assertThat(readThrough(client, "}\n")).contains(" 400 ", "Name: value");
        }
    }

    @Test
    void emptyRefusalOfAHandlerStaysEmpty() throws IOException {
        try (Socket client = send("/refused", ADMITTED + "Connection: close\r\n")) {
            assertThat(readThrough(client, "\r\n\r\n")).contains(" 400 ", "Content-Length: 0");
        }
    }

    @Test
    void largeBodyIsRefusedBeforeItsEnd() throws IOException {
        assertThat(ask(ADMITTED + "Content-Length: 9\r\nExpect: 100-continue\r\n"))
                .startsWith("HTTP/1.1 413 ");
        try (Socket client = send("/echo", ADMITTED + "Transfer-Encoding: chunked\r\n")) {
            write(client, "9\r\n123456789\r\n");
            assertThat(readThrough(client, "}\n")).contains(" 413 ", "too-large");
        }
    }

    @Test
    void connectionServesOneRequestAfterAnother() throws IOException {
        try (Socket client = send("/parts", ADMITTED)) {
            assertThat(readThrough(client, "\r\n\r\n")).contains(" 200 ");
            steps.release();
            assertThat(readThrough(client, "first")).endsWith("first");
            steps.release();
            assertThat(readThrough(client, LAST_CHUNK)).endsWith(LAST_CHUNK);
            write(client, "POST /echo HTTP/1.1\r\n" + ADMITTED + "Content-Length: 4\r\nExpect: 100-continue\r\n\r\n");
            assertThat(readThrough(client, "\r\n\r\n")).contains(" 100 ");
            write(client, "ping");
            assertThat(readThrough(client, "ping")).contains(" 200 ").endsWith("ping");
        }
        assertThat(gone.availablePermits()).isZero();
    }

    @Test
    void failureAfterTheFirstPartBreaksTheAnswer() throws IOException {
        steps.release(2);
        try (Socket client = send("/broken", ADMITTED)) {
            assertThat(readThrough(client, LAST_CHUNK)).contains("first").doesNotContain(LAST_CHUNK);
        }
    }

    @Test
    void closingTheServerBreaksTheAnswer() throws IOException {
        try (Socket client = send("/parts", ADMITTED)) {
            readThrough(client, "\r\n\r\n");
            server.close();
            assertThat(readThrough(client, LAST_CHUNK)).isEmpty();
        }
    }

    @Test
    void goneClientIsNoticedWhileNothingIsWritten() throws Exception {
        send("/silent", ADMITTED).close();
        assertThat(gone.tryAcquire(HangLimit.SECONDS, SECONDS)).isTrue();
        try (Socket client = send("/parts", ADMITTED)) {
            readThrough(client, "\r\n\r\n");
        }
        assertThat(gone.tryAcquire(HangLimit.SECONDS, SECONDS)).isTrue();
    }

    @Test
    void idleClientIsDropped() throws Exception {
        server.close();
        start(new LoopbackServer.Limits(8, 16, Duration.ofMillis(500)));
        try (Socket sender = send("/echo", ADMITTED + "Content-Length: 4\r\n");
                Socket reader = send("/flood", ADMITTED)) {
            assertThat(gone.tryAcquire(2, HangLimit.SECONDS, SECONDS)).isTrue();
            assertThat(sender.getInputStream().read()).isEqualTo(-1);
            assertThat(readThrough(reader, "\r\n\r\n")).contains(" 200 ");
        }
    }

    @Test
    void requestBeyondTheLimitIsToldToComeBack() throws IOException {
        server.close();
        start(new LoopbackServer.Limits(8, 1, Duration.ofHours(1)));
        try (Socket first = send("/parts", ADMITTED)) {
            readThrough(first, "\r\n\r\n");
            assertThat(ask(ADMITTED)).contains(" 503 ", "Retry-After: 1", "\"busy\"");
        }
    }

    private String ask(String headers) throws IOException {
        try (Socket client = send("/echo", headers + "Connection: close\r\n")) {
            return readThrough(client, "}\n");
        }
    }

    private Socket send(String path, String headers) throws IOException {
        Socket client = new Socket(
                InetAddress.getLoopbackAddress(), URI.create(server.url()).getPort());
        client.setSoTimeout(HangLimit.MILLIS);
        write(client, "POST " + path + " HTTP/1.1\r\n" + headers + "\r\n");
        return client;
    }

    private static void write(Socket client, String text) throws IOException {
        client.getOutputStream().write(text.getBytes(UTF_8));
    }

    /** Reads until the text has come, or the connection has ended. */
    private static String readThrough(Socket client, String end) throws IOException {
        StringBuilder text = new StringBuilder();
        int next;
        while (text.indexOf(end) < 0 && (next = client.getInputStream().read()) >= 0) {
            text.append((char) next);
        }
        return text.toString();
    }
}
