package io.unibus.client.internal.codec.binary;

import io.unibus.protocol.digest.Sha256Digest;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** The 16 bytes that name a record, a job, a key, a cut or a file. */
public record BinaryId(long high, long low) {
    public static final int DIGITS = 32;
    public static final BinaryId ZERO = new BinaryId(0, 0);

    /** Returns the beginning of the SHA-256 of some bytes. */
    public static BinaryId digestOf(byte[] bytes) {
        return beginningOf(Sha256Digest.of(bytes));
    }

    /** Returns the first 16 bytes of a digest. */
    public static BinaryId beginningOf(byte[] sha256) {
        ByteBuffer digest = ByteBuffer.wrap(sha256);
        return new BinaryId(digest.getLong(), digest.getLong());
    }

    /** Parses 32 hexadecimal digits. */
    public static BinaryId parse(String digits) {
        return new BinaryId(
                HexFormat.fromHexDigitsToLong(digits, 0, 16), HexFormat.fromHexDigitsToLong(digits, 16, DIGITS));
    }

    /** {@inheritDoc} The generated method is slow until it is compiled, and a start compares many ids. */
    @Override
    public boolean equals(Object other) {
        return other instanceof BinaryId that && high == that.high && low == that.low;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(low);
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }
}
