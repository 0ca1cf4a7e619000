package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.FrameMessage;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

final class LiveRoomFlowTest {
    private static final RoomId ROOM = new RoomId("build-room");
    private static final byte[] FRAME = FakeCodec.frame(Epoch.FIRST, "a");

    private final FakeCodec codec = new FakeCodec();
    private final RoomOutbox outbox = new RoomOutbox(ROOM, 1_000, OverflowPolicy.FAIL);
    private final LiveRoomFlow flow = new LiveRoomFlow(
            ROOM,
            codec,
            new RoomDispatcher(ROOM, codec, new ClientListener() {}, () -> false),
            new FrameMaker(
                    "build-room", codec, outbox, new SentIds(SeededRandom.fresh()), InstantSource.system(), () -> {}),
            (length, handling) -> handling.run(),
            InstantSource.system());

    @Test
    void ownFramesAreOpenedOnlyForAHandlerAndBeforeTheyAreSent() {
        outbox.add(FrameMessage.ofText("a"));
        assertThat(flow.nextFrame()).isPresent();
        assertThat(codec.decoded).isZero();

        flow.subscribe(From.now(), message -> {});
        outbox.add(FrameMessage.ofText("b"));
        assertThat(flow.nextFrame()).isPresent();
        assertThat(codec.decoded).isEqualTo(1);
    }

    @Test
    void onlyPlainFramesHaveAMessageId() {
        outbox.add(FrameMessage.ofText("a"));
        assertThat(flow.nextFrame().orElseThrow().id()).isEmpty();

        codec.detectsDuplicates = false;
        outbox.add(FrameMessage.ofText("b"));
        assertThat(flow.nextFrame().orElseThrow().id()).hasSize(32);
    }

    @Test
    void aPlainFrameThatTheServerReturnsIsNotHandledAgain() {
        codec.detectsDuplicates = false;
        outbox.add(FrameMessage.ofText("a"));
        String own = flow.nextFrame().orElseThrow().id();

        flow.received(FRAME, own, 0, 0);

        assertThat(codec.decoded).isZero();
    }

    @Test
    void framesOfOthersAreOpenedWithoutAHandler() { // they can show a fork, or that a member knows of a removal
        flow.received(FRAME, "of-another", 0, 0);

        assertThat(codec.decoded).isEqualTo(1);
    }
}
