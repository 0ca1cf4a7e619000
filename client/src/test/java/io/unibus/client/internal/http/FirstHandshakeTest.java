package io.unibus.client.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.UnreachableException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class FirstHandshakeTest {
    private final AtomicInteger attempts = new AtomicInteger();

    private void failToReach(NodeHttp node) {
        assertThatThrownBy(() -> node.get("/readyz")).isInstanceOf(UnreachableException.class);
    }

    private NodeHttp silent(String url) {
        return new NodeHttp(URI.create(url), Optional.empty(), Duration.ofMinutes(1), request -> {
            attempts.incrementAndGet();
            throw new ConnectTimeoutException();
        });
    }

    @Test
    void onlyTheFirstTlsConnectionGetsFurtherAttempts() {
        NodeHttp node = silent("https://127.0.0.1:1");
        failToReach(node);
        assertThat(attempts).hasValue(4);
        failToReach(node);
        failToReach(silent("http://127.0.0.1:1"));
        assertThat(attempts).hasValue(6);
    }
}
