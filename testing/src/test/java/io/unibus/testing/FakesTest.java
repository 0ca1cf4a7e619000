package io.unibus.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.call.CallPart;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobRequest;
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
    void jobFailsWhenGivenUpOrTooLarge() {
        assertThatThrownBy(() -> new FakeJob("").run(IncomingJob::giveUp))
                .hasFieldOrPropertyWithValue("code", "abandoned");
        assertThatThrownBy(() -> new FakeJob("").reply("x".repeat(JobRequest.MAX_BYTES + 1)))
                .hasFieldOrPropertyWithValue("code", "too-large");
    }
}
