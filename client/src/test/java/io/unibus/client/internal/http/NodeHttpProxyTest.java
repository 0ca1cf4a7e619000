package io.unibus.client.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpServer;
import io.unibus.client.ClientException;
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
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeHttpProxyTest {
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private volatile int proxyStatus = 200;
    private volatile String type = "text/plain";
    private final HttpServer node = serve("node", () -> 200);
    private final HttpServer proxy = serve("proxy", () -> proxyStatus);
    private final NodeHttp http;

    NodeHttpProxyTest() throws IOException {
        http = client("http");
    }

    private NodeHttp client(String scheme) {
        return new NodeHttp(
                URI.create(scheme + "://127.0.0.1:" + node.getAddress().getPort()),
                Optional.empty(),
                Optional.empty(),
                Optional.of(new HttpProxy(proxy.getAddress(), Optional.of("Basic secret"))),
                HangLimit.DURATION,
                HangLimit.DURATION);
    }

    private HttpServer serve(String name, IntSupplier status) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String login = exchange.getRequestHeaders().containsKey("Proxy-Authorization") ? " with login" : "";
            requests.add(name + " " + exchange.getRequestURI().getPath() + login);
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.getResponseHeaders().add("Proxy-Authenticate", "Basic");
            exchange.getResponseHeaders().add("Content-Type", type);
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
    void proxyGetsEachRequestAndNothingElse() {
        http.post("/a");
        http.post("/b");

        assertThat(requests).containsExactly("proxy /a with login", "proxy /b with login");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void proxyThatIsGoneIsNamedAndNotBypassed(String scheme) {
        NodeHttp client = client(scheme);
        proxy.stop(0);

        assertNamesProxy(UnreachableException.class, () -> client.post("/a"));
        assertThat(requests).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {302, 403, 407, 503})
    void proxyThatRefusesIsNamedAndNotBypassed(int status) {
        proxyStatus = status;

        assertNamesProxy(ProblemException.class, () -> http.get("/a"));
        assertThat(requests).containsExactly("proxy /a with login");
    }

    @Test
    void pageOfAProxyIsNoSuccess() {
        type = "text/html";

        assertThatExceptionOfType(ClientException.class)
                .isThrownBy(() -> http.post("/a"))
                .withMessageContaining("add 127.0.0.1 to NO_PROXY");
    }

    @Test
    void refusalOfANodeIsNotBlamedOnTheProxy() {
        proxyStatus = 413;
        type = "application/problem+json";

        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> http.get("/a"))
                .withMessageNotContaining("No node has answered");
    }

    @Test
    void writeThatMayHavePassedIsNotRepeated() {
        proxyStatus = 504;

        assertNamesProxy(OutcomeUnknownException.class, () -> http.post("/a"));
        assertThat(requests).containsExactly("proxy /a with login");
    }

    private void assertNamesProxy(Class<? extends Exception> type, ThrowingCallable request) {
        assertThatExceptionOfType(type)
                .isThrownBy(request)
                .withMessageContainingAll(":" + proxy.getAddress().getPort() + " was used", "add 127.0.0.1 to NO_PROXY")
                .withMessageNotContaining("secret");
    }
}
