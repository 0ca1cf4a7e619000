package io.unibus.client.internal.codec;

import io.unibus.client.internal.http.StoredFrame;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.frame.EpochProgress;
import io.unibus.protocol.frame.FrameHeader;
import io.unibus.protocol.frame.FrameReceiver;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.FrameRules;
import io.unibus.protocol.frame.ReplayGuard;
import io.unibus.protocol.frame.SealedFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decodes the history of an encrypted room. Two rules look back: a frame must not repeat an earlier one, and its epoch must
 * not be over by the earlier frames. A decoder that begins in the middle says when it cannot be sure of them.
 */
final class EncryptedHistoryDecoder implements HistoryDecoder {
    private final FrameJudge judge;
    private final ReplayGuard replays;
    private final FrameReceiver receiver;
    private final SessionGaps gaps;
    private EpochProgress progress;

    /** The latest epoch that may have begun before the first frame; empty while there is no hint of one. */
    private Optional<Epoch> begunBefore;

    private boolean hasAccepted;

    /** @param mayHaveBegun an epoch of which there may be frames before the first one, besides those in the guard */
    EncryptedHistoryDecoder(FrameJudge judge, ReplayGuard replays, SessionGaps gaps, Optional<Epoch> mayHaveBegun) {
        Optional<Epoch> marked = replays.marks().latestEpoch();
        this.judge = judge;
        this.replays = replays;
        this.receiver = judge.receiver(replays);
        this.gaps = gaps;
        this.progress = new EpochProgress(marked);
        this.begunBefore = mayHaveBegun.or(() -> marked);
    }

    @Override
    public List<DecodedMessage> decode(StoredFrame stored, FramePlace place) throws FrameRefusedException {
        SealedFrame frame = SealedFrame.parse(stored.bytes());
        List<DecodedMessage> messages = judge.accept(
                frame.header(),
                place,
                () -> place.replay() ? receiver.receivePast(frame, progress) : receiver.receiveStored(frame, progress));
        noteBegun(frame.header().epoch());
        hasAccepted = true;
        gaps.note(frame.header());
        return messages;
    }

    @Override
    public void beginsAfter(StoredFrame stored) {
        try {
            noteBegun(SealedFrame.parse(stored.bytes()).header().epoch());
        } catch (FrameRefusedException e) {
            // It has no epoch.
        }
    }

    @Override
    public void followsLoss() {
        gaps.forget();
    }

    private void noteBegun(Epoch epoch) {
        if (!hasAccepted
                && begunBefore.filter(known -> known.compareTo(epoch) >= 0).isEmpty()) {
            begunBefore = Optional.of(epoch);
        }
    }

    @Override
    public void prepare(List<StoredFrame> next) {
        List<SealedFrame> frames = new ArrayList<>();
        for (StoredFrame stored : next) {
            try {
                frames.add(SealedFrame.parse(stored.bytes()));
            } catch (FrameRefusedException e) {
                // It is refused and reported in its turn.
            }
        }
        receiver.openAhead(frames);
    }

    /**
     * {@inheritDoc} That is so for a frame that was sealed long before it was stored, which may be a replay, and for one that
     * is older than an epoch whose beginning this decoder has not seen.
     */
    @Override
    public boolean dependsOnEarlier(StoredFrame stored) {
        try {
            FrameHeader header = SealedFrame.parse(stored.bytes()).header();
            replays.requireNew(header);
            return header.time().isBefore(stored.storedAt().minus(FrameRules.MAX_CLOCK_DIFFERENCE))
                    || mayFollowLaterEpoch(header, stored)
                    || begunBefore
                            .filter(epoch -> header.epoch().compareTo(epoch) < 0)
                            .isPresent();
        } catch (FrameRefusedException e) {
            return false; // whatever came earlier
        }
    }

    /** Asks the chain until a frame was accepted, since the one before the first can be as late as the first itself. */
    private boolean mayFollowLaterEpoch(FrameHeader header, StoredFrame stored) {
        return !hasAccepted && latestEpoch() == 0 && judge.mayHaveEnded(header.epoch(), stored.storedAt());
    }

    @Override
    public void learnFrom(HistoryDecoder decoder, boolean isComplete) {
        EncryptedHistoryDecoder other = (EncryptedHistoryDecoder) decoder;
        long ownEpoch = latestEpoch();
        // A node that hides frames must not take back the end of an epoch.
        if ((isComplete || !hasAccepted) && other.latestEpoch() >= ownEpoch) {
            progress = other.progress;
        }
        replays.addPast(other.replays.marks());
        gaps.continueFrom(other.gaps);
    }

    private long latestEpoch() {
        return replays.marks().latestEpoch().map(Epoch::number).orElse(0L);
    }

    @Override
    public void close() {
        receiver.close();
    }
}
