package io.unibus.cli.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.node.cli.CommandRun;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that show and archive ended jobs. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class JobArchiveIT {
    private static final int ROUNDS = 50;
    private static final int JOBS_PER_ROUND = 100;

    private final ServiceScene scene = new ServiceScene();
    private final JobQueue jobs = scene.queue("queue", 8 << 20).jobs();
    private final Path file;

    JobArchiveIT(@TempDir Path directory) {
        this.file = directory.resolve("jobs.jsonl");
    }

    @AfterEach
    void close() {
        scene.close();
    }

    @Test
    void endedJobIsFoundByItsKeyAndArchivedOnce() {
        jobs.work("pay", job -> job.step("lookup", () -> "parcel-4711"));
        JobRequest request = JobRequest.to("pay").key("order");
        List<String> ids = new ArrayList<>(finish(List.of(request)));

        assertThat(succeed("job show queue --key order")).contains(ids.get(0), "| parcel-4711");
        assertThat(succeed("job show queue --key order --json")).contains("\"text\":\"parcel-4711\"");
        JobHandle other = jobs.submit(JobRequest.to("mail").key("order"));
        assertThat(scene.run("bob", "job show queue --key order").err()).contains(ids.get(0), other.id());
        other.cancel();
        assertThat(succeed("job list queue --state done,cancelled --service pay"))
                .contains(ids.get(0))
                .doesNotContain(other.id());

        succeed("job list queue --service pay", "--archive", file.toString());
        ids.addAll(finish(List.of(request.key("next"))));
        succeed("job list queue --service pay", "--archive", file.toString());

        assertThat(archived()).isEqualTo(ids);
    }

    @Test
    void valuesAndFailuresOfStepsAreShownAsLines() {
        byte[] failure = "declined\nno funds\nask the bank".getBytes(StandardCharsets.UTF_8);
        jobs.work("pay", job -> {
            job.storeStep("charge \u21bbfailed", MessageType.TEXT, failure);
            job.reply(job.step("draft", () -> "one\r\ntwo\n"));
        });
        String id = finish(List.of(JobRequest.to("pay"))).get(0);

        assertThat(succeed("job show queue " + id))
                .containsSubsequence("FAILED STEP", "| declined: no funds", "| ask the bank", "| one", "| two")
                .doesNotContain("\\n", "\\r");
    }

    @Test
    void archiveHasEachOf5000JobsThroughKillsAndTrims() throws Exception {
        jobs.work("pay", job -> job.step("draft", () -> "x".repeat(4_000)));
        List<String> ids = new ArrayList<>();
        Process follower = follow();
        for (int round = 1; round <= ROUNDS; round++) {
            ids.addAll(finish(Collections.nCopies(JOBS_PER_ROUND, JobRequest.to("pay"))));
            if (round % 10 == 7) {
                follower.destroyForcibly().waitFor();
                Files.writeString(file, "{\"id\":\"torn", StandardOpenOption.APPEND);
                follower = follow();
            } else if (round % 2 == 0) {
                Polling.everyMillis(200).await("the archive", () -> lines().size() >= ids.size());
            }
        }

        assertThat(succeed("job show queue --json " + ids.get(ids.size() / 2)))
                .as("trims")
                .contains("archived_by");
        assertThat(archived().stream().sorted()).isEqualTo(ids.stream().sorted().toList());
        assertThat(scene.run("bob", "job list queue", "--archive", file.toString())
                        .err())
                .contains("another command");
        assertThat(succeed("job show queue --json --step draft " + ids.get(0))).contains("x".repeat(4_000));

        follower.destroyForcibly().waitFor();
        for (int round = 0; round < ROUNDS / 2; round++) {
            ids.addAll(finish(Collections.nCopies(JOBS_PER_ROUND, JobRequest.to("pay"))));
        }
        succeed("job list queue", "--archive", file.toString());
        assertThat(archived().stream().sorted()).isEqualTo(ids.stream().sorted().toList());
    }

    @Test
    void gapIsALineAndTheExitCode1() {
        jobs.work("pay", job -> job.step("draft", () -> "x".repeat(500_000)));
        succeed("job list queue", "--archive", file.toString());
        jobs.work("bad", job -> {
            throw JobFailureException.permanent("down", "try later");
        });
        JobHandle failed = jobs.submit(JobRequest.to("bad"));
        assertThatThrownBy(() -> failed.await(HangLimit.DURATION)).hasMessageContaining("try later");
        failed.forget();
        for (int i = 0; i < 20; i++) {
            finish(List.of(JobRequest.to("pay")));
        }

        assertThat(scene.run("bob", "job list queue", "--archive", file.toString())
                        .exitCode())
                .isEqualTo(1);
        assertThat(lines()).hasSize(21).first().asString().startsWith("{\"gap\":\"trimmed\"");
    }

    private Process follow() throws IOException {
        return scene.start("bob", "job list queue --follow", "--archive", file.toString());
    }

    private List<String> finish(List<JobRequest> requests) {
        List<JobHandle> submitted = jobs.submitAll(requests);
        submitted.forEach(job -> job.await(HangLimit.DURATION));
        return submitted.stream().map(JobHandle::id).toList();
    }

    private List<String> archived() {
        List<JsonMap> all =
                lines().stream().map(line -> (JsonMap) Json.parse(line)).toList();
        assertThat(all)
                .allMatch(job -> job.requiredInteger("story_missing") == 0
                        && job.array("story").size() == 3);
        return all.stream().map(job -> job.requiredText("id")).toList();
    }

    /** Returns the whole lines of the archive. */
    private List<String> lines() {
        try {
            String text = Files.exists(file) ? Files.readString(file) : "";
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String succeed(String words, String... more) {
        CommandRun run = scene.run("bob", words, more);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }
}
