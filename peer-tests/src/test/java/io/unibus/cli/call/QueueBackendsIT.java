package io.unibus.cli.call;

import static io.unibus.cli.call.ServiceScene.awaitGone;
import static io.unibus.cli.call.ServiceScene.exitCode;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.unibus.client.CallException;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobDetails.AttemptError;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.gateway.forward.HttpTarget;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Serves the jobs of a queue with scripts and an HTTP server. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class QueueBackendsIT {
    private static final String PRELUDE = """
        set -e; cd "$0"; java=$1 classes=$2
        unibus() { "$java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$classes" io.unibus.node.cli.Main "$@"; }
        """;
    private static final String ENDLESS = "sleep 1800 & echo $$ $! >&2; wait";

    private static ServiceScene scene;
    private static JobQueue jobs;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() {
        scene = new ServiceScene();
        jobs = scene.queue("queue", 16 << 20).jobs();
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    @Test
    void exitCodeIsRetriedAndHeadersAreVariables() {
        JobRequest request = script("flaky", "[ $JOB_ATTEMPT = 2 ] || exit 3; echo $CALL_HEADER_TRACEPARENT");

        JobHandle job = jobs.submit(request.header("traceparent", "00-1"));

        assertThat(job.await(HangLimit.DURATION).text()).isEqualTo("00-1\n");
        assertThat(job.details().errors())
                .extracting(AttemptError::text)
                .containsExactly("the command has ended with exit code 3");
    }

    @Test
    void stepRunsOnceAndASleepCostsNoAttempt() throws IOException {
        JobHandle job = jobs.submit(script("steps", """
            unibus job step draft -- sh -c 'echo tried >>log; echo partial; exit 7' || echo "exit $?" >>log
            unibus job step draft -- sh -c 'echo paid >>log; printf "\\377"; cat'
            unibus job sleep pause 1s
            echo awake >>log
            unibus job progress nearly done
            printf %s "$JOB_SOCKET" >socket
            """).text("a").attempts(1));

        assertThat(job.result().join().bytes()).containsExactly(0xFF, 'a');
        assertThat(directory.resolve("log")).hasContent("tried\nexit 7\npaid\nexit 7\nawake");
        assertThat(job.details().steps()).containsExactly("draft", "pause");
        assertThat(job.details().progress()).contains("nearly done");
        assertThat(Path.of(Files.readString(directory.resolve("socket"))).getParent())
                .doesNotExist();
    }

    @Test
    void repeatedStepOfAScriptFinishesAfterItsExit() {
        JobHandle job = jobs.submit(script("beside", """
            unibus job step pay -- true
            unibus job step pay -- sh -c 'touch begun; while kill -0 $0; do sleep 0.1; done' $$ >/dev/null 2>&1 &
            until [ -e begun ]; do sleep 0.1; done
            exit 3
            """).attempts(1));

        assertFails(job, "failed");
        assertThat(job.details().steps()).containsExactly("pay", "pay ↻2");
    }

    @Test
    void stepKeepsItsExitCodeAndAWrongArgumentFailsAtOnce() {
        JobHandle job = jobs.submit(script("kept", """
            unibus job step --keep-failure pay -- sh -c 'echo tried >>log; exit 7' || echo "exit $?" >>log
            [ $JOB_ATTEMPT != 1 ]
            unibus job progress "$(seq 300)"
            """));

        assertFails(job, "failed");
        assertThat(directory.resolve("log")).hasContent("tried\nexit 7\nexit 7");
        assertThat(job.details().errors()).hasSize(2);
    }

    @Test
    void stepThatIsTooLargeFailsPermanently() {
        JobHandle job =
                jobs.submit(script("huge", "unibus job step --keep-failure a -- head -c 16777217 /dev/zero || true"));

        assertFails(job, "too-large");
        assertThat(job.details().errors()).hasSize(1);
    }

    @Test
    void largeStepIsStoredForTheNextAttempt() {
        JobHandle job = jobs.submit(script("large", """
            unibus job step a -- sh -c 'echo ran >>large-log; head -c 16777216 /dev/zero' | wc -c
            [ $JOB_ATTEMPT != 1 ]
            """));

        assertThat(job.await(HangLimit.DURATION).text().strip()).isEqualTo("16777216");
        assertThat(directory.resolve("large-log")).hasContent("ran");
    }

    @Test
    void workerChoosesToStoreDetails() {
        List<String> words = List.of("sh", "-c", "echo no such page >&2; exit 3");
        JobHandle script = jobs.submit(work("open", new CommandBackend(words, HangLimit.DURATION, true))
                .attempts(1));
        jobs.work(
                ServiceOffer.named("parse").errorDetails(true),
                job -> job.reply(job.step("a", () -> "" + Integer.parseInt(job.text()))));
        JobHandle java = jobs.submit(JobRequest.to("parse").text("seven").attempts(1));

        assertFails(script, "failed");
        assertFails(java, "failed");
        assertThat(script.details().errors().get(0).text()).endsWith("exit code 3\nno such page");
        assertThat(java.details().errors().get(0).text()).contains("NumberFormatException", "seven", "QueueBackendsIT");
    }

    @Test
    void scriptChoosesItsRetryAndItsFailureEvenIfItExitsWithZero() {
        JobHandle job = jobs.submit(script("choosy", """
            set +e; trap 'exit 0' TERM
            [ $JOB_ATTEMPT = 2 ] || unibus job fail --retry-after 10ms not yet
            unibus job fail --code no-user deleted
            touch after
            """).backoff(Duration.ofHours(1)));

        assertFails(job, "no-user");
        assertThat(job.details().errors()).extracting(AttemptError::text).containsExactly("not yet", "deleted");
        assertThat(directory.resolve("after")).doesNotExist();
    }

    @Test
    void serverDecidesByStatusAndRetryAfter() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/page", exchange -> {
            boolean isFirst = "1".equals(exchange.getRequestHeaders().getFirst("Job-Attempt"));
            if (isFirst) {
                exchange.getResponseHeaders().add("Retry-After", "1");
            }
            exchange.sendResponseHeaders(isFirst ? 429 : 422, -1);
            exchange.close();
        });
        server.start();
        try {
            URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/v1");
            JobRequest request =
                    work("http", new HttpBackend(new HttpTarget(url))).backoff(Duration.ofHours(1));

            JobHandle job = jobs.submit(request.header("http-path", "/page"));

            assertFails(job, "http-422");
            assertThat(job.details().errors()).extracting(AttemptError::code).containsExactly("http-429", "http-422");
            assertFails(jobs.submit(request.header("http-path", "/../other")), "bad-request");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void serverGetsTheLabelsAndTheTickOfAJobAndNoneThatItsHeadersClaim() throws Exception {
        BlockingQueue<Headers> seen = new LinkedBlockingQueue<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            seen.add(exchange.getRequestHeaders());
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        try {
            URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
            JobRequest request = work("labels", new HttpBackend(new HttpTarget(url)));

            jobs.submit(request.header("job-tenant", "acme").header("job-tags", "a=b"))
                    .await(HangLimit.DURATION);
            assertThat(seen.remove().keySet()).doesNotContain("Job-tenant", "Job-tags", "Job-tick");

            jobs.schedule(
                    "labels",
                    "* * * * * *",
                    ZoneOffset.UTC,
                    request.tenant("Müller\r\n+Co").tag("shop", "a b&c=d").tag("order", "4711"));
            Headers headers = requireNonNull(seen.poll(HangLimit.SECONDS, TimeUnit.SECONDS));
            jobs.unschedule("labels");
            Instant tick = jobs.find(headers.getFirst("Job-Id"))
                    .flatMap(job -> job.details().tick())
                    .orElseThrow();
            assertThat(Stream.of("Job-Tenant", "Job-Tags", "Job-Tick").map(headers::getFirst))
                    .containsExactly("M%C3%BCller%0D%0A%2BCo", "order=4711&shop=a%20b%26c%3Dd", tick.toString());
        } finally {
            server.stop(0);
        }
    }

    @Test
    void cancelAndTimeLimitEndAllProcesses() throws Exception {
        Process serve = serve("endless", "", ENDLESS);
        JobHandle cancelled = jobs.submit("endless", "");
        String pids = nextPids(serve);
        assertThat(cancelled.cancel()).isTrue();
        assertFails(cancelled, "cancelled");
        awaitGone(pids);

        JobHandle late = jobs.submit(
                JobRequest.to("endless").timeLimit(Duration.ofSeconds(2)).attempts(1));

        awaitGone(nextPids(serve));
        assertFails(late, "time-limit");
        serve.toHandle().destroy();
        assertThat(exitCode(serve)).isZero();
    }

    @Test
    void signalToTheGroupLetsAJobFinishAndHandsTheOthersBack() throws Exception {
        Process serve = serve(
                "deploy",
                "--grace 1h --rate-limit 3/h",
                "trap 'echo old; exit 0' USR1; sleep 1800 >/dev/null & echo $$ >&2; wait");
        JobRequest request = JobRequest.to("deploy").attempts(1).lease(Duration.ofHours(1));
        JobHandle finishing = jobs.submit(request);
        String finishingPid = nextPids(serve);
        JobHandle signalled = jobs.submit(request);
        String signalledPid = nextPids(serve);
        JobHandle endless = jobs.submit(request);
        String endlessPid = nextPids(serve);
        JobHandle beyondRate = jobs.submit(request);

        kill("TERM -- -" + serve.pid());
        assertThat(serve.errorReader(UTF_8).readLine()).contains("finishing what runs");
        jobs.work("deploy", job -> job.reply("new"));
        kill("TERM " + signalledPid); // as systemd does by default
        kill("USR1 " + finishingPid);

        assertThat(finishing.await(HangLimit.DURATION).text()).isEqualTo("old\n");
        assertThat(signalled.await(HangLimit.DURATION).text()).isEqualTo("new");
        assertThat(beyondRate.await(HangLimit.DURATION).text()).isEqualTo("new");
        serve.toHandle().destroy(); // ends the grace
        assertThat(endless.await(HangLimit.DURATION).attempt()).isEqualTo(1);
        assertThat(endless.details().errors()).isEmpty();
        awaitGone(endlessPid);
        assertThat(exitCode(serve)).isZero();
    }

    private JobRequest script(String service, String script) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return work(
                service,
                new CommandBackend(List.of(
                        "sh",
                        "-c",
                        PRELUDE + script,
                        directory.toString(),
                        java,
                        System.getProperty("java.class.path"))));
    }

    private static JobRequest work(String service, ServiceBackend backend) {
        jobs.work(service, new BackendHandler(backend, notice -> {})::work);
        return JobRequest.to(service).backoff(Duration.ofMillis(1));
    }

    /** Starts {@code serve} in a process group of its own. */
    private static Process serve(String service, String options, String script) throws IOException {
        Process serve = scene.startBy(
                ProcessTree.sessionStarter(ProcessTree::findProgram),
                "bob",
                "serve queue " + service + " --jobs " + options,
                "--",
                "sh",
                "-c",
                script);
        assertThat(serve.errorReader(UTF_8).readLine()).startsWith("serving");
        return serve;
    }

    private static String nextPids(Process serve) {
        return serve.errorReader(UTF_8)
                .lines()
                .filter(line -> !line.startsWith("unibus:"))
                .findFirst()
                .orElseThrow();
    }

    private static void kill(String arguments) throws IOException, InterruptedException {
        assertThat(exitCode(new ProcessBuilder("sh", "-c", "kill -s " + arguments).start()))
                .isZero();
    }

    private static void assertFails(JobHandle job, String code) {
        assertThat(catchThrowableOfType(CallException.class, () -> job.await(HangLimit.DURATION))
                        .code())
                .isEqualTo(code);
    }
}
