package io.unibus.client.internal.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ClientClosedException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.OverflowPolicy;
import io.unibus.client.Receipt;
import io.unibus.client.internal.bus.RecordingLink;
import io.unibus.client.internal.codec.FakeCodec;
import io.unibus.client.internal.runtime.ManualRuntime;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.FrameMessage;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a lane without history together with the {@link FrameSender} that confirms its frames. */
final class LiveSenderTest {
    private final ManualRuntime runtime = new ManualRuntime();
    private final FakeCodec codec = new FakeCodec();
    private final FakePermit permit = new FakePermit();
    private final List<Throwable> failures = new ArrayList<>();
    private final FrameSender sender = new FrameSender(runtime, failures::add);
    private final RoomOutbox outbox = new RoomOutbox(new RoomId("build-room"), 1 << 20, OverflowPolicy.FAIL);

    /** The number of frames that were on the link when each new one was passed to the lane's own handlers. */
    private final List<Integer> sentBeforeSealed = new ArrayList<>();

    private final LiveSender lane = newLane(outbox);

    private LiveSender newLane(RoomOutbox messages) {
        FrameMaker maker =
                new FrameMaker("build-room", codec, messages, new SentIds(new SecureRandom()), runtime, () -> {});
        return new LiveSender(
                maker, permit, sender, runtime, frame -> sentBeforeSealed.add(permit.granted.published.size()));
    }

    @AfterEach
    void nothingHasFailed() {
        assertThat(failures).isEmpty();
    }

    private CompletableFuture<Receipt> publish(String text) {
        CompletableFuture<Receipt> receipt =
                outbox.add(FrameMessage.ofText(text)).receipt();
        sender.wake(lane);
        return receipt;
    }

    private CompletableFuture<Receipt> send(String text) {
        CompletableFuture<Receipt> receipt = publish(text);
        runtime.runReady();
        return receipt;
    }

    /** Sends a message whose receipt is ignored, after which confirmations are put off. */
    private void ignoreAReceipt() {
        assertThat(send("ignored")).isCompleted();
    }

    private CompletableFuture<Receipt> sendAndLoseLink(String text) {
        permit.granted.isLostAtFlush.set(true);
        return send(text);
    }

    private void reconnect() {
        permit.granted = RecordingLink.withoutSession();
        sender.wake(lane);
        runtime.pass(FrameSender.CONFIRMATION_DELAY);
    }

