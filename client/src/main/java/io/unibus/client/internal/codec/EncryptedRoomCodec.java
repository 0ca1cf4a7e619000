package io.unibus.client.internal.codec;

import io.unibus.client.internal.chain.OwnRights;
import io.unibus.client.internal.chain.RoomEpochs;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.EndpointSigner;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameReceiver;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.FrameRules;
import io.unibus.protocol.frame.FrameSealer;
import io.unibus.protocol.frame.OwnSignatures;
import io.unibus.protocol.frame.ReplayGuard;
import io.unibus.protocol.frame.ReplayMarks;
import io.unibus.protocol.frame.SealedFrame;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Seals and opens the frames of one lane of an encrypted room, in a sealing session of its own. Seals with the key of the
 * latest epoch that this client knows; accepts frames by the rules of {@link FrameReceiver}. Thread-safe.
 */
public final class EncryptedRoomCodec implements RoomCodec {
    private final FrameSigner signer;
    private final RoomEpochs epochs;
    private final ReplayGuard replays;
    private final FrameJudge judge;
    private final FrameReceiver receiver;
    private final SessionGaps gaps;
    private final ClientRuntime runtime;
    private @Nullable FrameSealer sealer;
    private @Nullable Epoch sealerEpoch;

    /** The identity that signs frames, and the source of the randomness of its sessions. */
    public record FrameSigner(Endpoint endpoint, OwnSignatures signatures, SecureRandom random) {
        public static FrameSigner of(Endpoint endpoint, EndpointSigner signer, SecureRandom random) {
            return new FrameSigner(endpoint, new OwnSignatures(endpoint, signer), random);
        }
    }

    /** @param replays the frames that the lane has received */
    public EncryptedRoomCodec(
            RoomEpochs epochs,
            FrameSigner signer,
            ReplayGuard replays,
            HeadSightings sightings,
            SessionGaps gaps,
            ClientRuntime runtime) {
        this.signer = signer;
        this.epochs = epochs;
        this.replays = replays;
        this.judge = new FrameJudge(signer.endpoint(), epochs, sightings, runtime::nanoTime);
        this.receiver = judge.receiver(replays);
        this.gaps = gaps;
        this.runtime = runtime;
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
    public Epoch epoch() {
        return epochs.sealingState().epoch();
    }

    @Override
    public Epoch claimedEpoch(byte[] frame) {
        try {
            return SealedFrame.parse(frame).header().epoch();
        } catch (FrameRefusedException e) {
            return Epoch.FIRST;
        }
    }

    @Override
    public synchronized byte[] encode(List<FrameMessage> messages) {
        ChainState state = epochs.sealingState();
        OwnRights rights = new OwnRights(state, signer.endpoint());
        if (!FrameRules.maySend(rights.granted(), state.policy(), messages)) {
            throw rights.missing("send");
        }
        FrameSealer current = sealer;
        if (current == null || !state.epoch().equals(sealerEpoch)) {
            closeSealer();
            current = epochs.sealingKey(state).newSealer(signer.endpoint(), signer.signatures(), signer.random());
            sealer = current;
            sealerEpoch = state.epoch();
        }
        return current.seal(messages, runtime.instant(), state).array();
    }

    private synchronized void closeSealer() {
        FrameSealer old = sealer;
        sealer = null;
        if (old != null) {
            old.close();
        }
    }

    @Override
    public List<DecodedMessage> decode(byte[] bytes, FramePlace place) throws FrameRefusedException {
        SealedFrame frame = SealedFrame.parse(bytes);
        List<DecodedMessage> messages = judge.accept(
                frame.header(), place, () -> receiver.receive(frame, runtime.instant(), runtime.nanoTime()));
        gaps.note(frame.header());
        return messages;
    }

    @Override
    public Optional<ReplayMarks> marks() {
        return Optional.of(replays.marks());
    }

    @Override
    public void addPast(ReplayMarks marks) {
        replays.addPast(marks.upTo(epoch()));
    }

    @Override
    public HistoryDecoder followingEnd() {
        return new EncryptedHistoryDecoder(judge, replays, gaps, Optional.of(epoch()));
    }

    @Override
    public HistoryDecoder reading(Optional<ReplayMarks> saved) {
        Optional<ReplayMarks> before = saved.map(marks -> marks.upTo(epoch()));
        return new EncryptedHistoryDecoder(
                judge,
                before.map(ReplayGuard::restore).orElseGet(ReplayGuard::new),
                gaps.forPast(before),
                Optional.empty());
    }

    @Override
    public HistoryDecoder checking() {
        return new EncryptedHistoryDecoder(
                judge, new ReplayGuard(), new SessionGaps((sender, frames) -> {}), Optional.empty());
    }

    @Override
    public void close() {
        closeSealer();
        receiver.close();
    }
}
