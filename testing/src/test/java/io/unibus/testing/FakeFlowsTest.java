package io.unibus.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.Identity;
import io.unibus.client.call.CallPart;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.RoomValues;
import io.unibus.client.job.SharedValue;
import io.unibus.client.job.SignalWait;
import io.unibus.client.job.ValueWatch;
import io.unibus.protocol.Endpoint;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class FakeFlowsTest {
    private static final JobRequest READ = JobRequest.to("read");
    private static final Duration DAY = Duration.ofDays(1);
    private static final Endpoint EDITOR = Identity.generate(new SecureRandom()).endpoint();

    private static void report(IncomingJob job) {
        List<ChildJob> pages = job.spawnAll("page", List.of(READ.text("a"), READ.text("b")));
        job.reply(job.join(pages).stream().map(JobResult::text).collect(Collectors.joining()));
    }

    private static void assertFails(String code, FakeJob fake, JobHandler handler) {
        assertThatThrownBy(() -> fake.run(handler)).hasFieldOrPropertyWithValue("code", code);
    }

    @Test
    void joinReplaysTheHandlerAndSpawnsOnce() throws Exception {
        FakeJob fake = new FakeJob("").childHandler("read", child -> child.reply(child.text() + "!"));

        CallPart result = fake.run(job -> {
            job.emit("run");
            report(job);
        });

        assertThat(result.text()).isEqualTo("a!b!");
        assertThat(fake.spawned().keySet()).containsExactly("page[0]", "page[1]");
        assertThat(fake.emitted()).map(CallPart::text).containsExactly("run", "run");
    }

    @Test
    void successWaitsOnlyForTheChildrenThatWereNeitherDelayedNorJoined() throws Exception {
        JobHandler torn = child -> {
            throw JobFailureException.permanent("torn", "the page is torn");
        };

        assertFails("torn", new FakeJob("").childHandler("read", torn), job -> job.spawn("one", READ));
        new FakeJob("").childHandler("read", torn).run(job -> {
            job.spawn("later", READ.delay(DAY));
            job.spawn("unknown", JobRequest.to("mail"));
            job.joinOutcomes(List.of(job.spawn("seen", READ)), Optional.empty());
        });
    }

    @Test
    void errorOfAChildReachesItsParentAndARetryRepeatsOnlyThatChild() throws Exception {
        List<String> runs = new ArrayList<>();
        FakeJob fake = new FakeJob("").childHandler("read", child -> {
            runs.add(child.text() + child.attempt());
            if (child.text().equals("b")) {
                throw JobFailureException.retryAfter(DAY, "torn", "the page is torn");
            }
            child.reply("old");
        });

        assertFails("torn", fake, FakeFlowsTest::report);
        fake.childHandler("read", child -> child.reply("new"));

        assertThat(runs).containsExactly("a1", "b1", "b2", "b3", "b4", "b5");
        assertThat(fake.run(FakeFlowsTest::report).text()).isEqualTo("oldnew");
    }

    @Test
    void openChildMissesATimeOutAndFailsAnEndlessJoin() {
        assertFails(
                "deadline",
                new FakeJob(""),
                job -> job.joinOutcomes(List.of(job.spawn("one", READ)), Optional.of(DAY))
                        .get(0)
                        .orThrow());
        assertThatThrownBy(() -> new FakeJob("")
                        .childHandler("read", child -> child.waitForSignal("go"))
                        .run(FakeFlowsTest::report))
                .hasMessageContaining("for ever for its child 'page[0]'");
    }

    @Test
    void cancelOfAParentEndsItsChildren() {
        FakeJob fake = new FakeJob("");
        fake.childHandler("read", child -> {
            assertThat(child.text()).isEqualTo("a");
            fake.cancel();
        });

        assertFails("cancelled", fake, FakeFlowsTest::report);
    }

    @Test
    void waitHearsTheFirstSignalOfAnAllowedSender() throws Exception {
        JobHandler handler =
                job -> job.reply(job.waitForSignal(SignalWait.named("ok").allow(List.of(EDITOR)))
                        .orElseThrow()
                        .text());
        FakeJob fake = new FakeJob("").signal("ok", "unheard");

        assertThatThrownBy(() -> fake.run(handler))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("for ever for the signal 'ok'");
        fake.signal("ok", "first", EDITOR).signal("ok", "first", EDITOR);
        assertThatThrownBy(() -> fake.signal("ok", "second", EDITOR)).hasMessageContaining("other content");

        assertThat(fake.run(handler).text()).isEqualTo("first");
    }

    @Test
    void lateSignalDoesNotUndoATimeOut() throws Exception {
        JobHandler handler =
                job -> job.reply(job.waitForSignal(SignalWait.named("ok").timeout(DAY))
                        .map(JobSignal::text)
                        .orElse("none"));
        FakeJob fake = new FakeJob("").signal("ok", "unheard", EDITOR);

        assertThat(fake.run(handler).text()).isEqualTo("none");
        assertThat(fake.signal("ok", "late").run(handler).text()).isEqualTo("none");
    }

    @Test
    void endlessLoopsOfWaitsFail() {
        JobHandler handler = job -> {
            while (!job.isCancelled()) {
                job.waitForSignal(SignalWait.named("ok").timeout(DAY));
            }
        };

        assertFails("too-many-steps", new FakeJob(""), handler);
        assertFails("signal-name-reused", new FakeJob("").signal("ok", ""), handler);
    }

    @Test
    void limitsOfAQueueApply() {
        JobHandler nest = job -> job.join(List.of(job.spawn("next", READ)));

        assertFails("invalid-child", new FakeJob("").childHandler("read", nest), nest);
        assertFails("invalid-child", new FakeJob(""), job -> job.spawn("one", READ.key("k")));
        assertFails(
                "too-many-children", new FakeJob(""), job -> job.spawnAll("all", Collections.nCopies(100_001, READ)));
        assertFails("child-unknown", new FakeJob(""), job -> job.join(List.of(new ChildJob("other", "7"))));
        assertFails("too-large", new FakeJob(""), job -> job.emit("x".repeat(65_537)));
    }

    @Test
    void versionOfAValueIsNeverUsedAgain() {
        RoomValues values = new FakeValues();
        long first = values.put("count", "1", RoomValues.ABSENT);

        assertThat(values.delete("count")).isTrue();
        assertThat(values.put("count", "2")).isGreaterThan(first);
        assertThatThrownBy(() -> values.put("count", "3", first)).hasMessageEndingWith("(value-changed)");
        assertThat(values.get("count").map(SharedValue::text)).contains("2");
    }

    @Test
    void watchReportsTheLatestStateOfEachName() {
        RoomValues values = new FakeValues();
        values.put("a/1", "old");
        ValueWatch watch = values.watch("a/");
        values.put("a/1", "new");
        values.put("b", "other");

        assertThat(watch.next(DAY).orElseThrow().value().map(SharedValue::text)).contains("new");
        assertThatThrownBy(() -> watch.next(Duration.ZERO)).hasFieldOrPropertyWithValue("code", "deadline");
        values.delete("a/1");
        assertThat(watch.next(DAY).orElseThrow().value()).isEmpty();
        watch.close();
        assertThat(watch.next(DAY)).isEmpty();
    }
}
