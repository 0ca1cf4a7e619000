package io.unibus.protocol.chain;

import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.EndpointSignatures;
import io.unibus.protocol.EndpointSigner;
import io.unibus.protocol.MalformedException;
import java.util.Arrays;

/**
 * One signed change of an encrypted room: its creation, an invitation, a removal, a departure, a rekey, or several of
 * these at once. Its bytes are those that the author signs, {@link LinkContent#signedText}, and a last field with the
 * 64 bytes of the author's Ed25519 signature. Each link has exactly one encoding, of about 400 bytes.
 *
 * <p>A parsed link has a valid form only; {@link ChainRules} checks its signature and the rules. Immutable and
 * thread-safe.
 */
public final class RoomLink {
    /** The maximum size: enough for a link with the maximum number of actions, without names. */
    public static final int MAX_BYTES = EncodedLink.MAX_BYTES;

    /** The length of an Ed25519 signature. */
    public static final int SIGNATURE_BYTES = 64;

    private final LinkContent content;
    private final byte[] bytes;
    /** The number of leading bytes that are signed. */
    private final int signedLength;

    private final ChainHead place;

    private RoomLink(LinkContent content, byte[] bytes, int signedLength) {
        this.content = content;
        this.bytes = bytes;
        this.signedLength = signedLength;
        this.place = new ChainHead(content.number(), ChainDigest.sha256(bytes));
    }

    /**
     * Parses a link.
     *
     * @param bytes at most {@link #MAX_BYTES}
     * @throws MalformedException when it is truncated, too large, followed by other bytes, of another version, or not
     *     the canonical encoding of its content; the message names the field
     */
    public static RoomLink parse(byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw malformed("it has " + bytes.length + " bytes, more than " + MAX_BYTES);
        }
        byte[] copy = bytes.clone();
        FieldReader fields = new FieldReader(LinkContent.WHAT, copy);
        LinkContent content = LinkContent.read(fields);
        int signedLength = fields.position();
        fields.field("signature", SIGNATURE_BYTES);
        fields.end();
        return new RoomLink(content, copy, signedLength);
    }

    /** Parses a link of a request or an answer; see {@link #parse(byte[])}. */
    public static RoomLink parse(EncodedLink encoded) {
        return parse(encoded.bytes());
    }

    /**
     * Signs a content without checking any rule; {@link LinkDraft} makes links that follow the rules.
     *
     * @throws MalformedException when the link has more than {@link #MAX_BYTES}
     */
    public static RoomLink sign(LinkContent content, EndpointSigner signer) {
        byte[] signed = content.signedText();
        int length = signed.length + 2 + SIGNATURE_BYTES;
        if (length > MAX_BYTES) {
            throw malformed("it would have " + length + " bytes, more than " + MAX_BYTES + ": split it into two links");
        }
        byte[] signature = signer.sign(signed.clone());
        if (signature.length != SIGNATURE_BYTES) {
            throw new IllegalArgumentException("an Ed25519 signature has " + SIGNATURE_BYTES + " bytes");
        }
        byte[] bytes = Arrays.copyOf(signed, length);
        bytes[signed.length + 1] = SIGNATURE_BYTES;
        System.arraycopy(signature, 0, bytes, signed.length + 2, SIGNATURE_BYTES);
        return new RoomLink(content, bytes, signed.length);
    }

    /**
     * Returns this link if a member of this release can follow its rules. Nodes do not ask, since they never read a queue's log.
     *
     * @throws MalformedException when it names later rules
     */
    public RoomLink requireKnownRules() {
        if (content.rules() > LinkContent.SECOND_RULES) {
            throw malformed(
                    "it gives the queue the rules " + content.rules() + ", of newer software: use a newer unibus");
        }
        return this;
    }

    public LinkContent content() {
        return content;
    }

    /** Returns the link's number and its hash, which is SHA-256 over all of its bytes, signature included. */
    public ChainHead place() {
        return place;
    }

    public long number() {
        return place.number();
    }

    public ChainDigest hash() {
        return place.hash();
    }

    /** Returns a copy of its bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** Returns the link in the form in which requests and answers carry it. */
    public EncodedLink encoded() {
        return EncodedLink.of(bytes);
    }

    /** Returns whether the author's signature is valid: pure Ed25519 (RFC 8032, section 5.1.7). */
    boolean isSignedByAuthor() {
        byte[] signature = Arrays.copyOfRange(bytes, signedLength + 2, bytes.length);
        return EndpointSignatures.isValid(content.author(), Arrays.copyOf(bytes, signedLength), signature);
    }

    private static MalformedException malformed(String reason) {
        return new MalformedException(LinkContent.WHAT, reason);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RoomLink that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return place.hash().hashCode();
    }

    @Override
    public String toString() {
        return "RoomLink[" + content.room() + " " + place.number() + " " + place.hash() + "]";
    }
}
