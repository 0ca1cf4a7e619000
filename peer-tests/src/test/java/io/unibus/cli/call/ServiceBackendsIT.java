package io.unibus.cli.call;

import static io.unibus.cli.call.ServiceScene.awaitGone;
import static io.unibus.cli.call.ServiceScene.lines;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.unibus.client.CallException;
import io.unibus.client.call.CallPart;
import io.unibus.client.call.CallReply;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.gateway.forward.HttpTarget;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.ReservedPorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls real commands and a real HTTP server through a node, as {@code unibus serve} offers them. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class ServiceBackendsIT {
    private static final AtomicInteger services = new AtomicInteger();
    private static final Duration BRIEFLY = Duration.ofMillis(200);
    /** The start of a background process that waits for the exit of the script. */
    private static final String AFTER_EXIT = "while kill -0 $$ 2>/dev/null; do sleep 0.01; done; ";

    private static ServiceScene scene;
    private static JobQueue jobs;

    private final BlockingQueue<String> notices = new LinkedBlockingQueue<>();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @BeforeAll
    static void start() {
        scene = new ServiceScene();
        jobs = scene.queue("jobs", 16 << 20).jobs();
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void commandGetsTheBodyAndItsCaller() {
        CallRequest request = script("cat; echo \" $CALLER_NAME $CALL_HEADER_TRACE_ID $CALL_HEADER_PATH\"");

        CallReply reply = scene.alice.request(
                request.text("$HOME;").header("trace-id", "7").header("path", "/x"));

        assertThat(reply.text()).isEqualTo("$HOME; Alice 7 /x\n");
    }

    @Test
    void outputStreamsBackWhileTheInputIsOpen() throws IOException {
        try (OutgoingCall call = scene.alice.call(script("cat"))) {
            call.send("one\n");

            assertThat(lines(call.input()).readLine()).isEqualTo("one");
        }
    }

    @Test
    void commandNeedNotReadItsInput() {
        CallRequest request = script("echo done").body(new ByteArrayInputStream(new byte[8 << 20]));

        assertThat(scene.alice.request(request).text()).isEqualTo("done\n");
    }

    @Test
    void otherExitCodeFailsAfterTheOutput() {
        OutgoingCall call = scene.alice.stream(script("printf half; exit 3"));

        assertThat(call.next().orElseThrow().text()).isEqualTo("half");
        assertFails(CallException.FAILED, call::next);
        assertThat(notices).containsExactly("a call of Alice has failed: the command has ended with exit code 3");
    }

    @Test
    void outputThatAFilterWritesAfterTheExitArrives() {
        ServiceBackend backend = new CommandBackend(List.of("sh", "-c", "{ " + AFTER_EXIT + "seq 50000; } | cat &"));

        assertThat(scene.alice.request(offer(backend)).text()).hasLineCount(50_000);
        assertThat(submitTo(new BackendHandler(backend, notices::add), 1)
                        .await(HangLimit.DURATION)
                        .text())
                .hasLineCount(50_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sleep 1800", "while echo more; do sleep 0.01; done"})
    void writerThatHasToBeStoppedFailsCallsAndJobs(String writer) throws Exception {
        ServiceBackend backend =
                new CommandBackend(List.of("sh", "-c", "{ " + AFTER_EXIT + writer + "; } & echo $!"), BRIEFLY, false);

        assertFails(CallException.FAILED, () -> scene.alice.request(offer(backend)));
        assertThat(notices.take()).contains("the reply may be truncated");
        assertFails(
                CallException.FAILED,
                () -> submitTo(new BackendHandler(backend, notices::add), 1).await(HangLimit.DURATION));
    }

    @Test
    void commandThatExitsWithZeroWhenItIsStoppedFails() {
        ServiceBackend backend =
                new CommandBackend(List.of("sh", "-c", "trap 'exit 0' TERM; sleep 1800 & printf half; wait"));
        OutgoingCall call = scene.alice.stream(offer(backend));
        assertThat(call.next().orElseThrow().text()).isEqualTo("half");

        backend.close();

        assertFails(CallException.FAILED, call::next);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Content-Length: 9\r\n\r\nhalf", "Transfer-Encoding: chunked\r\n\r\n4\r\nhalf\r\n"})
    void truncatedResponseFails(String rest) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            OutgoingCall call = scene.alice.stream(forwardTo(server.getLocalPort()));
            try (Socket connection = server.accept()) {
                connection.getOutputStream().write(("HTTP/1.1 200 OK\r\n" + rest).getBytes(UTF_8));
                assertThat(call.next().orElseThrow().text()).isEqualTo("half");

                connection.shutdownOutput();

                assertFails(CallException.FAILED, call::next);
            }
        }
    }

    @Test
    void orphansEndWithoutProcAndSetsid(@TempDir Path noProc) throws Exception {
        List<String> words = new ArrayList<>(ProcessTree.sessionStarter(
                name -> name.equals("setsid") ? Optional.empty() : ProcessTree.findProgram(name)));
        words.addAll(List.of("sh", "-c", "sleep 1800 >/dev/null & echo $!"));
        Process command = new ProcessBuilder(words).start();
        String orphan = lines(command.getInputStream()).readLine();
        opened.push(ProcessHandle.of(Long.parseLong(orphan)).orElseThrow()::destroyForcibly);
        assertThat(command.waitFor()).isZero();
        Process guard = ProcessTree.startGuard("NO_PROCESS_HAS_THIS", noProc);

        try (OutputStream pipe = guard.getOutputStream()) {
            pipe.write((command.pid() + "\nexited\n").getBytes(UTF_8));
        }

        awaitGone(orphan);
        assertThat(guard.waitFor()).isZero();
    }

    @Test
    void backgroundProcessesEndWithTheCommand() throws InterruptedException {
        awaitGone(scene.alice
                .request(script("sleep 1800 >/dev/null & echo $!; sleep 0.1"))
                .text()
                .strip());
    }

    @Test
    void cancelEndsOrphansOtherSessionsAndThoseThatIgnoreSigterm() throws Exception {
        String script = """
                orphan=$(env -i sleep 1800 >/dev/null & echo $!)
                daemon=$(setsid sleep 1800 >/dev/null & echo $!)
                env -i setsid sleep 1800 & apart=$!
                trap '' TERM
                sleep 1800 & echo $$ $orphan $daemon $apart $!
                wait""";
        OutgoingCall call = scene.alice.stream(script(script));
        String pids = lines(call.input()).readLine();

        call.cancel();

        awaitGone(pids);
    }

    @Test
    void bodyThatIsCutShortDoesNotLookComplete(@TempDir Path directory) throws Exception {
        Path done = directory.resolve("done");
        OutgoingCall call = scene.alice.call(script("echo $$; while read -r line; do :; done; : >" + done));
        call.send("half\n");
        String pid = lines(call.input()).readLine();

        call.cancel();

        awaitGone(pid);
        assertThat(done).doesNotExist();
    }

    @Test
    void serverGetsTheRequestAndOnlyHarmlessHeaders() throws IOException {
        CallRequest request = http(exchange -> respond(
                exchange,
                200,
                String.join(
                        " ",
                        exchange.getRequestMethod(),
                        exchange.getRequestURI().toString(),
                        new String(exchange.getRequestBody().readAllBytes(), UTF_8),
                        Stream.of("Content-Length", "Content-Type", "Caller-Name", "Authorization")
                                .map(name -> String.valueOf(
                                        exchange.getRequestHeaders().get(name)))
                                .collect(Collectors.joining()))));

        assertThat(scene.alice
                        .request(request.text("{}")
                                .header("content-type", "a/b")
                                .header("caller-name", "Bob")
                                .header("authorization", "x"))
                        .text())
                .isEqualTo("POST /api {} [2][a/b][Alice]null");
        assertThat(scene.alice
                        .request(request.header("http-method", "get").header("http-path", "/a?b"))
                        .text())
                .startsWith("GET /api/a?b ");
        assertFails("bad-request", () -> scene.alice.request(request.header("http-path", "/../admin")));
        assertFails("bad-request", () -> scene.alice.request(request.header("http-method", "CONNECT")));
    }

    @Test
    void mediaTypesPassInBothDirections() throws IOException {
        MessageType json = new MessageType("application/json");
        int port = listen(exchange -> {
            exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
            exchange.getResponseHeaders().add("Content-Type", "text/csv; charset=utf-8");
            respond(exchange, 200, String.valueOf(exchange.getRequestHeaders().get("Content-Type")));
        });
        CallRequest request = forwardTo(port);
        opened.push(jobs.work("typed", new BackendHandler(serverAt(port), notices::add)::work));

        CallReply reply = scene.alice.request(request.bytes(json, new byte[2 << 20]));
        JobResult result =
                jobs.submit(JobRequest.to("typed").bytes(json, new byte[2])).await(HangLimit.DURATION);

        assertThat(List.of(reply.text(), result.text())).containsOnly("[application/json]");
        assertThat(List.of(reply.type(), result.type())).containsOnly(new MessageType("text/csv;charset=utf-8"));
        assertThat(scene.alice
                        .request(request.bytes(json, new byte[2]).header("content-type", "a/b"))
                        .text())
                .isEqualTo("[a/b]");
        assertThat(scene.alice.request(request.text("{}")).text()).isEqualTo("null");
    }

    @Test
    void earlyRefusalHasItsStatusBeforeItsBodyAndItsFailureAfterIt() throws IOException {
        CallRequest request = http(exchange -> {
            exchange.sendResponseHeaders(429, 5);
            exchange.getResponseBody().write("later".getBytes(UTF_8));
            exchange.getResponseBody().flush();
        });
        OutgoingCall call = scene.alice.call(request.bytes(MessageType.BYTES, new byte[1 << 20]));

        CallPart first = call.next().orElseThrow();

        assertThat(first.type()).hasToString("application/octet-stream;http-status=429");
        assertThat(first.text()).isEqualTo("later");
        assertFails("http-429", call::next);
    }

    @Test
    void bodyOfAGetIsSentButNotRequired() throws IOException {
        CallRequest request = http(exchange -> respond(
                        exchange, 200, "got " + exchange.getRequestBody().readAllBytes().length))
                .header("http-method", "GET");

        assertThat(scene.alice.request(request.text("{}")).text()).isEqualTo("got 2");
        assertThat(scene.alice.call(request).text()).isEqualTo("got 0");
    }

    @Test
    void redirectIsNotFollowed() throws IOException {
        List<String> asked = new CopyOnWriteArrayList<>();
        CallRequest request = http(exchange -> {
            asked.add(exchange.getRequestURI().getPath());
            exchange.getResponseHeaders().add("Location", "/admin");
            respond(exchange, 307, "moved");
        });

        assertFails("http-307", () -> scene.alice.request(request));
        assertThat(asked).containsExactly("/api");
    }

    @Test
    void responseStreamsAndCancelClosesItsConnection() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            OutgoingCall call = scene.alice.stream(forwardTo(server.getLocalPort()));
            try (Socket connection = server.accept()) {
                connection.setSoTimeout(HangLimit.MILLIS);
                connection
                        .getOutputStream()
                        .write("HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\nfirst\n".getBytes(UTF_8));
                assertThat(lines(call.input()).readLine()).isEqualTo("first");

                call.cancel();

                assertThat(new String(connection.getInputStream().readAllBytes(), UTF_8))
                        .startsWith("POST /api ");
            }
        }
    }

    @Test
    void largeBodyStreamsToTheServerAndIsNeverCompletedForIt() throws Exception {
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        CallRequest request = http(exchange -> {
            try {
                seen.add("began with " + exchange.getRequestBody().readNBytes(1 << 20).length);
                respond(exchange, 200, "rest " + exchange.getRequestBody().readAllBytes().length);
            } catch (IOException e) {
                seen.add("cut");
            }
        });
        assertThat(scene.alice
                        .request(request.bytes(MessageType.BYTES, new byte[3 << 20]))
                        .text())
                .isEqualTo("rest " + (2 << 20));
        seen.clear();
        OutgoingCall call = scene.alice.call(request.bytes(MessageType.BYTES, new byte[2 << 20]));
        assertThat(seen.take()).isEqualTo("began with " + (1 << 20));

        call.cancel();

        assertThat(seen.take()).isEqualTo("cut");
    }

    @Test
    void backgroundProcessesEndWhileTheCallerTakesNothing() throws Exception {
        BlockingQueue<String> pids = new LinkedBlockingQueue<>();
        Semaphore taken = new Semaphore(0);
        ReplyOutput paused = new ReplyOutput() {
            @Override
            public void write(byte[] bytes, int offset, int length) {
                pids.add(new String(bytes, offset, length, UTF_8).strip());
                taken.acquireUninterruptibly();
            }
        };
        ServiceBackend backend =
                new CommandBackend(List.of("sh", "-c", "sleep 1800 & echo $!; sleep 0.1"), BRIEFLY, false);
        CallRequest request = offer((task, reply) -> backend.run(task, paused));
        opened.push(backend);
        opened.push(taken::release);
        opened.push(scene.alice.stream(request));

        awaitGone(pids.take());
    }

    @Test
    void guardEndsDescendantsThatOnlyTheirParentGivesAwayWhenItsPipeCloses() throws Exception {
        Process command = new ProcessBuilder("sh", "-c", "sleep 1800 & echo $$ $!; wait").start();
        String pids = lines(command.getInputStream()).readLine();
        opened.push(command::destroyForcibly);
        command.descendants().forEach(child -> opened.push(child::destroyForcibly));
        Process guard = ProcessTree.startGuard("NO_PROCESS_HAS_THIS", Path.of("/proc"));

        try (OutputStream pipe = guard.getOutputStream()) {
            pipe.write((command.pid() + "\n").getBytes(UTF_8));
        }

        awaitGone(pids);
        assertThat(command.waitFor()).as("ended by SIGTERM").isEqualTo(143);
        assertThat(guard.waitFor()).isZero();
    }

    @Test
    void jobWaitsForAServerThatIsDown() throws Exception {
        HttpServer server = HttpServer.create();
        server.createContext(
                "/",
                exchange -> respond(
                        exchange, 200, new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
        int port = ReservedPorts.next();
        opened.push(() -> server.stop(0));
        JobHandle job = submitTo(new BackendHandler(serverAt(port), notices::add), 1);
        assertThat(notices.take()).contains("waits for at most 300 s: the worker cannot reach its server");
        assertFails(CallException.FAILED, () -> scene.alice.request(forwardTo(port)));

        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.start();

        assertThat(job.await(HangLimit.DURATION).text()).isEqualTo("body");
    }

    @Test
    void jobWhoseCommandDoesNotStartIsLeftToItsNextAttempt(@TempDir Path directory) throws Exception {
        Path program = directory.resolve("cat");
        JobHandle job = submitTo(
                new BackendHandler(new CommandBackend(List.of(program.toString())), notices::add, Duration.ZERO), 100);
        assertThat(notices.take()).contains("waits for");
        assertThat(notices.take()).contains("has failed in attempt 1: the worker cannot start its command");

        Files.createSymbolicLink(program, ProcessTree.findProgram("cat").orElseThrow());

        JobResult result = job.await(HangLimit.DURATION);
        assertThat(result.text()).isEqualTo("body");
        assertThat(result.attempt()).isGreaterThan(1);
    }

    private JobHandle submitTo(BackendHandler handler, int attempts) {
        String name = "service-" + services.incrementAndGet();
        opened.push(jobs.work(name, handler::work));
        return jobs.submit(JobRequest.to(name).text("body").backoff(BRIEFLY).attempts(attempts));
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(body.getBytes(UTF_8));
        exchange.close();
    }

    private static void assertFails(String code, Runnable call) {
        assertThatExceptionOfType(CallException.class)
                .isThrownBy(call::run)
                .extracting(CallException::code)
                .isEqualTo(code);
    }

    private CallRequest script(String script) {
        return offer(new CommandBackend(List.of("sh", "-c", script)));
    }

    private CallRequest http(HttpHandler handler) throws IOException {
        return forwardTo(listen(handler));
    }

    private int listen(HttpHandler handler) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", handler);
        server.start();
        opened.push(() -> server.stop(0));
        return server.getAddress().getPort();
    }

    private CallRequest forwardTo(int port) {
        return offer(serverAt(port));
    }

    private static ServiceBackend serverAt(int port) {
        return new HttpBackend(new HttpTarget(URI.create("http://127.0.0.1:" + port + "/api")));
    }

    private CallRequest offer(ServiceBackend backend) {
        String name = "service-" + services.incrementAndGet();
        opened.push(backend);
        opened.push(scene.bob.serve(name, new BackendHandler(backend, notices::add)::answer));
        return CallRequest.to(name).waitForWorker(true);
    }
}
