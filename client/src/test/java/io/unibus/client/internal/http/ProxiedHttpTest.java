package io.unibus.client.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpServer;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ProxiedHttpTest {
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private volatile int proxyStatus = 200;
    private volatile int directStatus = 200;
    private final HttpServer node = serve("node", () -> directStatus);
    private final HttpServer proxy = serve("proxy", () -> proxyStatus);
    private final NodeHttp http;

    ProxiedHttpTest() throws IOException {
        URI url = URI.create("http://127.0.0.1:" + node.getAddress().getPort());
        HttpProxy way = new HttpProxy(proxy.getAddress(), Optional.of("Basic secret"));
        ProxiedHttp transport = new ProxiedHttp(
                url,
                way,
                new ConnectionPool(url, Optional.of(way), Optional.empty(), HangLimit.DURATION, HangLimit.DURATION),
                new ConnectionPool(url, Optional.empty(), Optional.empty(), HangLimit.DURATION, HangLimit.DURATION));
        http = new NodeHttp(url, Optional.empty(), HangLimit.DURATION, transport::send);
    }

    private HttpServer serve(String name, IntSupplier status) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String login = exchange.getRequestHeaders().containsKey("Proxy-Authorization") ? " with login" : "";
            requests.add(name + " " + exchange.getRequestURI().getPath() + login);
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.getResponseHeaders().add("Proxy-Authenticate", "Basic");
            exchange.sendResponseHeaders(status.getAsInt(), -1);
            exchange.close();
        });
        server.start();
        return server;
    }

    @AfterEach
    void stop() {
        node.stop(0);
        proxy.stop(0);
    }

    @Test
    void proxyIsUsedUntilItIsGone() {
        http.post("/a");
        http.post("/b");
        proxy.stop(0);
        http.post("/c");

        assertThat(requests)
                .containsExactly("proxy /livez with login", "proxy /a with login", "proxy /b with login", "node /c");
    }

    @ParameterizedTest
    @ValueSource(ints = {302, 403, 407, 503})
    void proxyThatRefusesIsAskedOnce(int status) {
        proxyStatus = status;
        http.post("/a");
        http.post("/b");

        assertThat(requests).containsExactly("proxy /livez with login", "node /a", "node /b");
    }

    @Test
    void writeThatMayHavePassedIsNotRepeated() {
        http.post("/a");
        proxyStatus = 504;

        assertThatExceptionOfType(OutcomeUnknownException.class).isThrownBy(() -> http.post("/b"));
        http.post("/c");
        assertThat(requests).doesNotContain("node /b").endsWith("node /c");
    }

    @Test
    void proxyIsTriedAgainAfterAFirewallHasAnsweredInPlaceOfTheNode() {
        proxyStatus = 503;
        directStatus = 403;
        assertThatExceptionOfType(ProblemException.class).isThrownBy(() -> http.post("/a"));

        proxyStatus = 200;
        http.post("/b");
        assertThat(requests).endsWith("proxy /b with login");
    }

    @Test
    void failureOfBothWaysHasBothReasonsAndTheProxyIsTriedAgain() {
        proxyStatus = 407;
        node.stop(0);

        assertThatExceptionOfType(UnreachableException.class)
                .isThrownBy(() -> http.post("/a"))
                .withMessageContainingAll("through the proxy", "407", "directly: connection refused")
                .withMessageNotContaining("secret");
        proxyStatus = 200;
        http.post("/b");
        assertThat(requests).endsWith("proxy /b with login");
    }
}
