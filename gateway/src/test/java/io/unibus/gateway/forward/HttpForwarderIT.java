package io.unibus.gateway.forward;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.testsupport.HangLimit;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Forwards to sockets on which each test plays the server. In the scripts, {@code |} is a line break. */
@SuppressWarnings("NullAway.Init")
final class HttpForwarderIT {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int MORE_THAN_ALL_BUFFERS = 48 << 20;
    private static final String SWITCH = "HTTP/1.1 101 Go|Connection: upgrade|Upgrade: websocket||hi";
    private static SSLContext tls;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();
    private ServerSocket listener;
    private HttpForwarder forwarder;
    private Socket server;
    private String head;
    private Future<ForwardResponse> pending;

    @BeforeAll
    static void createCertificate(@TempDir Path directory) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        command.addAll(
                List.of("-genkeypair -keyalg EC -dname CN=server.test -keystore keys -storepass secret".split(" ")));
        assertThat(new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
        KeyStore store = KeyStore.getInstance(directory.resolve("keys").toFile(), "secret".toCharArray());
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, "secret".toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    }

    @BeforeEach
    void listen() throws IOException {
        listen("http");
    }

    private void listen(String scheme) throws IOException {
        listener = scheme.equals("http")
                ? new ServerSocket(0, 8, LOOPBACK)
                : tls.getServerSocketFactory().createServerSocket(0, 8, LOOPBACK);
        opened.push(listener);
        listener.setSoTimeout(HangLimit.MILLIS);
        forwardTo(scheme + "://server.test", LOOPBACK);
    }

