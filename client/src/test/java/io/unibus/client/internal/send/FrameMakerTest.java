package io.unibus.client.internal.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.OverflowPolicy;
import io.unibus.client.internal.codec.FakeCodec;
import io.unibus.client.internal.runtime.ManualRuntime;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.FrameMessage;
import java.security.SecureRandom;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class FrameMakerTest {
    private final ManualRuntime runtime = new ManualRuntime();
    private final FakeCodec codec = new FakeCodec();
    private final RoomOutbox outbox = new RoomOutbox(new RoomId("build-room"), 1_000, OverflowPolicy.FAIL);
    private int woken;
    private final FrameMaker maker =
            new FrameMaker("build-room", codec, outbox, new SentIds(new SecureRandom()), runtime, () -> woken++);

    private OutgoingFrame frame() {
        outbox.add(FrameMessage.ofText("a"));
        return maker.nextLive().orElseThrow();
    }

    @Test
    void aFrameIsRepeatedOnlyWhileReceiversAcceptIt() {
        OutgoingFrame frame = frame();
        runtime.shiftClock(Duration.ofMinutes(3));
        assertThat(frame.isRepeatable()).isTrue();
        runtime.shiftClock(Duration.ofMinutes(2));
        assertThat(frame.isRepeatable()).isFalse();
    }

    @Test
    void aClockThatIsSetBackDoesNotMakeAFrameYounger() {
        OutgoingFrame frame = frame();
        runtime.pass(Duration.ofMinutes(5));
        runtime.shiftClock(Duration.ofMinutes(-5));
        assertThat(frame.isRepeatable()).isFalse();
    }

    @Test
    void aFrameOfAnEarlierEpochIsNotRepeated() {
        OutgoingFrame frame = frame();
        codec.epoch = new Epoch(2);
        assertThat(frame.isRepeatable()).isFalse();
    }

    @Test
    void whereReceiversDoNotDetectDuplicatesNothingIsRepeated() {
        codec.detectsDuplicates = false;
        assertThat(frame().isRepeatable()).isFalse();
    }

    @Test
    void withoutHistoryOnlyPlainFramesHaveAMessageId() {
        assertThat(frame().id()).isEmpty();
        codec.detectsDuplicates = false;
        assertThat(frame().id()).hasSize(32);
    }

    @Test
    void aFrameThatCannotBeSealedFailsAndWakesTheSenderForTheNext() {
        PendingMessage lost = outbox.add(FrameMessage.ofText("a"));
        codec.failures = 1;

        assertThat(maker.next()).isEmpty();

        assertThat(lost.receipt()).isCompletedExceptionally();
        assertThat(outbox.isEmpty()).isTrue();
        assertThat(woken).isOne();
    }

    @Test
    void aFrameIsAwaitedWhenSomethingDependsOnAReceipt() {
        OutgoingFrame frame = frame();
        assertThat(frame.isAwaited()).isFalse();
        var unused = frame.messages().get(0).receipt().thenRun(() -> {});
        assertThat(frame.isAwaited()).isTrue();
    }
}
