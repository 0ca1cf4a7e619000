package io.unibus.cli.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BusRoom;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.node.cli.CommandRun;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Makes a newcomer's mistakes with queues, and runs the commands that the errors name. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
final class QueueAdviceIT {
    private static final Pattern COMMAND = Pattern.compile("`unibus ([^`]+)`");

    private static ServiceScene scene;

    @BeforeAll
    static void start() {
        scene = new ServiceScene();
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    @Test
    void eachRoomThatIsNoQueueAdvisesOne() {
        succeed("room create plain");
        String advice = adviceAfter("job submit plain report x");

        assertThat(adviceAfter("job submit team report x")).isEqualTo(advice);
        assertThat(adviceAfter("job questions team")).isEqualTo(advice);
        assertThat(adviceAfter("room upgrade team")).isEqualTo(advice);

        succeed(advice.replace("NAME", "advised"));
        succeed("job signal advised " + succeed("job submit advised report x --delay 1m") + " go now");
    }

    @Test
    void questionInAPlainQueueGetsItsAnswerByTheAdvice() throws Exception {
        BusRoom queue = scene.plainQueue("old", 8 << 20);
        JobQuestion question = JobQuestion.of("text", "Which words?").allow(List.of("Bob"));
        queue.jobs()
                .work("mail", job -> job.reply(job.ask(question).orElseThrow().text()));
        JobHandle job = queue.jobs().submit("mail", "");

        succeed(adviceAfter("job result old " + job.id()).replace("ROOM", "old"));
        succeed("job retry old " + job.id());
        Polling.everyMillis(10).await("the question", () -> job.question().isPresent());
        succeed(adviceAfter("job answer old " + job.id() + " x").replace("ROOM JOB", "old " + job.id()));
        Polling.everyMillis(10)
                .await("the new question", () -> job.details().steps().size() > 1);

        String renewed = job.question().orElseThrow().id();
        Process answer = scene.start("bob", "job answer old " + job.id() + " --question " + renewed + " -");
        try (OutputStream input = answer.getOutputStream()) {
            input.write("\ufeffWe are\nsorry.\r\n".getBytes(UTF_8));
        }
        assertThat(ServiceScene.exitCode(answer)).isZero();
        assertThat(job.await(HangLimit.DURATION).text()).isEqualTo("We are\nsorry.");
    }

    @Test
    void fullQueueTakesAJobOnceAFailedOneIsForgotten() {
        BusRoom queue = scene.queue("full", 1 << 20);
        queue.jobs().work("report", job -> {
            throw JobFailureException.permanent("no such order");
        });
        String content = "x".repeat(500_000);
        JobHandle failed = queue.jobs().submit(JobRequest.to("report").text(content));
        assertThat(scene.run("alice", "job result full " + failed.id()).err()).contains("no such order");

        succeed(adviceAfter("job submit full report " + content).replace("ROOM", "full") + " --yes");

        succeed("job submit full report " + content);
    }

    @Test
    void filterIsAppliedOrDoubted() {
        JobQueue jobs = scene.queue("filtered", 1 << 20).jobs();
        assertThat(scene.run("alice", "job list filtered --service mail").err()).contains("no job of 'mail' lately");
        jobs.submit("mail", "waits");
        JobHandle cancelled = jobs.submit("mail", "ends");
        cancelled.cancel();

        for (String states : List.of("failed, cancelled", "cancelled ", "cancelled\r")) {
            CommandRun run = scene.run("alice", "job list filtered", "--state", states);
            assertThat(run.out().lines().skip(1)).singleElement().asString().startsWith(cancelled.id());
            assertThat(run.err()).isEmpty();
            assertThat(Path.of(states)).doesNotExist();
        }
        for (String filter : List.of("--state=", "--phase=,", "--state=in-progress", "--state=failed/done")) {
            CommandRun run = scene.run("alice", "job list filtered " + filter);
            assertThat(run.exitCode()).isEqualTo(2);
            assertThat(run.out()).isEmpty();
            assertThat(run.err()).contains("it must be waiting");
        }
        CommandRun rooms = scene.run("alice", "room list --state open");
        assertThat(rooms.exitCode()).isZero();
        assertThat(rooms.err()).containsOnlyOnce("filters nothing");
    }

    @Test
    void existingStateDirectoryWithoutASlashWorksWithAWarning(@TempDir Path directory) throws Exception {
        succeed("room create stated --queue");
        for (String path : List.of("./failed, done", "./my-state")) {
            assertThat(errorsIn(directory, "job list stated", "--state", path)).doesNotContain("filters nothing");
        }

        assertThat(errorsIn(directory, "job list stated", "--state", "my-state"))
                .contains("filters nothing");
        assertThat(errorsIn(directory, "room list", "--state", "my-state")).doesNotContain("filters nothing");
        assertThat(errorsIn(directory, "job list stated", "--state", "failed, done"))
                .contains("filters nothing");
    }

    @Test
    void archiveTellsOfAnUnknownServiceAndOfADash(@TempDir Path directory) throws Exception {
        scene.queue("archived", 1 << 20).jobs().submit("mail", "x").cancel();

        assertThat(errorsIn(directory, "job list archived --service mail,sms --archive=-"))
                .contains("no job of 'mail,sms' lately, only of mail; --service takes one name", "a file named '-'");
    }

    @Test
    void callOfAServiceForJobsAdvisesToSubmit() {
        scene.queue("called", 1 << 20).jobs().work("post", job -> job.reply("sent"));

        assertThat(scene.run("bob", "call called post hi").err()).contains("`unibus job submit`");
    }

    @Test
    void waitForAResultNamesTheOpenQuestion() throws Exception {
        JobQueue jobs = scene.queue("asking", 1 << 20).jobs();
        jobs.work(
                "post",
                job -> job.reply(job.ask(JobQuestion.of("approve", "Sure?"))
                        .orElseThrow()
                        .text()));
        JobHandle job = jobs.submit("post", "");
        Polling.everyMillis(10).await("the question", () -> job.question().isPresent());

        Process result = scene.start("alice", "job result asking " + job.id());
        String answer = "job answer asking " + job.id() + " --question "
                + job.question().orElseThrow().id();
        assertThat(result.errorReader(UTF_8)
                        .lines()
                        .filter(line -> line.contains("question"))
                        .findFirst()
                        .orElseThrow())
                .contains("'approve'", "`unibus " + answer + " TEXT`");
        succeed(answer + " yes");

        assertThat(ServiceScene.exitCode(result)).isZero();
    }

    /** Runs a command that must succeed in a working directory, and returns its standard error. */
    private static String errorsIn(Path directory, String words, String... more) throws Exception {
        List<String> launcher = List.of("sh", "-c", "cd \"$0\" && exec \"$@\"", directory.toString());
        Process process = scene.startBy(launcher, "alice", words, more);
        String errors = new String(process.getErrorStream().readAllBytes(), UTF_8);
        assertThat(ServiceScene.exitCode(process)).as(errors).isZero();
        return errors;
    }

    /** Returns the first command that the error of another names. */
    private static String adviceAfter(String words) {
        CommandRun run = scene.run("alice", words);
        Matcher command = COMMAND.matcher(run.err());
        assertThat(run.exitCode()).isNotZero();
        assertThat(command.find()).as(run.err()).isTrue();
        return command.group(1);
    }

    private static String succeed(String words) {
        CommandRun run = scene.run("alice", words);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out().strip();
    }
}
