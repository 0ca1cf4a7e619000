package io.unibus.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BrowserScript;
import io.unibus.client.BusRoom;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.StepOption;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Alice handles an incident of a shop in Chromium, and Bob lacks the rights for that. The script has most of the assertions. */
class ChatIncidentIT {
    private final ServiceScene scene = new ServiceScene();
    private final CompletableFuture<Boolean> childMayStop = new CompletableFuture<>();
    private volatile boolean isMended;

    @TempDir
    Path state;

    @AfterEach
    void close() {
        childMayStop.complete(true);
        scene.close();
    }

    private static BrowserScript script() throws IOException, InterruptedException {
        return BrowserScript.install(Path.of("src/test/browser/chat-incident.mjs"));
    }

    private String openPage(String person, String queue) throws IOException {
        return scene.start(person, "chat " + queue + " --state " + state.resolve(person))
                .inputReader(UTF_8)
                .readLine();
    }

    @Test
    void groupOfFailuresIsFoundAndRetriedForOneTenant() throws Exception {
        BrowserScript script = script();
        JobQueue jobs = scene.queue("shop", 16 << 20).jobs();
        failMails(jobs, 4);

        script.run("failures", openPage("alice", "shop"));

        assertThat(jobs.list(Set.of(JobPhase.DONE), 100))
                .extracting(JobDetails::tenant)
                .containsExactly(Optional.of("acme"), Optional.of("acme"));
    }

    @Test
    void searchReachesTheArchiveAndTellsOfALoss() throws Exception {
        BrowserScript script = script();
        JobQueue jobs = scene.queue("shop", 1 << 20).jobs();
        jobs.work("pack", job -> job.reply("packed"));
        JobRequest pack = JobRequest.to("pack");
        JobHandle old = jobs.submit(
                pack.key("order-4711").tenant("initech").tag("order", "4711").group("dock 1"));
        old.await(HangLimit.DURATION);
        jobs.submit(pack.key(old.id().substring(0, 8))).await(HangLimit.DURATION);
        Polling.everyMillis(10).await("an archive", () -> {
            jobs.submit(large()).cancel();
            return jobs.stats().retention().archiveFullness() > 0;
        });
        jobs.submit(pack.key("order-47110")).await(HangLimit.DURATION);
        JobHandle late = jobs.submit(JobRequest.to("idle").key("late"));
        failMails(jobs, 30);
        JobQueue trimmed = scene.plainQueue("trimmed", 1 << 20).jobs();
        Polling.everyMillis(10).await("a lost job", () -> {
            trimmed.submit(large()).cancel();
            return QueueAdmin.of(trimmed).stories().loss().isPresent();
        });

        script.on("cancel the late job", late::cancel).run("search", openPage("alice", "shop"), old.id());
    }

    @Test
    void managerPausesAndRunsNowAndAGuestSeesWhyItCannot() throws Exception {
        BrowserScript script = script();
        BusRoom queue = scene.queue("shop", 16 << 20);
        queue.allow(scene.endpointOfBob(), MemberRights.parse("read,call:report"));
        JobQueue jobs = queue.jobs();
        jobs.work("webhook", job -> {
            if (job.attempt() == 1) {
                throw JobFailureException.retryAfter(Duration.ofHours(1), "http-503", "The endpoint is down.");
            }
        });
        jobs.submitAll(Collections.nCopies(3, JobRequest.to("webhook").tenant("globex")));
        jobs.work("report", job -> job.reply("sent"));
        jobs.submit(JobRequest.to("report").key("nightly").delay(Duration.ofDays(1)));
        failMails(jobs, 30);

        script.run("controls", openPage("alice", "shop"), openPage("bob", "shop"));

        assertThat(jobs.stats().services()).allMatch(service -> service.pause().isEmpty());
    }

    @Test
    void timelineShowsCancelsUndosAndChildren() throws Exception {
        BrowserScript script = script();
        JobQueue jobs = scene.queue("shop", 16 << 20).jobs();
        jobs.work("order", this::order);
        jobs.submit(JobRequest.to("order")
                .key("order-7")
                .tenant("acme")
                .tag("order", "7")
                .attempts(1));
        jobs.work(ServiceOffer.named("row").concurrency(3), this::row);
        jobs.work("import", ChatIncidentIT::importRows);
        jobs.submit(JobRequest.to("import").key("prices"));
        jobs.submit(JobRequest.to("index").group("doc-1"));

        script.on("mend the undo", () -> isMended = true)
                .on("let the child stop", () -> childMayStop.complete(true))
                .run("timelines", openPage("alice", "shop"));
    }

    /** Lets the first attempts of some mails time out, half of them for each tenant. One more bounces. */
    private static void failMails(JobQueue jobs, int count) {
        jobs.work("mail", job -> {
            if (job.text().equals("nobody")) {
                throw JobFailureException.permanent("bounced", "There is no such address.");
            }
            boolean isFirst = job.attempt() == 1;
            job.step("send", () -> {
                if (isFirst) {
                    throw new IOException("timed out");
                }
                return "sent";
            });
        });
        JobRequest mail = JobRequest.to("mail").attempts(1);
        jobs.submitAll(IntStream.range(0, count)
                .mapToObj(i -> mail.tenant(i % 2 == 0 ? "acme" : "globex").tag("order", "" + (100 + i)))
                .toList());
        jobs.submit(mail.key("welcome-7").tenant("acme").text("nobody"));
        Polling.everyMillis(20)
                .await(
                        "the failures",
                        () -> jobs.list(Set.of(JobPhase.FAILED), 100).size() == count + 1);
    }

    private static JobRequest large() {
        byte[] incompressible = new byte[500_000];
        new Random(1).nextBytes(incompressible);
        return JobRequest.to("filler").bytes(MessageType.BYTES, incompressible);
    }

    private void order(IncomingJob job) throws Exception {
        StepOption release = StepOption.undo(shelf -> {
            if (!isMended) {
                throw JobFailureException.permanent("warehouse-closed", "The warehouse does not answer.");
            }
        });
        job.step("reserve", release, () -> "shelf 4");
        job.step("charge", StepOption.undo(payment -> {}), () -> "payment 17");
        job.waitForSignal("shipped");
    }

    private static void importRows(IncomingJob job) throws Exception {
        job.step("read", () -> "2 rows");
        ChildJob torn = job.spawn("torn", JobRequest.to("row").text("torn"));
        job.join(List.of(torn, job.spawn("slow", JobRequest.to("row"))));
    }

    /** Fails, or goes on for a while after its cancel. */
    private void row(IncomingJob job) {
        if (job.text().equals("torn")) {
            throw JobFailureException.permanent("unreadable", "The row has no price.");
        }
        childMayStop
                .completeOnTimeout(false, HangLimit.SECONDS * 2, TimeUnit.SECONDS)
                .join();
    }
}
