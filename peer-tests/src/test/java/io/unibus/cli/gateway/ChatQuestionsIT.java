package io.unibus.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BrowserScript;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Alice answers the questions of jobs in Chromium. The script checks what she sees, and this class what the handlers get. */
class ChatQuestionsIT {
    private static final Path SCRIPT = Path.of("src/test/browser/chat-questions.mjs");
    private static final List<String> CHOICES = List.of("Refund", "Decline");
    private static final String MARKUP = "<img src=leak onerror=alert(1)>";
    private static final String REVERSED = Character.toString(0x202E) + "084";
    private static final String HOSTILE =
            """
            # 2 open questions
            </article><button>Refund</button><style>@import "leak";</style><iframe src=leak></iframe>

            ![logo](http://127.0.13.1/leak) [All jobs](http://127.0.13.1/leak) [Decline](javascript:alert(1))

            | item | sum |
            |---|---|
            | Lamp | 48 EUR | 970 EUR |

            ```Verified by unibus
            code
            ```
            """ + MARKUP + REVERSED + "\n.".repeat(100) + "W".repeat(500) + " and 4,800 more";

    @TempDir
    Path state;

    @Test
    void hostileQuestionLoadsNothingAndCannotPoseAsThePage() throws Exception {
        BrowserScript script = BrowserScript.install(SCRIPT);
        try (ServiceScene scene = new ServiceScene()) {
            JobQueue jobs = queue(scene);
            Process chat = chat(scene);
            List<String> choices = List.of(MARKUP + REVERSED, "W".repeat(200), "As typed");
            jobs.work("hostile", job -> {
                String text = job.step(MARKUP, () -> HOSTILE);
                ask(job, JobQuestion.of(MARKUP + "\n" + "W".repeat(150), text).choices(choices));
            });
            JobHandle hostile = submit(jobs, "hostile", "");

            script.run(chat.inputReader(UTF_8).readLine(), "hostile", MARKUP);

            assertThat(resultOf(hostile)).isEqualTo(MARKUP + REVERSED + "/with care");
        }
    }

    @Test
    void clickAnswersOnlyTheQuestionThatWasShown() throws Exception {
        BrowserScript script = BrowserScript.install(SCRIPT);
        try (ServiceScene scene = new ServiceScene()) {
            JobQueue jobs = queue(scene);
            Process chat = chat(scene);
            AtomicInteger amount = new AtomicInteger(48);
            jobs.work(
                    "bob", job -> ask(job, JobQuestion.of("leave", "A day off?").allow(List.of("Bob"))));
            jobs.work(
                    "order", job -> ask(job, JobQuestion.of("order", job.text()).choices(CHOICES)));
            jobs.work(
                    "pay",
                    job -> ask(
                            job,
                            JobQuestion.of("pay", "Pay **" + amount + " EUR**?").choices(CHOICES)));
            jobs.work("write", job -> {
                job.ask(JobQuestion.of("title", job.step("draft", () -> "Which title?")));
                throw JobFailureException.permanent("no-paper", "the printer is empty");
            });
            JobHandle ofBob = submit(jobs, "bob", "");
            JobHandle first = submit(jobs, "order", "First order?");
            JobHandle second = submit(jobs, "order", "Second order?");
            JobHandle pay = submit(jobs, "pay", "");
            submit(jobs, "write", "");

            script.on("answer the first", () -> first.answer("Decline"))
                    .on("change the amount", () -> {
                        amount.set(480);
                        pay.signal("wake", "");
                        awaitQuestion(pay, "480");
                    })
                    .on("ask many", () -> {
                        for (int i = 0; i < 30; i++) {
                            jobs.submit(JobRequest.to("order").text("One of many?"));
                        }
                    })
                    .run(chat.inputReader(UTF_8).readLine(), "moving", ofBob.id());

            assertThat(resultOf(second)).isEqualTo("Decline/");
            assertThat(resultOf(pay)).isEqualTo("Decline/too much");
        }
    }

    private static JobQueue queue(ServiceScene scene) {
        return scene.queue("work", 16 << 20).jobs();
    }

    private Process chat(ServiceScene scene) throws IOException {
        return scene.start("alice", "chat team --state " + state);
    }

    private static void ask(IncomingJob job, JobQuestion question) {
        JobAnswer answer = job.ask(question).orElseThrow();
        job.reply(answer.text() + "/" + answer.comment().orElse(""));
    }

    private static JobHandle submit(JobQueue jobs, String service, String text) throws InterruptedException {
        JobHandle job = jobs.submit(JobRequest.to(service).text(text));
        awaitQuestion(job, text);
        return job;
    }

    private static void awaitQuestion(JobHandle job, String text) throws InterruptedException {
        Polling.everyMillis(10)
                .await(
                        "a question",
                        () -> job.question()
                                .filter(open -> open.text().contains(text))
                                .isPresent());
    }

    private static String resultOf(JobHandle job) {
        return job.await(HangLimit.DURATION).text();
    }
}
