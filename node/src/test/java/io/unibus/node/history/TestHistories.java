package io.unibus.node.history;

import io.unibus.node.history.stream.HistorySubjects;
import io.unibus.store.Store;
import java.time.Duration;
import java.time.InstantSource;

/** Creates histories in memory, for tests of classes that use them. */
public final class TestHistories {
    private TestHistories() {}

    public static RoomHistories of(Store store) {
        return of(store, new FakeHistoryStreams());
    }

    static RoomHistories of(Store store, FakeHistoryStreams streams) {
        return new RoomHistories(
                store,
                streams,
                () -> HistorySubjects.ONE_WAY,
                () -> 1,
                () -> true,
                () -> 1L << 40,
                Duration.ofSeconds(2),
                System::nanoTime,
                InstantSource.system());
    }
}