    private static void assertUnknown(CompletableFuture<Receipt> receipt) {
        assertThat(receipt)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void aBurstIsOneFrameWhichIsConfirmedAtOnce() {
        List<CompletableFuture<Receipt>> receipts = List.of(publish("a"), publish("b"));
        runtime.runReady();

        assertThat(permit.granted.texts()).containsExactly("1:a,b");
        assertThat(receipts)
                .allMatch(
                        receipt -> receipt.isDone() && receipt.join().position().isEmpty());
        assertThat(sentBeforeSealed).containsExactly(0);
        assertThat(outbox.isEmpty()).isTrue();
    }

    @Test
    void furtherFramesDoNotPutOffADelayedConfirmation() {
        ignoreAReceipt();
        CompletableFuture<Receipt> first = send("a");
        runtime.pass(FrameSender.CONFIRMATION_DELAY.minusNanos(1));
        CompletableFuture<Receipt> second = send("b");
        assertThat(first).isNotDone();

        runtime.pass(Duration.ofNanos(1));

        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
        assertThat(permit.granted.flushes).hasValue(2);
    }

    @Test
    void confirmationsAreNoLongerDelayedOnceAReceiptWasAwaited() {
        ignoreAReceipt();
        var unused = send("a").thenRun(() -> {});
        runtime.pass(FrameSender.CONFIRMATION_DELAY);

        assertThat(send("b")).isCompleted();
    }

    @Test
    void aHalfFullOutboxEndsTheDelay() {
        ignoreAReceipt();
        RoomOutbox small = new RoomOutbox(new RoomId("small-room"), 1_000, OverflowPolicy.FAIL);
        PendingMessage message = small.add(FrameMessage.ofText("a".repeat(500)));
        sender.wake(newLane(small));
        runtime.runReady();

        assertThat(message.receipt()).isCompleted();
    }

    @Test
    void aFullWindowEndsTheDelay() {
        ignoreAReceipt();

        assertThat(send("a".repeat(300_000))).isCompleted();
    }

    @Test
    void lanesTakeTurns() {
        RoomOutbox other = new RoomOutbox(new RoomId("other-room"), 1_000, OverflowPolicy.FAIL);
        var unused = List.of(publish("a".repeat(200_000)), publish("b".repeat(200_000)));
        other.add(FrameMessage.ofText("c"));
        sender.wake(newLane(other));
        runtime.runReady();

        assertThat(permit.granted.texts()).map(text -> text.charAt(2)).containsExactly('a', 'c', 'b');
    }

    @Test
    void aSlowServerIsAskedAgainAndGetsNothingTwice() {
        permit.granted.unansweredFlushes.set(2);

        assertThat(send("a")).isCompleted();
        assertThat(permit.granted.texts()).containsExactly("1:a");
    }

    @Test
    void nothingIsSealedWithoutAPermit() {
        permit.granted.close();
        CompletableFuture<Receipt> receipt = send("a");
        codec.epoch = new Epoch(2);

        reconnect();

        assertThat(permit.granted.texts()).containsExactly("2:a");
        assertThat(receipt).isCompleted();
    }

    @Test
    void unconfirmedFramesAreSentAgainBeforeNewerOnes() {
        ignoreAReceipt();
        List<CompletableFuture<Receipt>> receipts = List.of(send("a"), send("b"));
        permit.granted.close();
        CompletableFuture<Receipt> newer = publish("c");

        reconnect();

        assertThat(permit.granted.texts()).containsExactly("1:a", "1:b", "1:c");
        assertThat(receipts).allSatisfy(receipt -> assertThat(receipt).isCompleted());
        assertThat(newer).isCompleted();
        assertThat(sentBeforeSealed).hasSize(4);
    }

    @Test
    void aLinkThatRefusesAFrameIsGivenUp() {
        RecordingLink first = permit.granted;
        first.isQueueFull.set(true);
        CompletableFuture<Receipt> receipt = send("a");
        assertThat(first.isOpen()).isFalse();

        reconnect();

        assertThat(permit.granted.texts()).containsExactly("1:a");
        assertThat(receipt).isCompleted();
    }

    @Test
    void aPlainFrameIsNotSentAgain() {
        codec.detectsDuplicates = false;

        assertUnknown(sendAndLoseLink("a"));
        assertThat(outbox.isEmpty()).isTrue();
    }

    @Test
    void aFrameIsNotSentAgainAfterARekey() {
        CompletableFuture<Receipt> receipt = sendAndLoseLink("a");
        codec.epoch = new Epoch(2);

        reconnect();

        assertUnknown(receipt);
        assertThat(permit.granted.published).isEmpty();
    }

    @Test
    void anUnconfirmedFrameFailsInTimeAlthoughNoLinkComes() {
        CompletableFuture<Receipt> receipt = sendAndLoseLink("a");
        runtime.pass(FrameMaker.MAX_AGE.minusSeconds(1));
        assertThat(receipt).isNotDone();

        runtime.pass(Duration.ofSeconds(1));
        assertUnknown(receipt);
    }

    @Test
    void closingLeavesSentMessagesWithUnknownOutcome() {
        ignoreAReceipt();
        CompletableFuture<Receipt> receipt = send("a");

        lane.close(new ClientClosedException("closed"));
        sender.close();
        runtime.runReady();

        assertUnknown(receipt);
    }
}
