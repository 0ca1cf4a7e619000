package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.FrameMessage;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

final class StoredSenderTest {
    private static final RoomId ROOM = new RoomId("build-room");

    private final FakeCodec codec = new FakeCodec();
    private final RoomOutbox outbox = new RoomOutbox(ROOM, 1_000, OverflowPolicy.FAIL);
    private final SentIds ids = new SentIds(SeededRandom.fresh());
    private int woken;
    private final StoredSender sender = new StoredSender(
            new FrameMaker("_W.build-room", codec, outbox, ids, InstantSource.system(), () -> {}),
            codec,
            waking -> woken++);

    private CompletableFuture<Receipt> publish(String text) {
        return outbox.add(FrameMessage.ofText(text)).receipt();
    }

    private OutgoingFrame next() {
        return sender.nextFrame().orElseThrow();
    }

    @Test
    void oneFrameIsOnItsWayAtATime() throws Exception {
        CompletableFuture<Receipt> first = publish("a");
        OutgoingFrame frame = next();
        CompletableFuture<Receipt> second = publish("b");
        CompletableFuture<Receipt> third = publish("c");
        assertThat(sender.nextFrame()).isEmpty();

        sender.stored(frame.id(), FakeCodec.frame(Epoch.FIRST, "a"), 7);

        assertThat(first.get().position()).hasValue(7);
        assertThat(second).isNotDone();
        assertThat(woken).isEqualTo(1);
        OutgoingFrame later = next();
        assertThat(later.id()).isNotEqualTo(frame.id());
        sender.stored(later.id(), FakeCodec.frame(Epoch.FIRST, "b,c"), 8);
        assertThat(second.get().position()).hasValue(8);
        assertThat(third.get().position()).hasValue(8);
        assertThat(outbox.isEmpty()).isTrue();
    }

    @Test
    void theSameFrameIsSentAgainWhenItIsNotInTheHistory() {
        CompletableFuture<Receipt> receipt = publish("a");
        OutgoingFrame frame = next();

        sender.historyRead();

        assertThat(next()).isSameAs(frame);
        assertThat(sender.nextFrame()).isEmpty();
        assertThat(receipt).isNotDone();
    }

    @Test
    void underAnotherKeyTheMessagesKeepTheirId() throws Exception {
        CompletableFuture<Receipt> receipt = publish("a");
        OutgoingFrame frame = next();
        codec.epoch = new Epoch(2);
        sender.historyRead();

        OutgoingFrame anew = next();

        assertThat(anew.id()).isEqualTo(frame.id());
        assertThat(anew.hasBytes(FakeCodec.frame(new Epoch(2), "a"))).isTrue();
        sender.stored(frame.id(), FakeCodec.frame(Epoch.FIRST, "a"), 3); // the first frame was stored after all
        assertThat(receipt.get().position()).hasValue(3);
    }

    @Test
    void anIdThatSomebodyHasTakenIsChanged() throws Exception {
        CompletableFuture<Receipt> receipt = publish("a");
        OutgoingFrame frame = next();
        sender.stored(frame.id(), "of a colleague".getBytes(StandardCharsets.UTF_8), 3);
        assertThat(receipt).isNotDone();
        sender.historyRead();

        OutgoingFrame anew = next();

        assertThat(anew.id()).isNotEqualTo(frame.id());
        sender.stored(anew.id(), FakeCodec.frame(Epoch.FIRST, "a"), 4);
        assertThat(receipt.get().position()).hasValue(4);
    }

    @Test
    void framesOfOthersDoNotConfirmOwnOnes() {
        CompletableFuture<Receipt> receipt = publish("a");
        next();

        sender.stored("another", FakeCodec.frame(Epoch.FIRST, "a"), 1);
        sender.stored("", FakeCodec.frame(Epoch.FIRST, "a"), 2);

        assertThat(receipt).isNotDone();
    }

    @Test
    void closingLeavesSentMessagesWithUnknownOutcome() {
        CompletableFuture<Receipt> receipt = publish("a");
        next();

        sender.close(new ClientClosedException("closed"));

        assertThatExceptionOfType(ExecutionException.class)
                .isThrownBy(receipt::get)
                .withCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(sender.nextFrame()).isEmpty();
    }
}