    @AfterEach
    void close() throws Exception {
        threads.shutdownNow();
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "GET, HTTP/1.1 200 OK|Content-Length: 2||okay, 200, ok",
        "GET, HTTP/1.1 200|Content-Length: 2|Content-Length: 2||ok, 200, ok",
        "GET, HTTP/1.1 200 OK|Content-Length: 1|Transfer-Encoding: Chunked||1;a=b|o|1|k|0|Sum: 1||, 200, ok",
        "GET, HTTP/1.1 100 Go||HTTP/1.1 103 Hints|Link: x||HTTP/1.1 404 No|Content-Length: 2||no, 404, no",
        "GET, HTTP/1.1 204 None||, 204, ''",
        "GET, HTTP/1.1 304 Same|Content-Length: 9||, 304, ''",
        "HEAD, HTTP/1.1 200 OK|Content-Length: 9||, 200, ''",
        "HEAD, HTTP/1.1 200 OK|Transfer-Encoding: chunked||, 200, ''"
    })
    void bodyEndsWhileTheConnectionIsOpen(String method, String script, int status, String body) throws Exception {
        begin(empty(method));
        say(script);

        assertThat(response().status()).isEqualTo(status);
        assertThat(body()).isEqualTo(body);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.0 200 OK||ok",
                "HTTP/1.1 200 OK\nFolded: a\n b\n\nok",
                "HTTP/1.1 200 OK|Content-Length: 2||ok"
            })
    void serverMayCloseAfterEachResponse(String script) throws Exception {
        for (String scheme : List.of("http", "https")) {
            listen(scheme);
            for (int i = 0; i < 2; i++) {
                begin(empty("POST"));
                say(script);
                server.shutdownOutput();

                assertThat(body()).isEqualTo("ok");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "SSH-2.0||",
                "HTTP/1.1 100 Go||",
                "HTTP/1.1 200 OK|",
                "HTTP/1.1 200 OK|Date: x",
                SWITCH,
                "HTTP/1.1 200 OK|Content-Length: 9||half",
                "HTTP/1.1 200 OK|Content-Length: -1||",
                "HTTP/1.1 200 OK|Content-Length: 1|Content-Length: 2||ok",
                "HTTP/1.1 200 OK|Transfer-Encoding: gzip||x",
                "HTTP/1.1 200 OK|Transfer-Encoding: chunked||9|half",
                "HTTP/1.1 200 OK|Transfer-Encoding: chunked||4|half|",
                "HTTP/1.1 200 OK|Transfer-Encoding: chunked||4|half|00"
            })
    void brokenResponseFailsWithoutASecondRequest(String script) throws Exception {
        begin(empty("GET"));
        say(script);
        server.close();

        assertThatIOException().isThrownBy(this::body).isNotInstanceOf(ServerUnreachableException.class);
        listener.setSoTimeout(1);
        assertThatThrownBy(listener::accept).isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void headersPassByteForByteExceptThoseOfTheConnection() throws Exception {
        List<HttpField> fields = Stream.of("a", "Host", "Content-Length", "Transfer-Encoding", "Expect", "A")
                .map(name -> new HttpField(name, "\u00c3\u0084"))
                .toList();
        begin(new ForwardRequest("GET", "//a:b?c={}", fields, new ByteArrayInputStream(new byte[3]), 2));
        say("HTTP/1.1 200 Fine|Set-Cookie: \u00c3\u0085|Connection: x|X: 1|Keep-Alive: 5|Set-Cookie: b||");

        assertThat(head)
                .isEqualTo(
                        "GET //a:b?c={} HTTP/1.1|Host: server.test:%d|a: \u00c3\u0084|A: \u00c3\u0084|Content-Length: 2||",
                        listener.getLocalPort());
        assertThat(response().reason()).isEqualTo("Fine");
        assertThat(response().fields())
                .containsExactly(new HttpField("Set-Cookie", "\u00c3\u0085"), new HttpField("Set-Cookie", "b"));
        response().close();
        assertThat(rest()).hasSize(2);
    }

    @Test
    void lineBreaksCannotEnterARequest() {
        assertThatIllegalArgumentException().isThrownBy(() -> new HttpField("a", "b\r\nc: d"));
        assertThatIllegalArgumentException().isThrownBy(() -> empty("GET /\r\n"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ForwardRequest("GET", "/\n", List.of(), InputStream.nullInputStream(), 0));
    }

    @Test
    void serverMayRespondWhileItReads() throws Exception {
        begin(post(new ByteArrayInputStream(new byte[MORE_THAN_ALL_BUFFERS]), MORE_THAN_ALL_BUFFERS));
        say("HTTP/1.1 200 OK|Content-Length: " + MORE_THAN_ALL_BUFFERS + "||");
        var unused = threads.submit(() -> server.getInputStream().transferTo(server.getOutputStream()));

        assertThat(response().body().transferTo(OutputStream.nullOutputStream()))
                .isEqualTo(MORE_THAN_ALL_BUFFERS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void refusalArrivesAlthoughTheUploadFails(String scheme) throws Exception {
        listen(scheme);
        Thread uploader = beginEndlessUpload();
        say("HTTP/1.1 413 Large|Content-Length: 2||");
        assertThat(response().status()).isEqualTo(413);
        say("no");
        server.close();
        uploader.join();

        assertThat(body()).isEqualTo("no");
    }

    @Test
    void resetThatTheUploadMeetsIsNoEndOfTheBody() throws Exception {
        Thread uploader = beginEndlessUpload();
        say("HTTP/1.0 200 OK||half");
        assertThat(response().status()).isEqualTo(200);
        server.setSoLinger(true, 0);
        server.close();
        uploader.join();

        assertThatIOException().isThrownBy(this::body).withMessageContaining("reset");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void bodyThatEndedBeforeTheResetIsWhole(String scheme) throws Exception {
        listen(scheme);
        Thread uploader = beginEndlessUpload();
        say("HTTP/1.0 413 Large||no");
        assertThat(response().status()).isEqualTo(413);
        server.shutdownOutput();
        server.close();
        uploader.join();

        assertThat(body()).isEqualTo("no");
    }

    @Test
    void serverThatReadsNothingSlowsTheSenderForALimitedTime() throws Exception {
        InputStream upload = new ByteArrayInputStream(new byte[MORE_THAN_ALL_BUFFERS]);
        begin(post(upload, MORE_THAN_ALL_BUFFERS));
        say("HTTP/1.1 204 None||");

        response().awaitUpload(Duration.ofMillis(200));

        assertThat(upload.available()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void uploadContinuesAfterAnEarlySuccess(String scheme) throws Exception {
        listen(scheme);
        Pipe upload = pipe();
        begin(post(Channels.newInputStream(upload.source()), ForwardRequest.UNKNOWN_LENGTH));
        say("HTTP/1.1 204 None||");
        Future<?> done = threads.submit(() -> {
            try (ForwardResponse response = response()) {
                response.awaitUpload();
                return true;
            }
        });
        assertThatThrownBy(() -> done.get(150, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);

        upload.sink().write(ISO_8859_1.encode("late"));
        upload.sink().close();

        assertThat(rest()).isEqualTo("4|late|0||");
    }

    @Test
    void waitForAnUploadEndsWhenTheServerCloses() throws Exception {
        begin(post(Channels.newInputStream(pipe().source()), 9));
        say("HTTP/1.1 204 None||");
        server.close();

        assertThatCode(response()::awaitUpload).doesNotThrowAnyException();
    }

    @Test
    void failedUploadIsNeverCompleted() throws Exception {
        InputStream broken = InputStream.nullInputStream();
        broken.close();
        begin(post(
                new SequenceInputStream(new ByteArrayInputStream(new byte[] {'a'}), broken),
                ForwardRequest.UNKNOWN_LENGTH));
        assertThat(rest()).isEqualTo("1|a|");
        assertThatIOException().isThrownBy(this::response).withMessage("Stream closed");

        begin(post(InputStream.nullInputStream(), 9));
        assertThatIOException().isThrownBy(this::response).withMessageContaining("shorter than");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void interruptAndCloseEndAnExchange(String scheme) throws Exception {
        listen(scheme);
        begin(empty("GET"));
        pending.cancel(true);
        try {
            assertThat(rest()).isEmpty();
        } catch (SocketException e) {
            // A session ticket of TLS that is still unread turns the close into a reset.
            assertThat(scheme).isEqualTo("https");
        }

        begin(post(new ByteArrayInputStream(new byte[MORE_THAN_ALL_BUFFERS]), MORE_THAN_ALL_BUFFERS));
        say("HTTP/1.0 200 OK||");
        Future<String> reader = threads.submit(this::body);
        response().close();
        assertThatThrownBy(reader::get).hasCauseInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void upgradeCarriesBothDirectionsWithAHalfClose(String scheme) throws Exception {
        listen(scheme);
        begin(upgrade(new ByteArrayInputStream(new byte[] {'a'})));
        say(SWITCH);

        assertThat(head).endsWith("|Connection: Upgrade|Upgrade: websocket||");
        assertThat(response().field("upgrade")).contains("websocket");
        assertThat(rest()).isEqualTo("a");
        say(" and bye");
        server.close();
        assertThat(body()).isEqualTo("hi and bye");
    }

    @Test
    void refusedUpgradeSendsNothingMore() throws Exception {
        begin(upgrade(new ByteArrayInputStream(new byte[] {'a'})));
        say("HTTP/1.1 204 None||");
        response().awaitUpload();
        response().close();

        assertThat(rest()).isEmpty();
    }

    @Test
    void abortedTunnelIsReset() throws Exception {
        begin(upgrade(Channels.newInputStream(pipe().source())));
        say(SWITCH);
        response().close();

        assertThatThrownBy(this::rest).isInstanceOf(SocketException.class);
    }

    @Test
    void eachAddressOfANameIsTried() throws Exception {
        InetAddress deaf = InetAddress.getAllByName("127.0.42.1")[0];
        forwardTo("http://server.test", deaf);
        assertThatThrownBy(() -> forwarder.send(empty("GET"))).isInstanceOf(ServerUnreachableException.class);

        forwardTo("http://server.test", deaf, LOOPBACK);
        begin(empty("GET"));
        assertThat(head).startsWith("GET / ");
    }

    @Test
    void certificateMustNameTheServer() throws Exception {
        listen("https");
        forwardTo("https://other.test", LOOPBACK);

        assertThatIOException().isThrownBy(() -> begin(empty("GET")));
        assertThatThrownBy(this::response)
                .isInstanceOf(ServerUnreachableException.class)
                .hasMessageContaining("No name matching");
    }

    private void forwardTo(String url, InetAddress... addresses) {
        forwarder = new HttpForwarder(
                HttpTarget.parse(url + ":" + listener.getLocalPort()), name -> addresses, tls::getSocketFactory);
    }

    private static ForwardRequest empty(String method) {
        return new ForwardRequest(method, "/", List.of(), InputStream.nullInputStream(), 0);
    }

    private static ForwardRequest post(InputStream body, long length) {
        return new ForwardRequest("POST", "/", List.of(), body, length);
    }

    private static ForwardRequest upgrade(InputStream input) {
        return new ForwardRequest("GET", "/", List.of(), input, 0, Optional.of("websocket"));
    }

    private Pipe pipe() throws IOException {
        Pipe pipe = Pipe.open();
        opened.push(pipe.sink());
        opened.push(pipe.source());
        return pipe;
    }

    /** Sends a request, and reads its head as the server. */
    private void begin(ForwardRequest request) throws IOException {
        pending = threads.submit(() -> {
            ForwardResponse response = forwarder.send(request);
            opened.push(response);
            return response;
        });
        server = listener.accept();
        opened.addLast(server);
        server.setSoTimeout(HangLimit.MILLIS);
        server.setTcpNoDelay(true);
        DataInputStream input = new DataInputStream(server.getInputStream());
        head = "";
        while (!head.endsWith("||")) {
            head = (head + (char) input.readUnsignedByte()).replace("\r\n", "|");
        }
    }

    /** Returns the thread that sends the body. */
    private Thread beginEndlessUpload() throws Exception {
        CompletableFuture<Thread> uploader = new CompletableFuture<>();
        begin(post(
                new InputStream() {
                    @Override
                    public int read() {
                        return 0;
                    }

                    @Override
                    public int read(byte[] bytes, int offset, int length) {
                        uploader.complete(Thread.currentThread());
                        return length;
                    }
                },
                ForwardRequest.UNKNOWN_LENGTH));
        return uploader.get();
    }

    private void say(String script) throws IOException {
        server.getOutputStream().write(script.replace("|", "\r\n").getBytes(ISO_8859_1));
    }

    private String rest() throws IOException {
        return new String(server.getInputStream().readAllBytes(), ISO_8859_1).replace("\r\n", "|");
    }

    private ForwardResponse response() throws Exception {
        try {
            return pending.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : e;
        }
    }

    private String body() throws Exception {
        return new String(response().body().readAllBytes(), ISO_8859_1);
    }
}
