package io.unibus.protocol.frame;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** The 16 bytes that name one run of a client in one room. They commit to the room, the endpoint and the instance's key. */
public record InstanceId(long high, long low) {
    /** The length in bytes. */
    public static final int BYTES = 16;

    /** Returns the id of the instance of an endpoint that has this public X25519 key. */
    public static InstanceId of(RoomId room, Endpoint endpoint, byte[] key) {
        return read(ByteBuffer.wrap(FrameTexts.instanceDigest(room, endpoint, key)));
    }

    /** Reads the next 16 bytes of a buffer. */
    public static InstanceId read(ByteBuffer bytes) {
        return new InstanceId(bytes.getLong(), bytes.getLong());
    }

    public byte[] bytes() {
        return ByteBuffer.allocate(BYTES).putLong(high).putLong(low).array();
    }

    /** Returns 32 hexadecimal digits in lower case. */
    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }
}
