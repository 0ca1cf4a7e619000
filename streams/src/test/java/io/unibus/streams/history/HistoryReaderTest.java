package io.unibus.streams.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import io.unibus.streams.history.stream.HistoryRange;
import io.unibus.streams.history.stream.HistoryReader;
import io.unibus.streams.history.stream.RecordPage;
import io.unibus.streams.history.stream.RecordVisibility.Verdict;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class HistoryReaderTest {
    private static final RoomId ROOM = new RoomId("r");

    private final FakeHistoryStreams streams = new FakeHistoryStreams();
    private final AtomicLong nanos = new AtomicLong();
    private final HistoryReader reader = new HistoryReader(streams, nanos::get, Duration.ofSeconds(1));

    private RecordPage read(long after, int count) {
        return reader.read(ROOM, after, count, record -> Verdict.SHOWN);
    }

    private static String texts(RecordPage page) {
        return page.records().stream()
                .map(record -> new String(record.data(), StandardCharsets.UTF_8))
                .reduce("", String::concat);
    }

    @Test
    void pagesFollowEachOther() {
        streams.store("a", "b", "c", "d", "e");
        RecordPage page = read(0, 2);
        assertThat(texts(page)).isEqualTo("ab");
        assertThat(page.range()).isEqualTo(new HistoryRange(1, 5));
        assertThat(page.through()).isEqualTo(2);
        assertThat(texts(read(2, 1000))).isEqualTo("cde");
        assertThat(read(5, 10).records()).isEmpty();
        assertThat(read(7, 10).through()).isEqualTo(7);
    }

    @Test
    void laggingReplicaCausesNoSkippedMessage() {
        streams.store("a", "b", "c", "d");
        streams.behind = 3;
        assertThat(texts(read(0, 10))).isEqualTo("abcd");
        streams.behind = 4;
        assertThat(texts(read(0, 10))).isEqualTo("abcd");
    }

    @Test
    void laggingReplicasCauseNoEmptyPage() {
        streams.store("a", "b");
        streams.beforeBatch = () -> {
            streams.behind = 1;
            nanos.addAndGet(Duration.ofMillis(100).toNanos());
        };
        assertThat(texts(read(0, 10))).as("what is there").isEqualTo("a");
        assertThat(read(0, 10).through()).isEqualTo(1);
        assertThatThrownBy(() -> read(1, 10)).isInstanceOf(StreamUnavailableException.class);
    }

    @Test
    void expiredMessagesAreSkipped() {
        streams.store("a", "b", "c", "d");
        streams.first = 3;
        assertThat(texts(read(0, 10))).isEqualTo("cd");
        streams.first = 1;
        streams.beforeBatch = () -> streams.first = 4;
        RecordPage page = read(0, 10);
        assertThat(texts(page)).isEqualTo("d");
        assertThat(page.range()).isEqualTo(new HistoryRange(4, 4));
    }

    /** A damaged disk can lose single messages. */
    @Test
    void lostMessagesDoNotEndAHistory() {
        streams.store("a", "b", "c", "d", "e");
        streams.lost = Set.of(2L, 3L, 5L);
        RecordPage page = read(0, 10);
        assertThat(texts(page)).isEqualTo("ad");
        assertThat(page.through()).isEqualTo(5);
        assertThat(page.lost()).containsExactly(new HistoryRange(2, 3), new HistoryRange(5, 5));
        assertThat(streams.damage.suspected).containsExactly(BusSubjects.historyStream(ROOM));
        assertThat(texts(read(1, 10))).isEqualTo("d");
    }

    @Test
    void messageThatOnlyARarelyAskedReplicaHasIsNotSkipped() {
        streams.store("a", "b", "c", "d");
        streams.lostByLeader = Set.of(2L, 3L);
        AtomicLong asks = new AtomicLong();
        streams.beforeBatch = () -> streams.lost = asks.incrementAndGet() % 40 == 0 ? Set.of(2L) : Set.of(2L, 3L);
        RecordPage page = read(0, 10);
        assertThat(texts(page)).isEqualTo("acd");
        assertThat(page.lost()).containsExactly(new HistoryRange(2, 2));
    }

    @Test
    void nothingIsSkippedWhileARepairIsPossible() {
        streams.store("a", "b", "c");
        streams.lost = Set.of(2L);
        streams.damage.nodes.add("n1");
        streams.beforeBatch = () -> nanos.addAndGet(Duration.ofMillis(10).toNanos());
        assertThatThrownBy(() -> read(1, 10)).isInstanceOf(StreamUnavailableException.class);
        streams.damage.lose(BusSubjects.historyStream(ROOM), 2, 2);
        assertThat(texts(read(1, 10))).isEqualTo("c");
    }

    @Test
    void lostBeginningIsNoExpiry() {
        streams.store("a", "b", "c", "d");
        streams.first = 4;
        streams.damage.lose(BusSubjects.historyStream(ROOM), 2, 3);
        assertThat(read(0, 10).lost()).containsExactly(new HistoryRange(2, 3));
        streams.first = 5;
        assertThat(read(0, 10).lost()).as("once a later message has expired").isEmpty();
    }

    @Test
    void withheldRecordsDoNotEndAPage() {
        streams.store("a", "b", "c");
        RecordPage page = reader.read(ROOM, 0, 1, record -> record.sequence() < 3 ? Verdict.WITHHELD : Verdict.SHOWN);
        assertThat(texts(page)).isEqualTo("c");
        page = reader.read(ROOM, 0, 10, record -> Verdict.WITHHELD);
        assertThat(page.records()).isEmpty();
        assertThat(page.through()).isEqualTo(3);
        page = reader.read(ROOM, 0, 10, record -> record.sequence() == 2 ? Verdict.NEXT_PAGE : Verdict.SHOWN);
        assertThat(texts(page)).isEqualTo("a");
        assertThat(page.through()).isEqualTo(1);
    }

    @Test
    void pageHasAtMostFourMebibytesAndAtLeastOneRecord() {
        byte[] third = new byte[(4 << 20) / 3];
        for (int i = 0; i < 4; i++) {
            streams.store(third);
        }
        assertThat(read(0, 1000).records()).hasSize(3);
        streams.store(new byte[5 << 20]);
        assertThat(read(4, 1000).records()).hasSize(1);
    }

    @Test
    void silentLeaderIsNoEmptyHistory() {
        streams.silent = true;
        assertThatThrownBy(() -> read(0, 10)).isInstanceOf(StreamUnavailableException.class);
    }
}
