package io.unibus.protocol.frame;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.EndpointSigner;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.LinkContent;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;

/**
 * Seals the frames of one session, which belongs to one sender, room, epoch and run of a process. Creates the session
 * and uses each frame number once, so that no two frames are ever sealed with the same key and nonce. Created by
 * {@link EpochFrameKey#newSealer}.
 *
 * <p>Thread-safe: one frame at a time. The creator closes it, which wipes its key; a new epoch needs a new sealer.
 */
public final class FrameSealer implements AutoCloseable {
    private final LinkContent epochLink;
    private final Endpoint sender;
    private final byte[] senderKey;
    private final FrameSession session;
    private final FrameKey key;
    private final byte[] associatedData;
    private final EndpointSigner signer;
    private final SecureRandom random;
    private final FrameCipher cipher = new FrameCipher();
    private long lastNumber;

    FrameSealer(
            LinkContent epochLink,
            Endpoint sender,
            FrameSession session,
            FrameKey key,
            byte[] associatedData,
            EndpointSigner signer,
            SecureRandom random,
            long lastNumber) {
        this.epochLink = epochLink;
        this.sender = sender;
        this.senderKey = sender.publicKey();
        this.session = session;
        this.key = key;
        this.associatedData = associatedData;
        this.signer = signer;
        this.random = random;
        this.lastNumber = lastNumber;
    }

    /**
     * Seals messages in one frame with the next number. Once encryption has begun, the number is never used again, even
     * if sealing fails; a signer that fails uses no number.
     *
     * @param messages 1 to {@link FrameBatch#MAX_MESSAGES}; together at most {@link FrameBatch#MAX_BYTES}, unless it is
     *     one
     * @param time by the sender's clock; kept to the millisecond
     * @param state of the chain as the sender knows it: its head goes into the frame
     * @throws io.unibus.protocol.MalformedException when there are more messages or bytes
     * @throws IllegalArgumentException when the state belongs to another room or epoch, which needs another sealer
     * @throws IllegalStateException when this sealer was closed
     */
    public SealedFrame seal(List<FrameMessage> messages, Instant time, ChainState state) {
        return seal(FrameKind.MESSAGES, messages, time, state);
    }

    /** Seals a frame of any kind. A session should have only one, or the receivers of each kind see gaps. */
    public synchronized SealedFrame seal(FrameKind kind, List<FrameMessage> messages, Instant time, ChainState state) {
        requireUsable(state);
        int length = MessageCodec.encodedLength(messages);
        Instant millis = Instant.ofEpochMilli(FrameHeader.millis(time));
        FrameHeader header = new FrameHeader(
                kind,
                epochLink.epoch(),
                sender,
                session,
                lastNumber + 1,
                random.nextInt(),
                millis,
                FrameHead.of(state.head()));
        byte[] frame = new byte[SealedFrame.MESSAGES_AT + length + FrameCipher.TAG_BYTES];
        header.write(frame, senderKey);
        MessageCodec.encode(messages, frame, SealedFrame.MESSAGES_AT);
        sign(frame);
        // Counted before the key is used, so that a failure from here on cannot lead to a second use of the number.
        lastNumber++;
        cipher.seal(key, header.nonce(), associatedData, frame);
        return new SealedFrame(header, frame);
    }

    private void requireUsable(ChainState state) {
        if (!state.room().equals(epochLink.room()) || !state.epoch().equals(epochLink.epoch())) {
            throw new IllegalArgumentException("frames of room " + epochLink.room() + ", epoch " + epochLink.epoch()
                    + " are sealed here, not of room " + state.room() + ", epoch " + state.epoch());
        }
        if (key.isDestroyed()) {
            throw new IllegalStateException("the sealer was closed");
        }
        if (lastNumber >= FrameHeader.MAX_NUMBER) {
            throw new IllegalStateException("the session has no number left: begin another");
        }
    }

    private void sign(byte[] frame) {
        byte[] digest = cipher.digest(
                associatedData, frame, frame, SealedFrame.MESSAGES_AT, frame.length - FrameCipher.TAG_BYTES);
        byte[] signature = signer.sign(FrameTexts.signed(digest));
        if (signature.length != SealedFrame.SIGNATURE_BYTES) {
            throw new IllegalArgumentException("an Ed25519 signature has " + SealedFrame.SIGNATURE_BYTES + " bytes");
        }
        System.arraycopy(signature, 0, frame, FrameHeader.BYTES, SealedFrame.SIGNATURE_BYTES);
    }

    public Epoch epoch() {
        return epochLink.epoch();
    }

    public FrameSession session() {
        return session;
    }

    /** Returns the number of the last sealed frame; 0 when there is none. */
    public synchronized long lastNumber() {
        return lastNumber;
    }

    /** Wipes the key. */
    @Override
    public void close() {
        key.destroy();
    }

    @Override
    public String toString() {
        return "FrameSealer[" + epochLink.room() + ", epoch " + epochLink.epoch() + ", session " + session + "]";
    }
}
