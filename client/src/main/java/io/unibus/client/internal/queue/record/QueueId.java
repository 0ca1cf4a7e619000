package io.unibus.client.internal.queue.record;

import io.unibus.protocol.digest.Sha256Digest;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** The 16 bytes that name a record, a job, a key, a cut or a file. */
public record QueueId(long high, long low) {
    public static final int DIGITS = 32;
    public static final QueueId ZERO = new QueueId(0, 0);

    /** Returns the beginning of the SHA-256 of some bytes. */
    public static QueueId digestOf(byte[] bytes) {
        ByteBuffer digest = ByteBuffer.wrap(Sha256Digest.of(bytes));
        return new QueueId(digest.getLong(), digest.getLong());
    }

    /** Parses 32 hexadecimal digits. */
    public static QueueId parse(String digits) {
        return new QueueId(
                HexFormat.fromHexDigitsToLong(digits, 0, 16), HexFormat.fromHexDigitsToLong(digits, 16, DIGITS));
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }
}
