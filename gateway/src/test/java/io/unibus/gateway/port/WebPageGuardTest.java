package io.unibus.gateway.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WebPageGuardTest {
    private static final int PORT = 8000;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Host: 127.0.0.1:8000|Origin: https://example.com",
                "Host: 127.0.0.1:8000|origin: http://localhost.example.com:8000",
                "Host: 127.0.0.1:8000|Origin: null|Sec-Fetch-Site: cross-site",
                "Host: 127.0.0.1:8000|Origin: null",
                "Host: 127.0.0.1:8000|Sec-Fetch-Site: cross-site",
                "Host: example.com:8000",
                "Host: 0.0.0.0:8000"
            })
    void foreignPageIsRefusedHoweverLongItsRequestLineIs(String fields) {
        String filler = "a".repeat(100_000);
        for (String start : new String[] {"POST /", "GET /" + filler, filler + " /"}) {
            assertThatThrownBy(() -> admits(PORT, head(start, fields))).isInstanceOf(ProtocolException.class);
        }
    }

    @Test
    void reboundNameHasNoPortOnTheDefaultPort() {
        assertThatThrownBy(() -> admits(80, head("GET /", "Host: example.com"))).hasMessageContaining("Host");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Host: [::1]:8000",
                "Host: shop.example.com",
                "Host: bucket.localhost:8000|Sec-Fetch-Site: none",
                "Host: 127.0.0.1:8000|Origin: http://localhost:3000|Sec-Fetch-Site: cross-site",
                "Host: 127.0.0.1:8000|Origin: null|Sec-Fetch-Site: same-origin",
                "Host: 127.0.0.1:8000|Origin: app://local|Sec-Fetch-Site: cross-site",
                "Host: 127.0.0.1:8000|Origin: http://app.localhost|Sec-Fetch-Site: cross-site"
            })
    void programsAndLocalPagesPassWithAnyBody(String fields) throws ProtocolException {
        assertThat(admits(PORT, head("POST /", fields) + head("GET /", "Host: example.com:8000")))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\0\0\0\10",
                "\26\3\1",
                "*1\r\n",
                "GET /key\r\n",
                "SSH-2.0-client\r\n",
                "PRI * HTTP/2.0\r\n",
                "CONNECT example.com:8000 HTTP/1.1\r\nHost: example.com:8000\r\n",
                "GET http://example.com:8000/ HTTP/1.1\r\nHost: example.com:8000\r\n"
            })
    void otherProtocolsPassFromTheirFirstLine(String start) throws ProtocolException {
        assertThat(admits(PORT, start)).isTrue();
    }

    private static String head(String start, String fields) {
        return start + " HTTP/1.1\r\n" + fields.replace("|", "\r\n") + "\r\n\r\n";
    }

    /** Passes each byte by itself, as the smallest reads would. */
    private static boolean admits(int port, String text) throws ProtocolException {
        WebPageGuard guard = new WebPageGuard(port);
        for (byte each : text.getBytes(StandardCharsets.ISO_8859_1)) {
            guard.inspect(new byte[] {each});
        }
        return guard.isDone();
    }
}
