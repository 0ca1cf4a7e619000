package io.unibus.streams.history.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.impl.Headers;
import io.unibus.protocol.RoomId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class HistorySequencerTest {
    private static final SharedRoom ROOM = new SharedRoom(new RoomId("task"), 0);
    private static final SharedRoom OTHER = new SharedRoom(new RoomId("other"), 0);

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Sent(String subject, Optional<String> replyTo, Headers headers, byte[] body) {
        ShardRecord record() {
            return ShardRecord.parse(0, body);
        }
    }

    private final AtomicLong nanos = new AtomicLong();
    private final SharedIndex index = new SharedIndex();
    private final List<Sent> sent = new ArrayList<>();
    private final List<RoomId> loaded = new ArrayList<>();
    private final List<Consumer<HistorySequencer.Loading>> outcomes = new ArrayList<>();
    private final RecordMark start = RecordMark.before(1).at(1);
    private long sequence = 10;
    private final HistorySequencer sequencer = new HistorySequencer(
            index,
            room -> false,
            (room, outcome) -> {
                loaded.add(room);
                outcomes.add(outcome);
            },
            (subject, replyTo, headers, body) ->
                    sent.add(new Sent(subject, Optional.ofNullable(replyTo), headers, body)),
            "inbox.",
            nanos::get,
            shard -> OptionalLong.of(1_000));

    @BeforeEach
    void begin() {
        index.stored(ROOM, start);
        index.stored(OTHER, RecordMark.before(1).at(2));
        sequencer.start();
    }

    private void offer(SharedRoom room, int bytes) {
        sequencer.offer(
                room.id(),
                new RoomBacklog.Waiting(
                        PeerMessage.of(new Headers(), new byte[bytes]),
                        UUID.randomUUID(),
                        Optional.empty(),
                        nanos.get()));
    }

    private Sent last() {
        return sent.get(sent.size() - 1);
    }

    private void answer(ShardWrite.Verdict verdict) {
        sequencer.answered(last().replyTo().orElseThrow(), new ShardWrite.Answer(verdict, ++sequence, ""));
    }

    private void pass(int seconds) {
        nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
        sequencer.tick();
    }

    @Test
    void aWriteWithoutAnAnswerIsRepeatedWithItsKeyAndThenGivenUp() {
        offer(ROOM, 1);
        for (int i = 0; i < 30; i++) {
            pass(3);
        }
        assertThat(sent)
                .hasSize(11)
                .extracting(Sent::headers)
                .containsOnly(sent.get(0).headers());
    }

    @Test
    void theLoserOfARaceTakesTheNextPositionAndNoEarlierTime() {
        offer(ROOM, 1);
        answer(ShardWrite.Verdict.OUTDATED);
        index.stored(ROOM, start.next(1, 5_000, 50).at(3));
        sequencer.stored(ROOM.id());

        assertThat(last().record().mark())
                .extracting(RecordMark::position, RecordMark::time, RecordMark::totalBefore)
                .containsExactly(2L, 5_000L, 50L);
        assertThat(last().headers().getFirst("Nats-Expected-Last-Subject-Sequence"))
                .isEqualTo("3");
        assertThat(loaded).isEmpty();
    }

    @Test
    void theLeaderIsAskedWhenTheWinningRecordDoesNotArrive() {
        offer(ROOM, 1);
        answer(ShardWrite.Verdict.OUTDATED);
        pass(1);
        assertThat(loaded).containsExactly(ROOM.id());
        assertThat(sent).hasSize(1);
    }

    @Test
    void theLeaderIsAskedBeforeAMessageIsDroppedForItsCondition() {
        for (String expected : List.of("7", "1")) {
            sequencer.offer(
                    ROOM.id(),
                    new RoomBacklog.Waiting(PeerMessage.NONE, UUID.randomUUID(), Optional.of(expected), nanos.get()));
        }
        index.stored(ROOM, start.next(1, 1, 50).at(3));
        outcomes.get(0).accept(HistorySequencer.Loading.LOADED);

        assertThat(loaded).hasSize(1);
        assertThat(sent).extracting(one -> one.record().mark().position()).containsExactly(2L);
    }

    @Test
    void aFloodIsBoundedAndTakesTurnsWithOtherRooms() {
        for (int i = 0; i < 100; i++) {
            offer(ROOM, 1 << 20);
        }
        offer(OTHER, 1 << 20);
        for (int answered = 0; answered < sent.size(); answered++) {
            answer(ShardWrite.Verdict.STORED);
        }
        assertThat(sent).hasSize(17);
        assertThat(sent.get(1).subject()).isEqualTo(OTHER.subject());
    }

    @Test
    void messagesThatWaitedDuringALongPauseAreDropped() {
        nanos.addAndGet(Duration.ofMinutes(3).toNanos());
        offer(ROOM, 1);
        pass(0);
        offer(ROOM, 1);
        assertThat(sent).isEmpty();

        pass(3);
        offer(ROOM, 1);
        assertThat(sent).hasSize(1);
    }

    @Test
    void aNodeThatKeepsLosingAsksForItsTurnAndEndsIt() {
        offer(ROOM, 1);
        for (int i = 0; i < 3; i++) {
            answer(ShardWrite.Verdict.BUSY);
            pass(0);
        }
        answer(ShardWrite.Verdict.STORED);
        assertThat(sent)
                .filteredOn(one -> one.subject().equals("_TURN.task"))
                .extracting(one -> one.body().length)
                .containsExactly(1, 0);
    }

    @Test
    void aNodeWaitsForAnothersTurnButNotForLong() {
        sequencer.turnChanged(ROOM.id(), true);
        sequencer.turnChanged(OTHER.id(), true);
        offer(ROOM, 1);
        offer(OTHER, 1);
        assertThat(sent).isEmpty();
        sequencer.turnChanged(ROOM.id(), false);
        assertThat(sent).hasSize(1);
        pass(1);
        assertThat(sent).hasSize(2);
    }

    @Test
    void nothingIsAppendedToHalfAnImport() {
        RecordMark half = start.next(1, 1, 50).unfinished().at(3);
        index.stored(ROOM, half);
        offer(ROOM, 1);
        pass(1);
        assertThat(sent).isEmpty();
        index.stored(ROOM, half.next(2, 1, 50).at(4));
        pass(1);
        assertThat(last().record().mark().position()).isEqualTo(3);
    }
}
