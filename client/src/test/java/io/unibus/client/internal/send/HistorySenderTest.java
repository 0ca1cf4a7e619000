package io.unibus.client.internal.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ClientClosedException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.OverflowPolicy;
import io.unibus.client.Receipt;
import io.unibus.client.internal.bus.BusMessage;
import io.unibus.client.internal.codec.FakeCodec;
import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.HistoryPages;
import io.unibus.client.internal.http.HistoryStorage;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.runtime.ManualRuntime;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.FrameMessage;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class HistorySenderTest {
    private static final RoomId ROOM = new RoomId("build-room");

    private final ManualRuntime runtime = new ManualRuntime();
    private final FakeCodec codec = new FakeCodec();
    private final FakePermit permit = new FakePermit();
    private final List<Throwable> failures = new ArrayList<>();
    private final List<StoredFrame> history = new ArrayList<>();
    private long oldest = 1;
    private HistoryStorage storage = HistoryStorage.OWN_STREAM;
    private final FrameSender sender = new FrameSender(runtime, failures::add);
    private final RoomOutbox outbox = new RoomOutbox(ROOM, 1_000, OverflowPolicy.FAIL);
    private final HistorySender lane = new HistorySender(
            new FrameMaker("_W.build-room", codec, outbox, new SentIds(new SecureRandom()), runtime, () -> {}),
            codec,
            new HistoryPages((room, after, count) -> page(after), ROOM),
            permit,
            sender,
            runtime,
            failures::add);

    private HistoryPage page(long after) {
        List<StoredFrame> frames = history.stream()
                .filter(frame -> frame.position() > after && frame.position() >= oldest)
                .toList();
        return new HistoryPage(frames, history.size(), oldest, history.size()).with(storage);
    }

    @AfterEach
    void nothingHasFailed() {
        assertThat(failures).isEmpty();
    }

    private CompletableFuture<Receipt> publish(String text) {
        CompletableFuture<Receipt> receipt =
                outbox.add(FrameMessage.ofText(text)).receipt();
        sender.wake(lane);
        runtime.runReady();
        return receipt;
    }

    private String idOf(int sent) {
        return permit.granted.published.get(sent).id();
    }

    private StoredFrame store(String id, String text) {
        StoredFrame frame =
                new StoredFrame(history.size() + 1, runtime.instant(), id, text.getBytes(StandardCharsets.UTF_8));
        history.add(frame);
        return frame;
    }

    private void storeAndDeliver(String id, String text) {
        StoredFrame frame = store(id, text);
        lane.arrived(new BusMessage("_L.build-room", id, frame.position(), Optional.empty(), frame.bytes()));
        runtime.runReady();
    }

    private static Receipt storedAt(long position) {
        return new Receipt(OptionalLong.of(position));
    }

    private static void assertUnknown(CompletableFuture<Receipt> receipt) {
        assertThat(receipt)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void oneFrameIsOnItsWayAtATime() {
        CompletableFuture<Receipt> first = publish("a");
        CompletableFuture<Receipt> second = publish("b");
        CompletableFuture<Receipt> third = publish("c");
        assertThat(permit.granted.texts()).containsExactly("1:a");

        storeAndDeliver(idOf(0), "1:a");

        assertThat(first).isCompletedWithValue(storedAt(1));
        assertThat(second).isNotDone();
        assertThat(permit.granted.texts()).containsExactly("1:a", "1:b,c");
        assertThat(idOf(1)).isNotEqualTo(idOf(0));
        storeAndDeliver(idOf(1), "1:b,c");
        assertThat(second).isCompletedWithValue(storedAt(2));
        assertThat(third).isCompletedWithValue(storedAt(2));
        assertThat(outbox.isEmpty()).isTrue();
    }

    @Test
    void theSameFrameIsSentAgainWhenItIsNotInTheHistory() {
        CompletableFuture<Receipt> receipt = publish("a");

        runtime.pass(HistorySender.RECEIPT_LIMIT);

        assertThat(permit.granted.texts()).containsExactly("1:a", "1:a");
        assertThat(idOf(1)).isEqualTo(idOf(0));
        assertThat(receipt).isNotDone();
    }

    @Test
    void onlyANodeThatDoesNotStoreASharedHistoryIsLeft() {
        CompletableFuture<Receipt> receipt = publish("a");
        for (HistoryStorage kind : List.of(HistoryStorage.OWN_STREAM, HistoryStorage.SHARED)) {
            storage = kind;
            for (int i = 0; i < HistorySender.MAX_ABSENCES; i++) {
                assertThat(permit.granted.isOpen()).isTrue();
                runtime.pass(HistorySender.RECEIPT_LIMIT);
            }
        }
        assertThat(permit.granted.isOpen()).isFalse();
        assertThat(receipt).isNotDone();
    }

    @Test
    void aFrameThatTheBusDoesNotReturnIsFoundInTheHistory() {
        CompletableFuture<Receipt> receipt = publish("a");
        store(idOf(0), "1:a");

        runtime.pass(HistorySender.RECEIPT_LIMIT);

        assertThat(receipt).isCompletedWithValue(storedAt(1));
        assertThat(permit.granted.published).hasSize(1);
    }

    @Test
    void underAnotherKeyTheMessagesKeepTheirId() {
        CompletableFuture<Receipt> receipt = publish("a");
        codec.epoch = new Epoch(2);

        runtime.pass(HistorySender.RECEIPT_LIMIT);

        assertThat(permit.granted.texts()).containsExactly("1:a", "2:a");
        assertThat(idOf(1)).isEqualTo(idOf(0));
        storeAndDeliver(idOf(0), "1:a"); // the first frame was stored after all
        assertThat(receipt).isCompletedWithValue(storedAt(1));
    }

    @Test
    void anIdThatSomebodyHasTakenIsChanged() {
        CompletableFuture<Receipt> receipt = publish("a");
        storeAndDeliver(idOf(0), "1:of a colleague");
        assertThat(receipt).isNotDone();

        runtime.pass(HistorySender.RECEIPT_LIMIT);

        assertThat(idOf(1)).isNotEqualTo(idOf(0));
        storeAndDeliver(idOf(1), "1:a");
        assertThat(receipt).isCompletedWithValue(storedAt(2));
    }

    @Test
    void framesOfOthersDoNotConfirmOwnOnes() {
        CompletableFuture<Receipt> receipt = publish("a");

        storeAndDeliver("another", "1:a");
        storeAndDeliver("", "1:a");

        assertThat(receipt).isNotDone();
    }

    @Test
    void aFrameThatMayHaveExpiredIsNotSentAgain() {
        CompletableFuture<Receipt> receipt = publish("a");
        store(idOf(0), "1:a");
        oldest = 2;

        runtime.pass(HistorySender.RECEIPT_LIMIT);

        assertUnknown(receipt);
        assertThat(permit.granted.published).hasSize(1);
    }

    @Test
    void closingLeavesSentMessagesWithUnknownOutcome() {
        CompletableFuture<Receipt> receipt = publish("a");

        lane.close(new ClientClosedException("closed"));
        runtime.pass(Duration.ofMinutes(1));

        assertUnknown(receipt);
        assertThat(permit.granted.published).hasSize(1);
    }
}
