package io.unibus.cli.job;

import static io.unibus.cli.call.ServiceScene.exitCode;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BusRoom;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code unibus job} against queues, as a process where standard input or exact bytes matter. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class JobCommandsIT {
    private static final String CONTROLS = "a\u001b[2J\u009bb";

    private static ServiceScene scene;
    private static BusRoom room;
    private static JobQueue jobs;

    @BeforeAll
    static void start() {
        scene = new ServiceScene();
        room = scene.queue("queue", 16 << 20);
        jobs = room.jobs();
        room.allow(scene.endpointOfBob(), MemberRights.parse("read,call"));
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    @Test
    void jobShowsNoLimitOfAttemptsThatItsWorkerWillChoose() {
        JobHandle job = jobs.submit(JobRequest.to("untaken"));

        assertThat(succeed("job show queue " + job.id()).replaceAll(" +", " ").lines())
                .contains("ATTEMPTS 0");
        job.cancel();
    }

    @Test
    void endedJobShowsNoLimitOfAttemptsThatItHasNotReached() {
        JobHandle job = jobs.submit(JobRequest.to("untaken").attempts(7));
        assertThat(succeed("job show queue " + job.id()).replaceAll(" +", " ").lines())
                .contains("ATTEMPTS 0/7");

        job.cancel();

        assertThat(succeed("job show queue " + job.id()).replaceAll(" +", " ").lines())
                .contains("ATTEMPTS 0");
    }

    @Test
    void optionsReachTheJobAndNoGuestCancelsIt() {
        String id =
                succeed("job submit queue later --at 2100-01-31T09:00+01:00 --priority -3 --group chat --time-limit 5m"
                        + " --backoff 250ms --attempts 2 -H TraceParent:00-1 tea time");

        JobRequest request = jobs.find(id).orElseThrow().request().orElseThrow();
        assertThat(request.timeLimit()).contains(Duration.ofMinutes(5));
        assertThat(request.backoff()).contains(Duration.ofMillis(250));
        assertThat(request.headers()).isEqualTo(Map.of("traceparent", "00-1"));
        assertThat(request.body().text()).isEqualTo("tea time");
        assertThat(succeed("job show queue " + id.substring(0, 10))
                        .replaceAll(" +", " ")
                        .lines())
                .contains("STATE delayed", "ATTEMPTS 0/2", "PRIORITY -3", "GROUP chat", "DUE 2100-01-31T08:00:00Z");
        assertFails(scene.run("bob", "job cancel queue " + id), 1, "(job-not-yours)");

        CommandRun both = scene.run("alice", "job cancel queue nothing " + id);
        assertFails(both, 1, "no job 'nothing'");
        assertThat(both.out()).isEqualTo("job " + id + " is cancelled\n");
        assertFails(scene.run("bob", "job result queue " + id), 1, "(cancelled)");
        assertFails(scene.run("alice", "job retry queue " + id), 1, "is cancelled: only a delayed job, or a failed");
        assertThat(succeed("job list queue")).doesNotContain(id);
        assertThat(succeed("job list queue --state done,cancelled")).contains(id);
    }

    @Test
    void showNamesTheJobThatHoldsUpAGroup() {
        String other = succeed("job submit queue elsewhere --group line x");
        String first = succeed("job submit queue ordered --group line --at 2100-01-31T09:00Z x");
        String second = succeed("job submit queue ordered --group line x");

        assertThat(succeed("job show queue " + first)).doesNotContain("BEHIND");
        assertThat(succeed("job show queue " + second)).containsPattern("BEHIND +" + first + " delayed");

        succeed("job cancel queue " + first);
        assertThat(succeed("job show queue " + second)).doesNotContain("BEHIND");
        succeed("job cancel queue " + second + " " + other);
    }

    @Test
    void repeatedKeySaysHowToRetryAndNoTextControlsTheTerminal() {
        jobs.work("report", job -> {
            job.progress(job.step(CONTROLS, () -> CONTROLS));
            if (job.attempt() == 1) {
                throw JobFailureException.permanent("down", CONTROLS);
            }
            job.reply(CONTROLS);
        });
        String submit = "job submit queue report x --group " + CONTROLS + " --key " + CONTROLS;
        assertFails(scene.run("alice", submit + " --wait"), 1, "a\\u001b[2J\\u009bb (down)");

        CommandRun again = scene.run("alice", submit);
        String id = again.out().strip();
        assertThat(again.err()).contains("an earlier job", "`unibus job retry queue " + id + "`");
        assertEscaped(succeed("job show queue " + id));
        assertEscaped(succeed("job list queue --state failed --json"));
        succeed("job retry queue " + id);
        String result = succeed("job result queue --json " + id);
        assertEscaped(result);
        assertThat(JsonObject.parse(result.getBytes(UTF_8)).string("text")).contains(CONTROLS);
    }

    @Test
    void forgettingAJobFreesItsKey() {
        jobs.work("hopeless", job -> {
            throw JobFailureException.permanent("no", "never");
        });
        JobRequest request = JobRequest.to("hopeless").key("one");
        JobHandle first = jobs.submit(request);
        assertThatThrownBy(() -> first.await(HangLimit.DURATION)).hasMessageContaining("never");

        succeed("job forget queue " + first.id());

        assertThat(jobs.submit(request).isDuplicate()).isFalse();
    }

    @Test
    void scheduleIsReplacedListedAndRemoved() {
        String schedule = "job schedule queue " + CONTROLS + " weekly sales --zone Asia/Tokyo";
        succeed(schedule, "--cron", "@daily");
        assertThat(succeed(schedule, "--cron", "0 9 * * MON")).endsWith("T09:00:00+09:00");
        assertFails(scene.run("alice", schedule, "--cron", "0 25 * * *"), 2, "hour '25'");

        String listed = succeed("job schedules queue");
        assertEscaped(listed);
        assertThat(listed).hasLineCount(2).contains("0 9 * * MON");
        succeed("job unschedule queue " + CONTROLS);
        assertFails(scene.run("alice", "job unschedule queue " + CONTROLS), 1, "no schedule");
    }

    @Test
    void fullQueueHasExactlyTheLinesThatAreReported(@TempDir Path directory) throws Exception {
        JobQueue small = scene.queue("small", HistoryPolicy.LEAST_BYTES).jobs();
        Path input = Files.write(
                directory.resolve("lines"),
                IntStream.rangeClosed(1, 3_000)
                        .mapToObj(line -> line + " ".repeat(2_000))
                        .toList());

        Process submit = scene.startBy(
                List.of("sh", "-c", "exec \"$@\" <\"$0\"", input.toString()), "alice", "job submit small bulk --lines");

        List<String> ids = submit.inputReader(UTF_8).lines().toList();
        assertThat(exitCode(submit)).isEqualTo(75);
        assertThat(submit.errorReader(UTF_8).readLine())
                .endsWith("lines 1 to " + ids.size() + " were accepted; nothing was accepted from line "
                        + (ids.size() + 1) + " on");
        assertThat(small.list()).extracting(JobInfo::id).isEqualTo(ids);
        JobRequest last =
                small.find(ids.get(ids.size() - 1)).orElseThrow().request().orElseThrow();
        assertThat(last.body().text()).startsWith(ids.size() + " ");
    }

    @Test
    void linesAreSubmittedAsTheyArriveUntilASignal() throws Exception {
        Process submit = scene.start("alice", "job submit queue slow --lines --key run --json");
        submit.outputWriter(UTF_8).append("\ufeffone\r\n").flush();
        assertThat(submit.inputReader(UTF_8).readLine()).contains("\"line\":1", "\"duplicate\":false");
        submit.outputWriter(UTF_8).append("\none\n").flush();
        assertThat(submit.inputReader(UTF_8).readLine()).contains("\"line\":3", "\"duplicate\":true");

        submit.toHandle().destroy();

        assertThat(exitCode(submit)).isEqualTo(143);
        assertThat(submit.errorReader(UTF_8).readLine())
                .endsWith("lines 1 to 3 were accepted; nothing was accepted from line 4 on");
    }

    @Test
    void statisticsPassPromtool() throws Exception {
        jobs.submit("counted/v1", "x");

        String metrics = succeed("job stats queue --prometheus");

        assertThat(metrics.lines())
                .contains("unibus_queue_jobs{room=\"queue\",service=\"counted/v1\",state=\"waiting\"} 1");
        Process check =
                new ProcessBuilder("sh", "-c", "printf '%s\\n' \"$0\" | promtool check metrics 2>&1", metrics).start();
        assumeTrue(exitCode(check) != 127, "promtool is not installed");
        assertThat(check.inputReader(UTF_8).lines()).isEmpty();
        assertThat(check.exitValue()).isZero();
    }

    @Test
    void listenNeitherPrintsNorCountsRecords() throws Exception {
        jobs.submit("unheard", "x");
        room.publish("hello").join();

        Process listen = scene.start("bob", "listen queue --from saved --else all --until-end --count 1 --raw");

        assertThat(listen.inputReader(UTF_8).lines()).containsExactly("hello");
        assertThat(exitCode(listen)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"job submit team old x", "job list team", "serve team old --jobs"})
    void roomWithHistoryRefusesJobsAndNamesTheWayToAQueue(String words) {
        CommandRun run = words.startsWith("serve") ? scene.run("alice", words, "--", "cat") : scene.run("alice", words);

        assertFails(run, 1, "(room-not-a-queue)");
        assertThat(run.err()).contains("`unibus room create NAME --queue`", "unibus job salvage");
    }

    @Test
    void stateOptionStillNamesADirectoryAndATypoIsRefused(@TempDir Path directory) {
        String id = jobs.submit("listed", "x").id();

        assertThat(succeed("job list queue --state=failed --state " + directory.resolve("failed")))
                .doesNotContain(id);

        assertThat(directory.resolve("failed/rooms")).isDirectory();
        assertFails(scene.run("alice", "job list queue --state faild"), 2, "it must be waiting");
        assertThat(Path.of("faild")).doesNotExist();
    }

    private static String succeed(String words, String... more) {
        CommandRun run = scene.run("alice", words, more);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out().strip();
    }

    private static void assertFails(CommandRun run, int exitCode, String reason) {
        assertThat(run.err()).contains(reason);
        assertThat(run.exitCode()).isEqualTo(exitCode);
    }

    private static void assertEscaped(String output) {
        assertThat(output).containsIgnoringCase("a\\u001b[2J\\u009bb").doesNotContain("\u001b", "\u009b");
    }
}
