package io.unibus.client.internal.send;

import io.unibus.client.ClientException;
import io.unibus.client.internal.codec.FramePlace;
import io.unibus.client.internal.codec.HistoryDecoder;
import io.unibus.client.internal.codec.RoomCodec;
import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.HistoryPages;
import io.unibus.client.internal.http.HistoryStorage;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.FrameRefusedException;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Finds out in the history what has become of a frame that was sent: whether it is stored, and whether readers accept it
 * there. Use it once, in one thread.
 */
final class FrameLookup {
    /** The outcome of a lookup. */
    sealed interface Finding {
        record Accepted(long position) implements Finding {}

        /** The history has nothing under the frame's id. */
        record Absent(HistoryStorage storage) implements Finding {}

        /** The id is spent: other bytes have it, or the frame is stored behind the end of its epoch, where nobody reads it. */
        record IdSpent() implements Finding {}

        /** The part of the history in which it would be has expired. */
        record Expired() implements Finding {}

        /** The history ends before the place at which the frame was sent. */
        record HistoryShorter() implements Finding {}
    }

    private final HistoryPages pages;
    private final RoomCodec codec;
    private final List<OutgoingFrame> copies;
    private final LongSupplier nanoTime;

    /** @param copies all frames that were sent with one id, the oldest first */
    FrameLookup(HistoryPages pages, RoomCodec codec, List<OutgoingFrame> copies, LongSupplier nanoTime) {
        this.pages = pages;
        this.codec = codec;
        this.copies = copies;
        this.nanoTime = nanoTime;
    }

    /**
     * Reads the history to its end, or to the frame.
     *
     * @param after a position before the frame, up to which no frame is of a later epoch
     * @throws ClientException when no node answers
     */
    Finding find(long after) {
        OutgoingFrame first = copies.get(0);
        boolean isWhole = true;
        boolean isIdTaken = false;
        boolean hasLaterEpoch = false;
        try (HistoryDecoder decoder = codec.checking()) {
            for (long position = after; ; ) {
                HistoryPage page = pages.after(position);
                isWhole &= page.first() <= position + 1;
                for (StoredFrame frame : page.frames()) {
                    boolean hasId = frame.messageId().equals(first.id());
                    if (hasId && copies.stream().anyMatch(copy -> copy.hasBytes(frame.bytes()))) {
                        return hasLaterEpoch && isEpochOver(decoder, frame)
                                ? new Finding.IdSpent()
                                : new Finding.Accepted(frame.position());
                    }
                    isIdTaken |= hasId;
                    if (codec.claimedEpoch(frame.bytes()).compareTo(first.epoch()) > 0) {
                        hasLaterEpoch = true;
                        isEpochOver(decoder, frame); // only such frames can end the epoch
                    }
                }
                if (!page.hasMore()) {
                    return absence(isWhole, isIdTaken, page.last() < after, page.storage());
                }
                position = page.through();
            }
        }
    }

    private static Finding absence(boolean isWhole, boolean isIdTaken, boolean isShorter, HistoryStorage storage) {
        if (!isWhole) {
            return new Finding.Expired();
        }
        if (isShorter) {
            return new Finding.HistoryShorter();
        }
        return isIdTaken ? new Finding.IdSpent() : new Finding.Absent(storage);
    }

    private boolean isEpochOver(HistoryDecoder decoder, StoredFrame frame) {
        try {
            decoder.decode(frame, FramePlace.of(frame, true, nanoTime.getAsLong()));
            return false;
        } catch (FrameRefusedException e) {
            return e.reason() == FrameRefusal.EPOCH_OVER;
        }
    }
}
