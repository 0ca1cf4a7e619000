package io.unibus.node.http.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.unibus.node.http.HttpServer;
import io.unibus.node.http.Peers;
import io.unibus.node.http.RawConnection;
import io.unibus.node.http.ServerParts;
import io.unibus.store.MemoryStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/**
 * Tests that the end of a request is never ambiguous. Each row sends a request, directly followed by a second one. If a
 * proxy and the node disagreed on the end of the first, a client could send requests in the name of another. So the
 * node must refuse an ambiguous request, and answer nothing after it.
 */
class RequestFramingFilterIT {
    private static final String SECOND = "GET /livez HTTP/1.1\\r\\nHost: 127.0.0.1\\r\\n\\r\\n";
    private static final Pattern ANSWER = Pattern.compile("HTTP/1\\.[01] [0-9]{3} ");
    private static final Duration LONG = Duration.ofHours(1);
    private static final HttpLimits LIMITS = new HttpLimits(LONG, LONG, Duration.ofMillis(100), LONG, LONG, LONG);

    @SuppressWarnings("NullAway.Init")
    private static HttpServer server;

    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

    @BeforeAll
    static void start(@TempDir Path dataDir) {
        MemoryStore store = new MemoryStore();
        Peers.addTo(store);
        server = new ServerParts(store, dataDir).server(LIMITS);
        server.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void listen() {
        logged.start();
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).addAppender(logged);
    }

    @AfterEach
    void nothingIsAFaultOfTheNode() {
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).detachAppender(logged);
        assertThat(logged.list).noneMatch(event -> event.getLevel().isGreaterOrEqual(Level.WARN));
    }

    @ParameterizedTest(name = "{1}, {2}")
    @CsvSource(delimiter = '|', textBlock = """
        1.1 | Content-Length: 18446744073709551616                          | ''
        1.1 | Content-Length: 18446744073709551618                          | []
        1.1 | Content-Length: 18446744073709551615                          | []
        1.1 | Content-Length: 9223372036854775808                           | []
        1.1 | Content-Length: 1000000000000000                              | []
        1.1 | Content-Length: +2                                            | []
        1.1 | Content-Length: -2                                            | []
        1.1 | Content-Length: 0x2                                           | []
        1.1 | Content-Length: 2, 2                                          | []
        1.1 | Content-Length: 2 2                                           | []
        1.1 | Content-Length:                                               | []
        1.1 | Content-Length: 2\\r\\nContent-Length: 2                      | []
        1.1 | Content-Length: 0\\r\\nContent-Length: 2                      | []
        1.1 | Content-Length : 2                                            | []
        1.1 | Content-Length: 2\\r\\nTransfer-Encoding: chunked             | 0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: chunked\\r\\nContent-Length: 5             | 0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: gzip, chunked                              | 0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: chunked, chunked                           | 0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: chunked\\r\\nTransfer-Encoding: chunked    | 0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: identity                                   | 0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: xchunked                                   | 0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: gzip                                       | 0\\r\\n\\r\\n
        1.1 | Transfer-Encoding:                                            | 0\\r\\n\\r\\n
        1.1 | Transfer-Encoding : chunked                                   | 0\\r\\n\\r\\n
        1.0 | Transfer-Encoding: chunked\\r\\nConnection: keep-alive        | 0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: chunked                                    | 2g\\r\\n[]\\r\\n0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: chunked                                    | +0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: chunked                                    | -0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: chunked                                    | 0x0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: chunked                                    | 0x2\\r\\n[]\\r\\n0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: chunked                                    | ' 0\\r\\n\\r\\n'
        1.1 | Transfer-Encoding: chunked                                    | \\r\\n\\r\\n
        1.1 | Transfer-Encoding: chunked                                    | 100000002\\r\\n[]\\r\\n0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: chunked                                    | 2;a=b\\r\\n[]\\r\\n0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: chunked                                    | 2\\n[]\\r\\n0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: chunked                                    | 2\\r\\n[]\\n0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: chunked                                    | 2\\r\\n[]xx\\r\\n0\\r\\n\\r\\n
        1.1 | Transfer-Encoding: chunked                                    | 2\\r\\n[]\\r\\n0\\r\\nHost: b\\r\\n\\r\\n
        1.1 | Transfer-Encoding: chunked                                    | 2\\r\\n[]\\r\\n0\\n\\n
        """)
    void requestWhoseEndIsDoubtfulIsRefusedAndNothingAfterItIsAnswered(String version, String fields, String body)
            throws IOException {
        String answers = answers("POST /rooms HTTP/" + version, fields, body);
        assertThat(ANSWER.split(answers, -1)).as(answers).hasSizeLessThanOrEqualTo(2);
        if (!answers.isEmpty()) {
            assertThat(answers)
                    .startsWith("HTTP/" + version + " 400 Bad Request\r\n")
                    .containsIgnoringCase("\r\nconnection: close\r\n");
        }
    }

    @ParameterizedTest(name = "{0}, {1}")
    @CsvSource(delimiter = '|', textBlock = """
        Content-Length: 2                  | []
        Content-Length: 000000000000002    | []
        Content-Length: 0                  | ''
        Content-Type: application/json     | ''
        Transfer-Encoding: chunked         | 2\\r\\n[]\\r\\n0\\r\\n\\r\\n
        Transfer-Encoding: CHUNKED         | 0002\\r\\n[]\\r\\n0\\r\\n\\r\\n
        Transfer-Encoding: chunked         | 1\\r\\n[\\r\\n1\\r\\n]\\r\\n000\\r\\n\\r\\n
        Transfer-Encoding: chunked         | A\\r\\n[        ]\\r\\n0\\r\\n\\r\\n
        """)
    void requestWithOneEndIsAnsweredAndSoIsTheNext(String fields, String body) throws IOException {
        String answers = answers("POST /rooms HTTP/1.1", fields, body);
        assertThat(ANSWER.split(answers, -1)).as(answers).hasSize(3);
        assertThat(answers).contains("HTTP/1.1 200 OK\r\n");
    }

    /** Returns all answers until the connection is closed. */
    private static String answers(String line, String fields, String body) throws IOException {
        try (RawConnection connection = RawConnection.to(server.url())) {
            String request = line + "\\r\\nHost: 127.0.0.1\\r\\nUnibus-Endpoint: " + Peers.ALICE.nkey() + "\\r\\n"
                    + fields + "\\r\\n\\r\\n" + body + SECOND;
            return connection
                    .send(request.replace("\\r", "\r").replace("\\n", "\n"))
                    .readAll();
        }
    }
}
