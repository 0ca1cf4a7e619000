package io.unibus.client;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.frame.EpochProgress;
import io.unibus.protocol.frame.FrameHeader;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameReceiver;
import io.unibus.protocol.frame.FrameRefusal;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.FrameRules;
import io.unibus.protocol.frame.FrameSealer;
import io.unibus.protocol.frame.ReceivedFrame;
import io.unibus.protocol.frame.ReplayGuard;
import io.unibus.protocol.frame.ReplayMarks;
import io.unibus.protocol.frame.SealedFrame;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Seals and opens the frames of an encrypted room. Seals with the key of the latest epoch that this client knows;
 * accepts frames by the rules of {@link FrameReceiver}. When a frame refers to an unknown link or epoch, fetches that
 * before deciding. Thread-safe.
 */
final class EncryptedRoomCodec implements RoomCodec {
    /** The maximum number of fetches for one frame: one for links, one for the key. */
    private static final int MAX_FETCHES = 2;

    private final RoomId room;
    private final Identity identity;
    private final RoomEpochs epochs;
    private final ReplayGuard replays;
    private final FrameReceiver receiver;
    /** The progress of the epochs in missed frames that are read from the history. */
    private final EpochProgress progress;
    /** The time at which this client began to listen. */
    private final Instant begun;

    private final SessionGaps gaps;
    private final HeadSightings sightings = new HeadSightings();
    private final SecureRandom random;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private @Nullable FrameSealer sealer;
    private @Nullable Epoch sealerEpoch;

    EncryptedRoomCodec(
            RoomEpochs epochs,
            Identity identity,
            ReplayGuard replays,
            SessionGaps gaps,
            SecureRandom random,
            InstantSource clock,
            LongSupplier nanoTime) {
        this.room = epochs.room();
        this.identity = identity;
        this.epochs = epochs;
        this.replays = replays;
        this.receiver = new FrameReceiver(epochs.chain(), epochs, replays);
        this.gaps = gaps;
        this.random = random;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.progress = new EpochProgress(Optional.of(epochs.chain().state().epoch()));
        this.begun = clock.instant();
    }

    @Override
    public boolean batchesMessages() {
        return true;
    }

    @Override
    public boolean detectsDuplicates() {
        return true;
    }

    @Override
    public synchronized byte[] encode(List<FrameMessage> messages) {
        ChainState state = epochs.sealingState();
        FrameSealer current = sealer;
        if (current == null || !state.epoch().equals(sealerEpoch)) {
            closeSealer();
            current = epochs.sealingKey(state).newSealer(identity.endpoint(), identity::sign, random);
            sealer = current;
            sealerEpoch = state.epoch();
        }
        return current.seal(messages, clock.instant(), state).array();
    }

    private void closeSealer() {
        FrameSealer old = sealer;
        sealer = null;
        if (old != null) {
            old.close();
        }
    }

    @Override
    public List<RoomMessage> decode(byte[] bytes, FramePlace place) throws FrameRefusedException {
        SealedFrame frame = SealedFrame.parse(bytes);
        ReceivedFrame received = decide(frame, place, () -> decideNow(frame, place));
        gaps.note(received.header());
        sightings.note(received.header(), nanoTime.getAsLong());
        return messages(received, place);
    }

    private ReceivedFrame decideNow(SealedFrame frame, FramePlace place) throws FrameRefusedException {
        if (place.position().isEmpty()) {
            return receiver.receive(frame, clock.instant(), nanoTime.getAsLong());
        }
        Instant now = clock.instant();
        FrameRules.requireSealedSince(frame.header(), now.isBefore(begun) ? now : begun); // the clock may be set back
        return place.replay()
                ? receiver.receivePast(frame, progress)
                : receiver.receiveStored(frame, progress, nanoTime.getAsLong());
    }

    /** A decision about a frame, based on what is currently known. */
    private interface FrameDecision {
        ReceivedFrame make() throws FrameRefusedException;
    }

    private ReceivedFrame decide(SealedFrame frame, FramePlace place, FrameDecision decision)
            throws FrameRefusedException {
        for (int fetches = 0; ; fetches++) {
            try {
                return decision.make();
            } catch (FrameRefusedException e) {
                if (fetches == MAX_FETCHES || !fetchMissing(e.reason(), frame.header(), place)) {
                    throw e;
                }
            }
        }
    }

    @Override
    public PastDecoder past(Optional<ReplayMarks> saved) {
        Optional<ReplayMarks> before =
                saved.map(marks -> marks.upTo(epochs.chain().state().epoch()));
        ReplayGuard read = before.map(ReplayGuard::restore).orElseGet(ReplayGuard::new);
        FrameReceiver reader = new FrameReceiver(epochs.chain(), epochs, read);
        EpochProgress readEpochs = new EpochProgress(before.flatMap(ReplayMarks::latestEpoch));
        SessionGaps missing = gaps.forPast(before);
        return new PastDecoder() {
            @Override
            public List<RoomMessage> decode(StoredFrame stored) throws FrameRefusedException {
                SealedFrame frame = SealedFrame.parse(stored.bytes());
                FramePlace place = FramePlace.past(stored);
                ReceivedFrame received = decide(frame, place, () -> reader.receivePast(frame, readEpochs));
                missing.note(received.header());
                return messages(received, place);
            }

            @Override
            public void reachedPresent() {
                gaps.continueFrom(missing);
                replays.addPast(read.marks());
            }

            @Override
            public void close() {
                reader.close();
            }
        };
    }

    @Override
    public Optional<ReplayMarks> marks() {
        return Optional.of(replays.marks());
    }

    /**
     * Fetches what is missing to decide about a frame, and returns whether that succeeded, so that the decision can be
     * repeated.
     */
    private boolean fetchMissing(FrameRefusal reason, FrameHeader header, FramePlace place) {
        return switch (reason) {
            case HEAD_UNKNOWN -> epochs.fetchLink(header.head().number(), place.arrivedAt());
            case KEY_MISSING -> epochs.fetchKey(header.epoch());
            default -> false;
        };
    }

    private List<RoomMessage> messages(ReceivedFrame received, FramePlace place) {
        FrameHeader header = received.header();
        Endpoint sender = header.sender();
        Optional<ChainMember> member = epochs.chain().state().member(sender);
        RoomMessage.Origin origin = new RoomMessage.Origin(
                room,
                header.session() + "-" + header.number(),
                Optional.of(sender),
                member.flatMap(ChainMember::name),
                sender.equals(identity.endpoint()),
                header.time());
        List<RoomMessage> messages = new ArrayList<>();
        for (FrameMessage content : received.messages()) {
            messages.add(new RoomMessage(content, origin, place, messages.size()));
        }
        return messages;
    }

    @Override
    public Epoch epoch() {
        return epochs.sealingState().epoch();
    }

    @Override
    public HeadSightings sightings() {
        return sightings;
    }

    @Override
    public long fetchLatest() {
        return epochs.fetchLatest();
    }

    @Override
    public void advanceTo(long link) {
        epochs.advanceTo(link);
    }

    @Override
    public void close() {
        epochs.close(); // may wait for a node's answer, for which a publisher must not wait too
        synchronized (this) {
            closeSealer();
            receiver.close();
        }
    }
}
