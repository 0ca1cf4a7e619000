package io.unibus.protocol.frame;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import java.security.SecureRandom;
import java.util.Arrays;
import org.bouncycastle.math.ec.rfc7748.X25519;

/**
 * The private X25519 key of an instance, which never leaves memory: so a stolen seed opens no recorded call. Thread-safe. The
 * creator closes it, which wipes it.
 */
public final class InstanceKey implements AutoCloseable {
    private final FrameKey scalar;
    private final InstanceAddress address;

    /** @param scalar 32 random bytes; not copied */
    InstanceKey(RoomId room, Endpoint endpoint, byte[] scalar) {
        byte[] point = new byte[X25519.POINT_SIZE];
        X25519.generatePublicKey(scalar, 0, point, 0);
        this.scalar = new FrameKey("X25519", scalar);
        this.address = new InstanceAddress(room, endpoint, point);
    }

    public static InstanceKey generate(RoomId room, Endpoint endpoint, SecureRandom random) {
        byte[] scalar = new byte[X25519.SCALAR_SIZE];
        random.nextBytes(scalar);
        return new InstanceKey(room, endpoint, scalar);
    }

    public InstanceAddress address() {
        return address;
    }

    /**
     * Agrees on the secret that this instance shares with another, or with itself.
     *
     * @param random kept, for sessions and nonces
     * @throws FrameRefusedException as {@link FrameRefusal#MALFORMED} when the other key has low order, so that anybody
     *     could compute the secret
     * @throws IllegalStateException when this key was closed
     */
    public DirectCipher agreeWith(InstanceAddress other, SecureRandom random) throws FrameRefusedException {
        byte[] own = scalar.getEncoded();
        byte[] agreed = new byte[X25519.POINT_SIZE];
        try {
            if (!X25519.calculateAgreement(own, 0, other.key(), 0, agreed, 0)) {
                throw FrameRefusedException.malformed("the key of " + other + " has low order");
            }
            return new DirectCipher(address, other, FrameKey.extract(new byte[X25519.POINT_SIZE], agreed), random);
        } finally {
            Arrays.fill(own, (byte) 0);
            Arrays.fill(agreed, (byte) 0);
        }
    }

    @Override
    public void close() {
        scalar.destroy();
    }

    @Override
    public String toString() {
        return "InstanceKey[" + address + ", <redacted>]";
    }
}
