package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.FrameMessage;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class FrameMakerTest {
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private int woken;
    private final FakeCodec codec = new FakeCodec();
    private final RoomOutbox outbox = new RoomOutbox(new RoomId("build-room"), 1_000, OverflowPolicy.FAIL);
    private final FrameMaker maker =
            new FrameMaker("build-room", codec, outbox, new SentIds(SeededRandom.fresh()), () -> now, () -> woken++);

    private OutgoingFrame frame() {
        outbox.add(FrameMessage.ofText("a"));
        return maker.next().orElseThrow();
    }

    @Test
    void aFrameIsRepeatedOnlyWhileReceiversAcceptIt() {
        OutgoingFrame frame = frame();
        now = now.plus(Duration.ofMinutes(3));
        assertThat(frame.isRepeatable()).isTrue();
        now = now.plus(Duration.ofMinutes(2));
        assertThat(frame.isRepeatable()).isFalse();
    }

    @Test
    void aFrameOfAnEarlierEpochIsRepeatedForLessThanAMinute() {
        OutgoingFrame frame = frame();
        codec.epoch = new Epoch(2);
        now = now.plusSeconds(30);
        assertThat(frame.isRepeatable()).isTrue();
        now = now.plusSeconds(30);
        assertThat(frame.isRepeatable()).isFalse();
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

    @Test
    void whereReceiversDoNotDetectDuplicatesNothingIsRepeated() {
        codec.detectsDuplicates = false;
        assertThat(frame().isRepeatable()).isFalse();
    }
}
