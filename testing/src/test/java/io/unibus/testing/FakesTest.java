package io.unibus.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.call.CallPart;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobContent;
import io.unibus.protocol.frame.MessageType;
import java.io.InputStream;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class FakesTest {
    @Test
    void callKeepsThePartsOfTheReply() throws Exception {
        FakeCall fake = new FakeCall("a", "b").name("bob").header("Lang", "de");

        fake.run(call -> {
            call.forEach(part -> call.send(part.text()));
            call.reply(call.caller().name().orElseThrow() + " " + call.headers());
        });

        assertThat(fake.sent()).extracting(CallPart::text).containsExactly("a", "b", "bob {lang=de}");
    }

    @Test
    void cancelledCallTakesNoReply() {
        FakeCall call = new FakeCall();
        call.cancel();

        assertThatThrownBy(() -> call.reply("late")).hasFieldOrPropertyWithValue("code", "cancelled");
    }

    @Test
    void jobReturnsItsResult() throws Exception {
        FakeJob fake = new FakeJob("a").id("7").attempt(2);

        assertThat(fake.run(job -> job.reply(job.text() + job.id() + job.attempt()))
                        .text())
                .isEqualTo("a72");
    }

    @Test
    void jobKeepsItsStepsThroughASleep() throws Exception {
        FakeJob fake = new FakeJob("").header("Lang", "de").storedStep("a", "4");

        CallPart result = fake.run(job -> {
            job.progress(job.headers().toString());
            String both = job.step("a", () -> "0")
                    + job.step("b", () -> "" + fake.reports().size());
            job.sleep("nap", Duration.ofHours(1));
            job.reply(both);
        });

        assertThat(result.text()).isEqualTo("41");
        assertThat(fake.steps()).containsOnlyKeys("a", "b");
        assertThat(fake.sleeps()).containsEntry("nap", Duration.ofHours(1));
        assertThat(fake.reports()).containsExactly("{lang=de}", "{lang=de}");
    }

    @Test
    void cancelInterruptsOnlyOneRunOfTheHandler() throws Exception {
        FakeJob fake = new FakeJob("");

        assertThatThrownBy(() -> fake.run(job -> {
                    fake.cancel("time-limit");
                    assertThat(Thread.currentThread().isInterrupted()).isTrue();
                }))
                .hasFieldOrPropertyWithValue("code", "time-limit");

        assertThat(Thread.interrupted()).isFalse();
        assertThat(fake.run(job -> job.reply("again")).text()).isEqualTo("again");
    }

    @Test
    void largeJobIsAFileThatOnlyAStreamCanRead() throws Exception {
        FakeJob huge = new FakeJob(JobContent.of(MessageType.BYTES, 2L << 30, InputStream::nullInputStream));
        assertThat(huge.content().fileId()).isPresent();
        assertThatThrownBy(huge::bytes).hasFieldOrPropertyWithValue("code", "too-large");
        assertThat(new FakeJob("small").content().fileId()).isEmpty();
        assertThat(new FakeJob("x".repeat(17 << 20))
                        .run(job -> job.replyWith(job.content()))
                        .bytes()
                        .length)
                .isEqualTo(17 << 20);
    }

    @Test
    void jobFailsWhenGivenUpOrTooLarge() {
        assertThatThrownBy(() -> new FakeJob("").run(IncomingJob::giveUp))
                .hasFieldOrPropertyWithValue("code", "abandoned");
        assertThat(new FakeJob("").storedStep("large", "x".repeat(16 << 20)).findStep("large"))
                .isPresent();
        assertThatThrownBy(() -> new FakeJob("").storedStep("large", "x".repeat((16 << 20) + 1)))
                .hasFieldOrPropertyWithValue("code", "too-large");
    }
}
