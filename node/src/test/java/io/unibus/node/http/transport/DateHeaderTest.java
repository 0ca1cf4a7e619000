package io.unibus.node.http.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.undertow.server.HttpServerExchange;
import io.unibus.embeddednats.HostPort;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.xnio.OptionMap;

final class DateHeaderTest {
    @Test
    void dateGoesOnAfterAnotherServerOfTheProcessHasStopped() throws IOException {
        long first = dateOfNewServer();
        Polling.everyMillis(20).await("the next second", () -> System.currentTimeMillis() >= first + 1_000);

        assertThat(dateOfNewServer()).isGreaterThan(first);
    }

    private static long dateOfNewServer() throws IOException {
        try (HttpListeners listeners =
                new HttpListeners(1, 1, new AddressQuota(10), OptionMap.EMPTY, OptionMap.EMPTY)) {
            listeners.open(new HostPort("127.0.0.1", 0), Optional.empty(), HttpServerExchange::endExchange);
            int port = ((InetSocketAddress) listeners.infos().get(0).getAddress()).getPort();
            HttpURLConnection request = (HttpURLConnection)
                    URI.create("http://127.0.0.1:" + port).toURL().openConnection(Proxy.NO_PROXY);
            request.setReadTimeout(HangLimit.MILLIS);
            request.setRequestProperty("Connection", "close");
            return request.getDate();
        }
    }
}
