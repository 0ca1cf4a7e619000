package io.unibus.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BrowserScript;
import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.SignalWait;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Alice follows children and live output in Chromium, and answers a job. The script has most of the assertions. */
class ChatFlowsIT {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    private final Semaphore turns = new Semaphore(0);

    @Test
    void pageFoldsChildrenShowsOutputAndTakesAnswers(@TempDir Path state) throws Exception {
        BrowserScript script = BrowserScript.install(Path.of("src/test/browser/chat-flows.mjs"));
        try (ServiceScene scene = new ServiceScene()) {
            BusRoom queue = scene.queue("flows", 16 << 20);
            Process chat = scene.start("alice", "chat flows --state " + state);
            JobQueue jobs = queue.jobs();
            fill(jobs);
            jobs.work("write", this::write);
            jobs.submit(JobRequest.to("write").key("essay"));
            Endpoint stranger = Identity.generate(new SecureRandom()).endpoint();
            jobs.work("ask", job -> {
                job.progress(job.waitForSignal(MARKUP).text());
                job.waitForSignal(SignalWait.named("second").allow(List.of(stranger)));
            });
            JobHandle asking = jobs.submit(JobRequest.to("ask").key("twice"));

            script.on("go on", turns::release)
                    .on("wake the job", () -> asking.signal("other", ""))
                    .on(
                            "answer elsewhere",
                            () -> assertThatThrownBy(() -> asking.signal("second", "no"))
                                    .hasMessageContaining("ignores yours"))
                    .run(chat.inputReader(UTF_8).readLine(), MARKUP);
        }
    }

    /** Ends many children after a plain job, and leaves more than a page of them open. */
    private static void fill(JobQueue jobs) {
        JobRequest read = JobRequest.to("read");
        jobs.work(ServiceOffer.named("read").concurrency(64), job -> {
            if (job.text().equals("torn")) {
                throw JobFailureException.permanent("unreadable", MARKUP);
            }
        });
        jobs.work("split", job -> job.join(job.spawnAll("page", Collections.nCopies(1000, read))));
        jobs.work("stall", job -> {
            job.spawnAll("idle", Collections.nCopies(30, JobRequest.to("idle")));
            job.spawn(MARKUP, read.text("torn"));
            job.join(List.of(job.spawn("last", JobRequest.to("idle"))));
        });
        jobs.submit(JobRequest.to("stall").key("open"));
        jobs.submit(read.key("early")).await(HangLimit.DURATION);
        jobs.submit(JobRequest.to("split").key("book")).await(HangLimit.DURATION);
        jobs.submit(JobRequest.to("idle").key("late"));
    }

    private void write(IncomingJob job) throws InterruptedException {
        job.emit(MARKUP + job.attempt());
        awaitTurn();
        if (job.attempt() == 1) {
            throw JobFailureException.retryAfter(Duration.ZERO, "blocked", "no idea");
        }
        for (int part = 0; part < 3; part++) {
            job.emit("a line of text\n".repeat(4000));
        }
        job.emit("the end");
        awaitTurn();
        // These push the text out of what the worker keeps, and take little room on the page.
        for (int part = 0; part < 20; part++) {
            job.emit(MessageType.BYTES, new byte[64 << 10]);
        }
        job.progress("flooded");
        awaitTurn();
    }

    private void awaitTurn() throws InterruptedException {
        assertThat(turns.tryAcquire(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    }
}
