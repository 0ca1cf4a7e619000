package io.unibus.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.CallException;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.IfBusy;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.StepOption;
import io.unibus.protocol.MalformedException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FakeQueueTest {
    private static final Duration LIMIT = Duration.ofSeconds(1);
    private static final JobRequest INDEX = JobRequest.to("index").group("doc-1");

    private final FakeQueue queue = new FakeQueue();
    private final List<String> effects = new ArrayList<>();

    private void record(String service) {
        queue.work(service, job -> {
            effects.add(job.text());
            job.reply(job.text());
        });
    }

    private List<String> submittedTexts() {
        return queue.submitted().stream().map(request -> request.body().text()).toList();
    }

    @Test
    void jobsRunOnlyAtTheDrainWithTheirOptionsAndInTheirOrder() throws Exception {
        queue.work("mail", job -> effects.add(job.text() + " " + job.tenant().orElse("-") + " " + job.id()));
        JobHandle first =
                queue.submit(JobRequest.to("mail").text("a").tenant("acme").delay(Duration.ofDays(1)));
        JobHandle second = queue.submit("mail", "b");
        queue.submit("unserved", "c");
        assertThat(effects).isEmpty();
        assertThat(queue.submitted().get(0).delay()).contains(Duration.ofDays(1));

        queue.drain();
        queue.drain();

        assertThat(effects).containsExactly("a acme " + first.id(), "b - " + second.id());
        assertThat(queue.list()).extracting(JobInfo::service).containsExactly("unserved");
    }

    @Test
    void keyHoldsWithinItsServiceUntilItsJobIsCancelled() throws Exception {
        record("mail");
        JobRequest mail = JobRequest.to("mail").key("k");
        JobHandle cancelled = queue.submit(mail.text("a"));
        assertThat(cancelled.cancel()).isTrue();
        JobHandle first = queue.submit(mail.text("b"));
        queue.drain();

        JobHandle again = queue.submit(mail.text("c"));

        assertThat(List.of(first.isDuplicate(), again.isDuplicate())).containsExactly(false, true);
        assertThat(again.id()).isEqualTo(first.id());
        assertThat(queue.submit(JobRequest.to("other").key("k")).isDuplicate()).isFalse();
        assertThat(effects).containsExactly("b");
        assertThat(cancelled.info().error()).contains("cancelled");
    }

    @Test
    void debounceRunsTheLastOfEachBurstAndGivesAllItsResult() throws Exception {
        record("index");
        JobRequest edit = INDEX.debounce(Duration.ofSeconds(5));
        JobHandle first = queue.submit(edit.text("v1"));
        CompletableFuture<String> early = first.result().thenApply(result -> result.text());
        queue.submitAll(List.of(edit.text("v2"), edit.group("doc-2").text("w1"), edit.text("v3")));
        assertThat(submittedTexts()).containsExactly("w1", "v3");

        assertThat(first.await(LIMIT).text()).isEqualTo("v3");
        queue.submit(edit.text("v4"));
        queue.drain();

        assertThat(effects).containsExactly("w1", "v3", "v4");
        assertThat(early).isCompletedWithValue("v3");
        assertThat(queue.find(first.id()).orElseThrow().info().error()).contains("replaced");
    }

    @Test
    void skipLastsWhileAJobIsOpenAndAPlainJobIsNotReplaced() throws Exception {
        record("index");
        queue.submit(INDEX.text("plain"));
        JobHandle open = queue.submit(INDEX.ifBusy(IfBusy.REPLACE).text("behind"));
        JobHandle skipped = queue.submit(INDEX.ifBusy(IfBusy.SKIP).text("skipped"));
        queue.drain();
        queue.submit(INDEX.ifBusy(IfBusy.SKIP).text("later"));

        assertThat(skipped.id()).isEqualTo(open.id());
        assertThat(skipped.isDuplicate()).isTrue();
        assertThat(submittedTexts()).containsExactly("plain", "behind", "later");
    }

    @Test
    void workerSetsTheAttemptsUnlessTheSubmitterHasAndTheDrainThrowsTheLastError() throws Exception {
        queue.work(ServiceOffer.named("hook").attempts(3), job -> {
            effects.add(job.text() + job.attempt());
            throw new IOException("down in " + job.text() + job.attempt());
        });
        queue.submit("hook", "a");
        queue.submit(JobRequest.to("hook").text("b").attempts(1));

        assertThatThrownBy(queue::drain).isInstanceOf(IOException.class).hasMessage("down in a3");
        queue.drain();

        assertThat(effects).containsExactly("a1", "a2", "a3", "b1");
        assertThat(queue.list()).extracting(JobInfo::state).containsOnly(JobInfo.State.FAILED);
    }

    @Test
    void retryForGivesMoreAttemptsThanTheDefault() {
        queue.work(ServiceOffer.named("hook").retryFor(Duration.ofDays(1)), job -> {
            if (job.attempt() < 8) {
                throw new IOException("down");
            }
        });

        assertThat(queue.submit("hook", "").await(LIMIT).attempt()).isEqualTo(8);
    }

    @Test
    void awaitThrowsTheCodeOfAPermanentFailure() throws Exception {
        queue.work("mail", job -> {
            throw JobFailureException.permanent("no-address", "there is none");
        });
        JobHandle job = queue.submit("mail", "");

        assertThatThrownBy(() -> job.await(LIMIT))
                .isInstanceOfSatisfying(
                        CallException.class, e -> assertThat(e.code()).isEqualTo("no-address"));
        assertThat(job.info().attempts()).isOne();
        queue.drain();
    }

    @Test
    void waitingJobHoldsItsGroupUntilItsSignalComes() throws Exception {
        record("part");
        queue.work("index", job -> {
            job.join(List.of(job.spawn("part", JobRequest.to("part").text("part of " + job.text()))));
            effects.add(job.text().equals("a") ? job.waitForSignal("go").text() : job.text());
        });
        JobHandle first = queue.submit(INDEX.text("a"));
        queue.submit(INDEX.text("b"));
        assertThatThrownBy(() -> first.await(LIMIT)).hasMessageContaining("still open in the fake queue");
        assertThat(effects).containsExactly("part of a");

        first.signal("go", "gone");
        queue.drain();

        assertThat(effects).containsExactly("part of a", "gone", "part of b", "b");
        assertThat(queue.jobs().get(0).spawned()).containsOnlyKeys("part");
    }

    @Test
    void undosRunAfterACancelAndAfterTheLastAttempt() throws Exception {
        queue.work("order", job -> {
            job.step("charge", StepOption.undo(paid -> effects.add("refund " + paid)), job::text);
            if (job.text().equals("broken")) {
                throw new IOException("no stock");
            }
            job.waitForSignal("approve");
        });
        JobHandle waiting = queue.submit("order", "unwanted");
        queue.submit(JobRequest.to("order").text("broken").attempts(2));
        assertThatThrownBy(queue::drain).hasMessage("no stock");

        assertThat(waiting.cancel()).isTrue();
        queue.drain();

        assertThat(effects).containsExactly("refund broken", "refund unwanted");
        assertThat(waiting.info().error()).contains("cancelled");
    }

    @Test
    void drainRunsWhatHandlersSubmitButNotForEver() {
        queue.work("poll", job -> queue.submit(JobRequest.to("poll").delay(Duration.ofMinutes(1))));
        queue.submit("poll", "");

        assertThatThrownBy(queue::drain).hasMessageContaining("still submit jobs after 1000 rounds");
    }

    @Test
    void refusesWhatAQueueRefusesAndSaysWhatItCannotDo() {
        assertThatThrownBy(() -> queue.submit(JobRequest.to("index").debounce(LIMIT)))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining("group");
        assertThatThrownBy(queue::stats)
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessageContainingAll("does not support stats", "TestBus");
        assertThat(queue.submitted()).isEmpty();
    }
}
