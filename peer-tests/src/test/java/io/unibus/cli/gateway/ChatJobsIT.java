package io.unibus.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BrowserScript;
import io.unibus.client.BusRoom;
import io.unibus.client.job.IfBusy;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Alice submits jobs in Chromium, reads what became of them, and changes many at once. The script has most of the assertions. */
class ChatJobsIT {
    @Test
    void pageSubmitsExplainsAndChangesJobs(@TempDir Path state) throws Exception {
        BrowserScript script = BrowserScript.install(Path.of("src/test/browser/chat-jobs.mjs"));
        try (ServiceScene scene = new ServiceScene()) {
            BusRoom queue = scene.queue("work", 16 << 20);
            Process chat = scene.start("alice", "chat work --state " + state);
            JobQueue jobs = queue.jobs();
            jobs.work("refund", ChatJobsIT::refund);
            jobs.work("mail", job -> job.reply("sent"));
            failOnce(jobs, "scan", 60);
            failOnce(jobs, "print", 3);
            Process manager = scene.start("bob", "chat work --state " + state.resolve("bob"));

            script.on(
                            "submit another",
                            () -> jobs.submit(JobRequest.to("refnud").key("late")))
                    .on("pause and replace", () -> pauseAndReplace(jobs))
                    .run(
                            chat.inputReader(UTF_8).readLine(),
                            manager.inputReader(UTF_8).readLine());

            assertThat(jobs.list(Set.of(JobPhase.WAITING, JobPhase.FAILED), 100))
                    .extracting(job -> job.info().key().orElse(""))
                    .containsExactly("late");
        }
    }

    private static void pauseAndReplace(JobQueue jobs) {
        JobRequest index = JobRequest.to("index").group("doc").ifBusy(IfBusy.REPLACE);
        jobs.pause("index");
        jobs.submitAll(List.of(index, index));
    }

    private static void refund(IncomingJob job) throws Exception {
        for (int i = 0; i < 50; i++) {
            String value = "value " + i;
            job.step("check " + i, () -> value);
        }
        job.join(List.of(job.spawn("mail", JobRequest.to("mail"))));
        job.ask(JobQuestion.of("approve", "Refund **" + job.text() + "**?").choices(List.of("Yes", "No")));
        job.reply(job.step("receipt", () -> "x".repeat(5000)));
    }

    private static void failOnce(JobQueue jobs, String service, int count) {
        jobs.work(service, job -> {
            if (job.attempt() == 1) {
                throw new IllegalStateException("jammed");
            }
        });
        jobs.submitAll(Collections.nCopies(count, JobRequest.to(service).attempts(1)));
    }
}
