package io.unibus.streams.history;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.SealedFrame;
import io.unibus.store.Store;
import io.unibus.streams.history.stream.RecordVisibility;
import io.unibus.streams.jetstream.StreamRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Withholds the frames of epochs for which a member has no sealed key, such as those before it was invited. Data that
 * is not a frame is shown; the reader refuses it.
 *
 * <p>Looks up each epoch once. A page ends early when it would contain more than {@value #MAX_EPOCHS} epochs.
 */
final class EpochVisibility implements RecordVisibility {
    private static final int MAX_EPOCHS = 64;

    private final Store store;
    private final RoomId room;
    private final Endpoint member;
    private final Map<Epoch, Boolean> hasKey = new HashMap<>();

    EpochVisibility(Store store, RoomId room, Endpoint member) {
        this.store = store;
        this.room = room;
        this.member = member;
    }

    @Override
    public Verdict of(StreamRecord record) {
        Optional<Epoch> epoch = epochOf(record.data());
        if (epoch.isEmpty()) {
            return Verdict.SHOWN;
        }
        if (!hasKey.containsKey(epoch.get()) && hasKey.size() >= MAX_EPOCHS) {
            return Verdict.NEXT_PAGE;
        }
        boolean shown = hasKey.computeIfAbsent(
                epoch.get(), key -> store.findKey(room, key, member).isPresent());
        return shown ? Verdict.SHOWN : Verdict.WITHHELD;
    }

    private static Optional<Epoch> epochOf(byte[] data) {
        try {
            return Optional.of(SealedFrame.parse(data).header().epoch());
        } catch (FrameRefusedException e) {
            return Optional.empty();
        }
    }
}
