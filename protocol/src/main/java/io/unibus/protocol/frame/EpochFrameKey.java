package io.unibus.protocol.frame;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.EndpointSigner;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.ChainDigests;
import io.unibus.protocol.chain.LinkContent;
import io.unibus.protocol.chain.RoomLink;
import java.security.SecureRandom;

/**
 * The key from which all frame keys of one room and epoch are derived: HKDF-SHA256 (RFC 5869) of the room key, salted
 * with the hash of the link that began the epoch. Thread-safe. The creator closes it, which wipes it; sealers and
 * openers have their own keys.
 */
public final class EpochFrameKey implements AutoCloseable {

    private final Epoch epoch;
    private final LinkContent epochLink;
    /** The pseudorandom key, as HKDF calls it. */
    private final FrameKey extracted;

    private final byte[] associatedData;

    private EpochFrameKey(LinkContent epochLink, FrameKey extracted) {
        this.epoch = epochLink.epoch();
        this.epochLink = epochLink;
        this.extracted = extracted;
        this.associatedData = FrameTexts.associatedData(epochLink.room(), epochLink.subject());
    }

    /**
     * Derives the key from a room key.
     *
     * @param epochLink the verified link that began the epoch, which is the first to name it
     * @param roomKey 32 bytes; not kept
     * @throws MalformedException when the link commits to another key
     */
    public static EpochFrameKey derive(RoomLink epochLink, byte[] roomKey) {
        LinkContent content = epochLink.content();
        if (roomKey.length != ChainDigests.ROOM_KEY_BYTES
                || !ChainDigests.roomKeyCommitment(content.room(), content.epoch(), roomKey)
                        .equals(content.keyCommitment())) {
            throw new MalformedException(
                    "room-key",
                    "it is not the key of room " + content.room() + " to which link " + epochLink.number()
                            + " commits for epoch " + content.epoch() + ": ask an owner to rekey the room");
        }
        return new EpochFrameKey(content, FrameKey.extract(epochLink.hash().bytes(), roomKey));
    }

    public Epoch epoch() {
        return epoch;
    }

    /**
     * Begins a session, in which frames are sealed.
     *
     * @param signer of the sender; called for each frame
     * @param random kept, since each frame takes four bytes of it
     * @throws IllegalStateException when this key was closed
     */
    public FrameSealer newSealer(Endpoint sender, EndpointSigner signer, SecureRandom random) {
        return newSealer(sender, signer, FrameSession.random(random), random);
    }

    /** Begins a session with a given name, which must never have been used before. */
    FrameSealer newSealer(Endpoint sender, EndpointSigner signer, FrameSession session, SecureRandom random) {
        return new FrameSealer(
                epochLink, sender, session, sessionKey(sender, session), associatedData, signer, random, 0);
    }

    /**
     * Returns an opener for the frames of one session of a sender. Keep it: it costs a key derivation and later a check
     * of the sender's public key.
     *
     * @throws IllegalStateException when this key was closed
     */
    public FrameOpener opener(Endpoint sender, FrameSession session) {
        return opener(sender, session, new FrameCipher());
    }

    /** Returns an opener that shares a cipher with others. */
    FrameOpener opener(Endpoint sender, FrameSession session, FrameCipher cipher) {
        return new FrameOpener(epoch, sender, session, sessionKey(sender, session), associatedData, cipher);
    }

    private FrameKey sessionKey(Endpoint sender, FrameSession session) {
        return extracted.expand(FrameTexts.keyInfo(sender, session));
    }

    /** Wipes the key. */
    @Override
    public void close() {
        extracted.destroy();
    }

    @Override
    public String toString() {
        return "EpochFrameKey[" + epochLink.room() + ", epoch " + epoch + ", <redacted>]";
    }
}
