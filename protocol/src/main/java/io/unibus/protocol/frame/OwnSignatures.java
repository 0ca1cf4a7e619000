package io.unibus.protocol.frame;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.EndpointSigner;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * Signs for one endpoint, and remembers its last signatures. A member of a queue reads its own frames back from the log, and a
 * signature that returns with the same sender and text needs no verification. Thread-safe.
 */
public final class OwnSignatures implements EndpointSigner {
    private static final int KEPT = 16;

    private record Signed(ByteBuffer text, ByteBuffer signature) {
        static Signed of(byte[] text, byte[] signature) {
            return new Signed(ByteBuffer.wrap(text), ByteBuffer.wrap(signature, 0, SealedFrame.SIGNATURE_BYTES));
        }
    }

    private final Endpoint endpoint;
    private final EndpointSigner signer;

    /** The latest first. */
    private final ArrayDeque<Signed> last = new ArrayDeque<>();

    /** @param signer must have the private key of the endpoint, since nothing here verifies what it returns */
    public OwnSignatures(Endpoint endpoint, EndpointSigner signer) {
        this.endpoint = endpoint;
        this.signer = signer;
    }

    @Override
    public byte[] sign(byte[] text) {
        byte[] signature = signer.sign(text);
        remember(Signed.of(text.clone(), signature.clone()));
        return signature;
    }

    private synchronized void remember(Signed signed) {
        last.addFirst(signed);
        if (last.size() > KEPT) {
            last.removeLast();
        }
    }

    /** Returns whether it has lately made this signature, which is the first 64 bytes of an array. */
    synchronized boolean hasMade(Endpoint sender, byte[] text, byte[] signature) {
        return sender.equals(endpoint) && last.contains(Signed.of(text, signature));
    }
}
