package io.unibus.streams.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.api.StreamConfiguration;
import io.unibus.node.snapshot.HistoryAccount;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.streams.history.stream.HistoryStreams;
import io.unibus.streams.history.stream.JetStreamHistory;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the subjects of new streams, and the conversion of those that an earlier release has stored. */
final class NewSubjectsIT {
    private static final HistoryPolicy KEPT = new HistoryPolicy(Duration.ofHours(1), HistoryPolicy.LEAST_BYTES);

    @Test
    void newStreamsAreOneWayAndDirectOnesAreConverted(@TempDir Path directory) throws Exception {
        RoomId old = new RoomId("old");
        try (HistoryAccount account = HistoryAccount.in(directory)) {
            HistoryStreams streams = new JetStreamHistory(account, System::nanoTime);
            streams.create(new RoomId("new"), KEPT, 1, 1, HangLimit.DURATION);
            account.connection()
                    .jetStreamManagement()
                    .addStream(StreamConfiguration.builder(JetStreamHistory.configuration(old, KEPT, 1, 1))
                            .subjects(BusSubjects.written(old))
                            .subjectTransform(null)
                            .build());
            assertThat(streams.directNames(HangLimit.DURATION)).containsExactly("ROOM_old");

            streams.makeOneWay(old, HangLimit.DURATION);

            assertThat(streams.names(HangLimit.DURATION)).hasSize(2);
            assertThat(streams.directNames(HangLimit.DURATION)).isEmpty();
        }
    }
}
