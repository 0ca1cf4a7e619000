package io.unibus.client.internal.receive;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.bus.BusMessage;
import io.unibus.client.internal.codec.FakeCodec;
import io.unibus.client.internal.runtime.ManualRuntime;
import io.unibus.client.internal.runtime.RecordingListener;
import io.unibus.client.internal.state.MessagePosition;
import io.unibus.client.internal.state.TransientRoomMemory;
import io.unibus.protocol.RoomId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class LiveInputTest {
    private static final RoomId ROOM = new RoomId("build-room");
    private static final byte[] FRAME = {1};

    private final ManualRuntime runtime = new ManualRuntime();
    private final FakeCodec codec = new FakeCodec();
    private final RecordingListener listener = new RecordingListener();
    private final List<Throwable> failures = new ArrayList<>();
    private final LaneReports reports = new LaneReports(ROOM, listener);
    private final LiveInput input = new LiveInput(
            new FrameInput.Parts(
                    ROOM,
                    codec,
                    new LaneInbox(runtime, () -> false, failures::add),
                    new MessageDispatcher(reports),
                    reports,
                    new TransientRoomMemory(),
                    runtime),
            "own"::equals);

    @AfterEach
    void nothingHasFailed() {
        assertThat(failures).isEmpty();
    }

    private void arrive(String id, byte[] frame) {
        input.arrived(new BusMessage("build-room", id, 0, Optional.empty(), frame));
    }

    @Test
    void ownFramesAreOpenedOnlyForAHandler() {
        input.sealed("", FRAME);
        runtime.runReady();
        assertThat(codec.decoded).isZero();

        ReadStart now = new ReadStart(
                ReadStart.Kind.NOW, MessagePosition.endOf(0), Duration.ZERO, Optional.empty(), Optional.empty());
        input.subscribe(now, message -> {}, Optional.empty());
        input.sealed("", FRAME);
        runtime.runReady();
        assertThat(codec.decoded).isOne();
    }

    @Test
    void aPlainFrameThatTheServerReturnsIsNotHandledAgain() {
        codec.detectsDuplicates = false;

        arrive("own", FRAME);
        runtime.runReady();

        assertThat(codec.decoded).isZero();
    }

    @Test
    void framesOfOthersAreOpenedWithoutAHandler() { // they can show a fork, or that a member knows of a removal
        arrive("of-another", FRAME);
        runtime.runReady();

        assertThat(codec.decoded).isOne();
    }

    @Test
    void framesBeyondTheLimitOfWaitingBytesAreReportedAsLost() {
        byte[] large = new byte[1_000_000];
        IntStream.range(0, 20).forEach(i -> arrive("", large));
        runtime.runReady();
        assertThat(codec.decoded).isEqualTo(16);
        assertThat(listener.events).containsExactly("lost 4 TOO_SLOW");

        arrive("", large);
        runtime.runReady();
        assertThat(codec.decoded).isEqualTo(17);
    }

    @Test
    void aFrameWaitsForANodeThatComesBack() {
        codec.isNodeAway = true;
        arrive("", FRAME);
        runtime.pass(Duration.ofSeconds(10));

        codec.isNodeAway = false;
        runtime.pass(Duration.ofSeconds(2));

        assertThat(codec.decoded).isOne();
        assertThat(listener.events).isEmpty();
    }

    @Test
    void aFrameIsRefusedWhenNoNodeAnswersForFifteenSeconds() {
        codec.isNodeAway = true;
        arrive("", FRAME);

        runtime.pass(Duration.ofSeconds(17));

        assertThat(listener.events).containsExactly("refused HEAD_UNKNOWN");
    }
}
