package io.unibus.cli.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BusRoom;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.MetricsServer;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.MalformedException;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Looks at an incident through the metrics of a live worker, and through the commands. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class WorkerMetricsIT {
    private static final Duration DAY = Duration.ofDays(1);

    private static ServiceScene scene;
    private static MetricsServer server;
    private static JobHandle declined;

    @BeforeAll
    static void startIncident() {
        scene = new ServiceScene();
        JobQueue jobs = scene.queue("shop", 16 << 20).jobs();
        server = jobs.serveMetrics("127.0.0.1:0");
        jobs.work("hook", job -> {
            switch (job.text()) {
                case "decline" -> throw JobFailureException.permanent("declined", "no \u001b[2Jfunds");
                case "throw" -> throw new IllegalStateException("a secret");
                case "sleep" -> job.sleep("nap", DAY);
                default -> job.reply("sent");
            }
        });
        JobRequest hook = JobRequest.to("hook").tenant("acme").backoff(DAY);
        JobHandle first = jobs.submit(hook.text("throw"));
        JobHandle second = jobs.submit(hook.text("throw"));
        JobHandle sleeping = jobs.submit(hook.text("sleep"));
        JobHandle last = jobs.submit(hook.text("throw").attempts(1));
        declined = jobs.submit(hook.text("decline").key("order-17"));
        jobs.submit(hook).await(HangLimit.DURATION);
        jobs.submit(JobRequest.to("later").delay(DAY));
        List.of(first, second, sleeping).forEach(job -> await(job, JobPhase.DELAYED));
        List.of(last, declined).forEach(job -> await(job, JobPhase.FAILED));
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    @Test
    void workerTellsItsAttemptsAndTheStateOfItsQueue() throws IOException {
        String attempts = "unibus_worker_attempts_total{room=\"shop\",service=\"hook\",outcome=";

        String metrics = scrape(server.address());

        assertThat(metrics.lines())
                .contains(
                        attempts + "\"done\",code=\"\"} 1",
                        attempts + "\"retried\",code=\"failed\"} 2",
                        attempts + "\"failed\",code=\"failed\"} 1",
                        attempts + "\"failed\",code=\"declined\"} 1",
                        attempts + "\"parked\",code=\"\"} 1",
                        "unibus_worker_wait_seconds_bucket{room=\"shop\",service=\"hook\",le=\"300\"} 6",
                        "unibus_worker_run_seconds_bucket{room=\"shop\",service=\"hook\",le=\"300\"} 6",
                        "unibus_queue_retrying_jobs{room=\"shop\",service=\"hook\"} 2",
                        "unibus_queue_retrying_jobs{room=\"shop\",service=\"later\"} 0",
                        "unibus_queue_slots{room=\"shop\",service=\"hook\"} 16");
        assertThat(metrics).doesNotContain("acme", "order-17", "funds");
        String queries = Files.readString(Path.of("../docs/operation/alerts.yaml"))
                + Files.readString(Path.of("../docs/operation/grafana.json"));
        assertThat(metrics)
                .contains(Pattern.compile("unibus_(queue|worker)_\\w+")
                        .matcher(queries)
                        .results()
                        .map(name -> "\n" + name.group() + "{")
                        .toList());
    }

    @Test
    void promtoolAcceptsTheMetrics() throws Exception {
        Process check = new ProcessBuilder(
                        "sh", "-c", "promtool check metrics 2>&1 || { s=$?; cat >/dev/null; exit $s; }")
                .start();
        try (OutputStream input = check.getOutputStream()) {
            input.write(scrape(server.address()).getBytes(UTF_8));
        }

        assumeTrue(ServiceScene.exitCode(check) != 127, "promtool is not installed");
        assertThat(check.inputReader(UTF_8).lines()).isEmpty();
        assertThat(check.exitValue()).isZero();
    }

    @Test
    void commandsShowKeysAndCountErrors() {
        assertThat(run("job list shop --state failed", 0))
                .contains("KEY LAST ERROR", " order-17 declined: no ", " - java.lang.IllegalStateException")
                .doesNotContain("\u001b");
        assertThat(run("job list shop --error declined", 0)).contains("LAST ERROR", " order-17 - declined: no ");
        assertThat(run("job stats shop", 0))
                .containsPattern("hook 1 2 \\w+ ago \\w{32} java.lang.IllegalStateException\n" + "hook 1 0 \\w+ ago "
                        + declined.id() + " declined\n");
        assertThat(run("job stats shop --json", 0)).contains("\"error\":\"declined\",\"failed\":1,\"retrying\":0");
        assertThat(run("job forget shop --state failed", 2))
                .containsPattern(
                        "In the queue shop on the bus at http://127.0.0.1:\\d+, this will forget 2 failed jobs");
    }

    @Test
    void statsCountAReplacedJobAndNameAnOverdueSchedule() {
        JobQueue jobs = scene.queue("quiet", 1 << 20).jobs();
        jobs.schedule("old report", "* * * * * *", ZoneOffset.UTC, JobRequest.to("report"));
        JobRequest index = JobRequest.to("index").group("doc").debounce(DAY);
        jobs.submit(index);
        jobs.submit(index);

        assertThat(run("job stats quiet", 0)).contains("\nindex 0 1 0 0 0 1 ");
        Polling.everyMillis(500)
                .await(
                        "an overdue tick",
                        () -> run("job stats quiet", 0).contains("job unschedule quiet 'old report'`"));
    }

    @Test
    void anAddressIsSharedWithinAQueueAndFreedByItsLastUser() throws IOException {
        BusRoom room = scene.queue("ports", 1 << 20);
        JobQueue jobs = room.jobs();
        assertThatThrownBy(() -> jobs.serveMetrics("9464")).isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> jobs.serveMetrics(server.address()))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("a port of its own");

        MetricsServer first = jobs.serveMetrics("127.0.0.1:0");
        MetricsServer second = jobs.serveMetrics(first.address());
        first.close();
        first.close();
        int port = URI.create("//" + second.address()).getPort();
        try (Socket slow = new Socket(InetAddress.getLoopbackAddress(), port)) {
            slow.getOutputStream().write("GET /met".getBytes(UTF_8));
            assertThat(scrape(second.address())).contains("room=\"ports\"");
        }
        second.close();

        assertThatThrownBy(() -> scrape(second.address())).isInstanceOf(ConnectException.class);
    }

    @Test
    void inventedServicesCannotDisplaceOneThatHasAWorker() throws IOException {
        JobQueue jobs = scene.queue("many", 64 << 20).jobs();
        jobs.work("worked", job -> {});
        jobs.submit("worked", "").await(HangLimit.DURATION);
        jobs.submitAll(IntStream.range(0, 1_100)
                .mapToObj(number -> JobRequest.to("invented-" + number))
                .toList());

        try (MetricsServer many = jobs.serveMetrics("127.0.0.1:0")) {
            assertThat(scrape(many.address()).lines())
                    .contains(
                            "unibus_queue_jobs{room=\"many\",service=\"(other)\",state=\"waiting\"} 101",
                            "unibus_queue_jobs_ended_total{room=\"many\",service=\"worked\",state=\"done\"} 1");
        }
    }

    @Test
    void aCommandServesMetricsUntilItsEnd() throws Exception {
        JobQueue jobs = scene.queue("scripts", 1 << 20).jobs();
        String serve = "serve scripts count --jobs --metrics ";
        assertThat(ServiceScene.exitCode(scene.start("bob", serve + server.address(), "--", "wc")))
                .isEqualTo(69);
        Process worker = scene.start("bob", serve + "127.0.0.1:0", "--", "wc");
        assertThat(worker.errorReader(UTF_8).readLine()).isEqualTo("serving count in scripts");
        String address = URI.create(worker.errorReader(UTF_8).readLine().replace("metrics at ", ""))
                .getAuthority();

        jobs.submit("count", "x").await(HangLimit.DURATION);

        assertThat(scrape(address)).contains("service=\"count\",outcome=\"done\",code=\"\"} 1\n");
        worker.toHandle().destroy();
        assertThat(ServiceScene.exitCode(worker)).isZero();
    }

    private static void await(JobHandle job, JobPhase phase) {
        Polling.everyMillis(20)
                .await(job + " to be " + phase, () -> job.details().phase() == phase);
    }

    private static String scrape(String address) throws IOException {
        try (InputStream body =
                URI.create("http://" + address + "/metrics").toURL().openStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    /** Returns both outputs of a command of Bob, with single spaces. */
    private static String run(String words, int exitCode) {
        CommandRun run = scene.run("bob", words);
        assertThat(run.exitCode()).as(run.err()).isEqualTo(exitCode);
        return (run.out() + run.err()).replaceAll(" +", " ");
    }
}
