package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.FrameMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class FrameMakerTest {
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private final FakeCodec codec = new FakeCodec();
    private final RoomOutbox outbox = new RoomOutbox(new RoomId("build-room"), 1_000, OverflowPolicy.FAIL);
    private final FrameMaker maker =
            new FrameMaker("build-room", codec, outbox, new SentIds(SeededRandom.fresh()), () -> now);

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
    void aFrameThatCannotBeSealedDoesNotHoldUpTheNext() {
        RoomOutbox large = new RoomOutbox(outbox.room(), 1 << 20, OverflowPolicy.FAIL);
        PendingMessage lost = large.add(FrameMessage.ofText("a".repeat(300 << 10)));
        PendingMessage next = large.add(FrameMessage.ofText("b"));
        codec.failures = 1;

        Optional<OutgoingFrame> frame =
                new FrameMaker("build-room", codec, large, new SentIds(SeededRandom.fresh()), () -> now).next();

        assertThat(lost.receipt()).isCompletedExceptionally();
        assertThat(frame.map(OutgoingFrame::messages)).contains(List.of(next));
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
