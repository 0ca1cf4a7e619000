package io.unibus.protocol.frame;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import org.jspecify.annotations.Nullable;

/**
 * Opens the frames of one session of a sender, and verifies that the sender signed them. Does not check whether the
 * sender is a member, or whether a frame is a replay: {@link FrameReceiver} does. Created by
 * {@link EpochFrameKey#opener}.
 *
 * <p>Not thread-safe. The creator closes it, which wipes its key.
 */
public final class FrameOpener implements AutoCloseable {
    private final Epoch epoch;
    private final Endpoint sender;
    private final FrameSession session;
    private final FrameKey key;
    private final byte[] associatedData;
    private final FrameCipher cipher;
    /** The sender's public key; null until a frame was decrypted, and when the key is invalid. */
    private @Nullable SenderKey senderKey;

    private boolean senderChecked;

    FrameOpener(
            Epoch epoch,
            Endpoint sender,
            FrameSession session,
            FrameKey key,
            byte[] associatedData,
            FrameCipher cipher) {
        this.epoch = epoch;
        this.sender = sender;
        this.session = session;
        this.key = key;
        this.associatedData = associatedData;
        this.cipher = cipher;
    }

    /**
     * Opens a frame: decrypts it, verifies its signature, and only then parses the messages.
     *
     * @throws FrameRefusedException as {@link FrameRefusal#DOES_NOT_OPEN}, {@link FrameRefusal#SIGNATURE_WRONG} or
     *     {@link FrameRefusal#MALFORMED}
     * @throws IllegalArgumentException when the frame names another epoch, sender or session
     * @throws IllegalStateException when this opener was closed
     */
    public OpenedFrame open(SealedFrame frame) throws FrameRefusedException {
        return open(frame, null);
    }

    /** Opens a frame like {@link #open(SealedFrame)}, but does not verify a signature that the reader has just made. */
    public OpenedFrame open(SealedFrame frame, @Nullable OwnSignatures own) throws FrameRefusedException {
        FrameHeader header = frame.header();
        if (!header.isOf(epoch, sender, session)) {
            throw new IllegalArgumentException("frames of another epoch, sender or session need another opener");
        }
        byte[] opened = cipher.open(key, header.nonce(), associatedData, frame.array());
        if (!isSigned(frame.array(), opened, own)) {
            throw new FrameRefusedException(
                    FrameRefusal.SIGNATURE_WRONG, "The frame names " + sender + ", who did not sign it.");
        }
        return new OpenedFrame(header, MessageCodec.decode(opened, SealedFrame.SIGNATURE_BYTES));
    }

    private boolean isSigned(byte[] frame, byte[] opened, @Nullable OwnSignatures own) {
        SenderKey signer = senderKey();
        if (signer == null) {
            return false;
        }
        byte[] digest = cipher.digest(associatedData, frame, opened, SealedFrame.SIGNATURE_BYTES, opened.length);
        byte[] text = FrameTexts.signed(digest);
        return (own != null && own.hasMade(sender, text, opened)) || signer.hasSigned(text, opened);
    }

    /**
     * Returns the sender's public key, or null when it is invalid. Checked only after a frame was decrypted,
     * since the check costs more than a failed decryption.
     */
    private @Nullable SenderKey senderKey() {
        if (!senderChecked) {
            senderKey = SenderKey.of(sender).orElse(null);
            senderChecked = true;
        }
        return senderKey;
    }

    /** Wipes the key. */
    @Override
    public void close() {
        key.destroy();
    }

    @Override
    public String toString() {
        return "FrameOpener[" + sender + ", epoch " + epoch + ", session " + session + "]";
    }
}
