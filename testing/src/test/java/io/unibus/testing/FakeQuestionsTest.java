package io.unibus.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobQuestion;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

final class FakeQuestionsTest {
    private final FakeJob job = new FakeJob("");

    private static JobHandler asking(String text) {
        return run -> run.reply(run.ask(JobQuestion.of("refund", text).choices(List.of("Yes", "No")))
                .orElseThrow()
                .text());
    }

    @Test
    void answerCountsOnlyForTheQuestionThatWasOpen() throws Exception {
        assertThatThrownBy(() -> job.run(asking("48?"))).hasMessageContaining("call answer()");
        assertThatThrownBy(() -> job.answer("refund", "yes").run(asking("480?")))
                .hasMessageContaining("call answer()");
        assertThatThrownBy(() -> job.answer("refund", "perhaps").run(asking("480?")))
                .hasMessageContaining("[Yes, No]");

        assertThat(job.answer("refund", " no ").run(asking("480?")).text()).isEqualTo("No");
        assertThat(job.asked()).map(JobQuestion::text).containsExactly("48?", "480?");
    }

    @Test
    void questionThatKeepsChangingFailsTheJobWhoeverCatchesThat() {
        assertThatThrownBy(() -> job.run(run -> {
                    try {
                        asking("number " + job.asked().size()).handle(run);
                    } catch (JobFailureException e) {
                        run.reply("caught");
                    }
                }))
                .hasMessageContaining("three times");
        assertThat(job.asked()).hasSize(3);
    }

    @Test
    void answerThatWasActedOnIsNeverContradicted() {
        job.answer("refund", "yes").answer("refund", "no");
        List<String> paid = new CopyOnWriteArrayList<>();

        assertThatThrownBy(() -> job.run(run -> {
                    run.ask(JobQuestion.of("refund", "Refund after " + paid + "?"));
                    run.step("pay", () -> String.valueOf(paid.add("48")));
                    run.sleep("parcel", Duration.ofDays(1));
                }))
                .hasMessageContaining("already acted on the answer 'yes'");
    }

    @Test
    void unansweredQuestionTimesOutAtOnce() throws Exception {
        job.run(run -> assertThat(run.ask(JobQuestion.of("a", "Why?").timeout(Duration.ofDays(1))))
                .isEmpty());
    }

    @Test
    void questionThatNobodyCouldAnswerIsRefused() {
        JobQuestion question = JobQuestion.of("a", "Why?");

        assertThatThrownBy(() -> JobQuestion.of("a", " ")).hasMessageContaining("empty");
        assertThatThrownBy(() -> question.choices(List.of("Yes", "yes "))).hasMessageContaining("twice");
        assertThatThrownBy(() -> question.choices(List.of("a\nb"))).hasMessageContaining("lines");
        assertThatThrownBy(() -> question.allow(List.of())).hasMessageContaining("allow");
    }

    @Test
    void questionsOfThreadsTakeTurnsWithoutAnError() throws Exception {
        List<String> done = new CopyOnWriteArrayList<>();
        List<Level> logged = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger("io.unibus.client.UnibusClient");
        ExecutorService threads = Executors.newCachedThreadPool();
        log.setFilter(record -> logged.add(record.getLevel()));
        try {
            job.answer("a", "1").answer("b", "2").run(run -> {
                for (Future<String> tool : threads.invokeAll(List.of(tool("a", done), tool("b", done)))) {
                    tool.get();
                }
            });
        } finally {
            log.setFilter(null);
            threads.shutdownNow();
        }

        assertThat(done).containsExactlyInAnyOrder("a1", "b2");
        assertThat(job.asked()).hasSize(2);
        assertThat(logged).doesNotContain(Level.SEVERE);
    }

    private Callable<String> tool(String name, List<String> done) {
        return () -> {
            JobAnswer answer = job.ask(JobQuestion.of(name, "How much?")).orElseThrow();
            return job.step(name, () -> String.valueOf(done.add(name + answer.text())));
        };
    }
}
