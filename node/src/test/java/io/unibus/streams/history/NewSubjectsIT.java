package io.unibus.streams.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.node.snapshot.HistoryAccount;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.streams.history.stream.HistoryStreams;
import io.unibus.streams.history.stream.HistorySubjects;
import io.unibus.streams.history.stream.JetStreamHistory;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which subjects a new stream gets from a node that does not know the releases of all others. */
final class NewSubjectsIT {
    private static final HistoryPolicy KEPT = new HistoryPolicy(Duration.ofHours(1), HistoryPolicy.LEAST_BYTES);

    @Test
    void newStreamsAreOneWayOnceAnyStreamIs(@TempDir Path directory) {
        try (HistoryAccount account = HistoryAccount.in(directory)) {
            HistoryStreams streams = new JetStreamHistory(account, () -> HistorySubjects.DIRECT, System::nanoTime);
            streams.create(new RoomId("a"), KEPT, 1, 1, HangLimit.DURATION);
            streams.create(new RoomId("b"), KEPT, 1, 1, HangLimit.DURATION);
            assertThat(streams.hasOneWay(HangLimit.DURATION)).isFalse();
            streams.makeOneWay(new RoomId("a"), HangLimit.DURATION);

            streams.create(new RoomId("c"), KEPT, 1, 1, HangLimit.DURATION);

            assertThat(streams.names(HangLimit.DURATION)).hasSize(3);
            assertThat(streams.directNames(HangLimit.DURATION)).containsExactly("ROOM_b");
        }
    }
}
