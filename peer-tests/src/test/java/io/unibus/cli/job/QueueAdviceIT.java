package io.unibus.cli.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BusRoom;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobRequest;
import io.unibus.node.cli.CommandRun;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.OutputStream;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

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
    void eachRoomThatIsNoQueueAdvisesOneWithFlows() {
        succeed("room create plain");
        succeed("room create limited --history 1h --history-bytes 1M --members-may call");
        String advice = adviceAfter("job submit plain report x");

        assertThat(adviceAfter("job submit limited report x")).isEqualTo(advice);
        assertThat(adviceAfter("job submit team report x --delay 1m")).isEqualTo(advice);
        assertThat(adviceAfter("job questions team")).isEqualTo(advice);
        assertThat(adviceAfter("room upgrade team")).isEqualTo(advice);

        succeed(advice.replace("NAME", "advised"));
        succeed("job signal advised " + succeed("job submit advised report x --delay 1m") + " go now");
    }

    @Test
    void questionInAQueueWithoutFlowsGetsItsAnswerByTheAdvice() throws Exception {
        BusRoom queue = scene.queue("old", 8 << 20);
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

        Process answer = scene.start("bob", "job answer old " + job.id() + " -");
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
