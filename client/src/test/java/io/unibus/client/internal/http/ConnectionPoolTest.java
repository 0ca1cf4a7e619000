package io.unibus.client.internal.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test plays the server, byte by byte. A bar stands for the end of a line. */
final class ConnectionPoolTest {
    private static final String HELLO = "HTTP/1.1 200 OK|Content-Length: 5||hello";
    private static final String CHUNKED = "HTTP/1.1 200 OK|Transfer-Encoding: Chunked||2;a=b|he|003|llo|0|Trailer: x||";

    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getAllByName("127.0.0.1")[0]);
    private final URI url = URI.create("http://127.0.0.1:" + server.getLocalPort());
    private final List<Socket> accepted = new CopyOnWriteArrayList<>();
    private final ExecutorService caller = Executors.newSingleThreadExecutor();
    private ConnectionPool pool =
            new ConnectionPool(url, Optional.empty(), Optional.empty(), HangLimit.DURATION, HangLimit.DURATION);

    ConnectionPoolTest() throws IOException {
        server.setSoTimeout(HangLimit.MILLIS);
    }

    @AfterEach
    void stop() throws IOException {
        caller.shutdownNow();
        server.close();
        for (Socket socket : accepted) {
            socket.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                HELLO,
                CHUNKED,
                "HTTP/1.1 103 Early Hints|Link: </a>||" + HELLO,
                "HTTP/1.1 200\ncontent-length:5\n\nhello"
            })
    void oneConnectionCarriesAnswersOfEachForm(String form) throws Exception {
        Socket socket = usedOnce(form);
        Future<NodeAnswer> second = ask("POST");
        answer(socket, form);

        assertThat(bodyOf(second)).isEqualTo("hello");
    }

    @Test
    void foldedLineContinuesItsHeader() throws IOException {
        assertThat(AnswerHead.readHeaders(new ByteArrayInputStream(bytesOf(" stray: 1|A:| b|\tc: d|E: f||"))))
                .isEqualTo(Map.of("a", List.of("b c: d"), "e", List.of("f")));
    }

    @Test
    void laterAddressIsTriedIfTheFirstRefuses() throws IOException {
        List<InetAddress> addresses = List.of(InetAddress.getAllByName("127.0.14.1")[0], server.getInetAddress());
        long deadline = System.nanoTime() + HangLimit.DURATION.toNanos();

        try (SocketChannel channel = HostDialer.connect(addresses, server.getLocalPort(), deadline)) {
            assertThat(channel.getRemoteAddress()).isEqualTo(server.getLocalSocketAddress());
        }
    }

    @Test
    void limitOfTheConnectNeverClosesAConnectionThatWasMade() throws Exception {
        for (int i = 0; i < 40; i++) {
            try (HttpConnection late = HttpConnection.open(url, Optional.empty(), Optional.empty(), Duration.ZERO)) {
                CountDownLatch earlierAlarms = new CountDownLatch(1);
                new SocketAlarm(earlierAlarms::countDown).ringIn(Duration.ZERO);
                assertThat(earlierAlarms.await(HangLimit.SECONDS, TimeUnit.SECONDS))
                        .isTrue();

                assertThat(late.isOpen()).isTrue();
            } catch (IOException e) {
                assertThat(e).isInstanceOf(ConnectTimeoutException.class);
            }
        }
    }

    @Test
    void requestOnTheTimerOfThePlatformTimesOut() {
        NodeRequest request = new NodeRequest("GET", url, Map.of(), new byte[0], Duration.ofMillis(100));

        assertThat(CompletableFuture.supplyAsync(
                        () -> catchThrowable(() -> pool.send(request)),
                        CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS, Runnable::run)))
                .succeedsWithin(HangLimit.DURATION)
                .isInstanceOfAny(SocketTimeoutException.class, ConnectTimeoutException.class);
    }

    @Test
    void answerWithoutALengthEndsWithItsConnection() throws Exception {
        Future<NodeAnswer> asked = ask("GET");
        answer(accept(), "HTTP/1.0 200 OK||hello").close();

        assertThat(bodyOf(asked)).isEqualTo("hello");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {HELLO + "HTTP/1.1 408 Timeout||", "HTTP/1.1 200 OK|Connection: Close|Content-Length: 5||hello"})
    void connectionThatItsServerGivesUpIsNotUsedAgain(String last) throws Exception {
        Socket first = usedOnce(last);
        usedOnce(HELLO);

        long begin = System.nanoTime();
        assertThat(first.getInputStream().read()).isEqualTo(-1);
        // An idle connection would end by itself after 45 s.
        FullTier.requireWithin("the close", Duration.ofNanos(System.nanoTime() - begin), Duration.ofSeconds(20));
    }

    @Test
    void writeGetsANewConnectionIfTheIdleOneWasClosed() throws Exception {
        usedOnce(HELLO).close();
        usedOnce(HELLO);

        assertThat(accepted).hasSize(2);
    }

    @Test
    void readThatMeetsTheCloseIsRepeatedAndAWriteIsNot() throws Exception {
        Socket first = usedOnce(HELLO);
        Future<NodeAnswer> read = ask("GET");
        answer(first, "").close();
        Socket second = answer(accept(), HELLO);
        assertThat(bodyOf(read)).isEqualTo("hello");

        Future<NodeAnswer> write = ask("POST");
        answer(second, "").close();
        assertThatThrownBy(() -> bodyOf(write)).hasMessageContaining("without an answer");
    }

    @Test
    void uploadThatNobodyReadsTimesOut() {
        NodeRequest upload = new NodeRequest("PUT", url, Map.of(), new byte[32 << 20], Duration.ofSeconds(1));

        assertThatThrownBy(() -> pool.send(upload)).isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void bodyThatStallsTimesOut() throws Exception {
        pool = new ConnectionPool(url, Optional.empty(), Optional.empty(), HangLimit.DURATION, Duration.ofMillis(100));
        Future<NodeAnswer> asked = ask("GET");
        answer(accept(), "HTTP/1.1 200 OK||hel");

        assertThatThrownBy(() -> bodyOf(asked)).hasCauseInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void interruptEndsTheWaitAndTheConnection() throws Exception {
        Future<NodeAnswer> asked = ask("GET");
        Socket socket = answer(accept(), "");
        caller.shutdownNow();

        assertThatThrownBy(() -> bodyOf(asked)).hasCauseInstanceOf(InterruptedException.class);
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Content-Length: -5||",
                "Content-Length: 1|Content-Length: 2||ab",
                "Content-Length: 99999999999||",
                "Transfer-Encoding: gzip||",
                "Transfer-Encoding: chunked||1|ab|0||",
                "Transfer-Encoding: chunked||ffffffffffffffff|"
            })
    void unclearOrExcessiveLengthIsRefused(String rest) {
        assertThatThrownBy(() -> parse(bytesOf("HTTP/1.1 200 OK|" + rest), Integer.MAX_VALUE))
                .isExactlyInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {HELLO, CHUNKED})
    void cutAnswerIsNeverWholeAndAChangedOneFailsOnlyAsInput(String form) {
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            byte[] bytes = bytesOf(form);
            int place = i % bytes.length;
            assertThatThrownBy(() -> parse(bytes, place)).isInstanceOf(IOException.class);
            bytes[place] = (byte) random.nextInt();
            Throwable failure = catchThrowable(() -> parse(bytes, bytes.length));
            assertThat(failure == null || failure instanceof IOException)
                    .as("%s", failure)
                    .isTrue();
        }
    }

    private static void parse(byte[] bytes, int length) throws IOException {
        InputStream in = new ByteArrayInputStream(bytes, 0, length);
        new AnswerBody(in, () -> {}).read(AnswerHead.read(in));
    }

    private Socket usedOnce(String text) throws Exception {
        Future<NodeAnswer> asked = ask("POST");
        Socket socket = answer(accept(), text);
        assertThat(bodyOf(asked)).isEqualTo("hello");
        return socket;
    }

    private Future<NodeAnswer> ask(String method) {
        return caller.submit(() ->
                pool.send(new NodeRequest(method, url, Map.of(), new byte[0], HangLimit.DURATION.multipliedBy(2))));
    }

    private Socket accept() throws IOException {
        Socket socket = server.accept();
        accepted.add(socket);
        socket.setSoTimeout(HangLimit.MILLIS);
        return socket;
    }

    private static Socket answer(Socket socket, String text) throws IOException {
        assertThat(AnswerHead.readHeaders(socket.getInputStream())).containsKey("host");
        socket.getOutputStream().write(bytesOf(text));
        return socket;
    }

    private static byte[] bytesOf(String text) {
        return text.replace("|", "\r\n").getBytes(ISO_8859_1);
    }

    private static String bodyOf(Future<NodeAnswer> asked) throws Exception {
        return new String(asked.get(HangLimit.SECONDS, TimeUnit.SECONDS).body(), ISO_8859_1);
    }
}
