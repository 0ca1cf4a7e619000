package io.unibus.streams.history;

import io.unibus.store.Store;
import io.unibus.streams.damage.StreamDamage;
import io.unibus.streams.history.shared.SharedBus;
import io.unibus.streams.history.shared.SharedSubjects;
import io.unibus.streams.keeper.KeeperServices;
import io.unibus.streams.keeper.NodeClock;
import io.unibus.testsupport.HangLimit;
import java.time.InstantSource;
import java.util.OptionalLong;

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
                new SharedBus(
                        () -> {
                            throw new UnsupportedOperationException("shared histories are tested with a server");
                        },
                        onLogin -> {},
                        SharedSubjects.ofNode("test")),
                new HistorySettings(
                        new HistoryLimits(1L << 40, Long.MAX_VALUE, 1L << 40),
                        OptionalLong.empty(),
                        () -> 1,
                        () -> true,
                        () -> 1L << 40),
                StreamDamage.NONE,
                HangLimit.DURATION,
                new KeeperServices(KeeperServices.DEFAULT_PERIOD, System::nanoTime),
                System::nanoTime,
                new NodeClock(InstantSource.system(), System::nanoTime, false));
    }
}
