package io.unibus.embeddednats.internal;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * Computes HighwayHash-64 (Alakuijala, Cox, Wassenberg: <i>Fast keyed hash/pseudo-random function using SIMD multiply
 * and permute</i>, 2016), which nats-server uses as the checksum of its files and records. Not thread-safe.
 */
public final class HighwayHash {
    private static final int LANES = 4;
    private static final int PACKET_BYTES = 32;
    private static final int FINAL_ROUNDS = 4;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long[] FIRST_FACTORS = {
        0xdbe6d5d5fe4cce2fL, 0xa4093822299f31d0L, 0x13198a2e03707344L, 0x243f6a8885a308d3L
    };
    private static final long[] SECOND_FACTORS = {
        0x3bd39e10cb0ef593L, 0xc0acf169b5f18a8cL, 0xbe5466cf34e90c6cL, 0x452821e638d01377L
    };

    private final byte[] key;
    private final byte[] packet = new byte[PACKET_BYTES];
    private final long[] first = new long[LANES];
    private final long[] second = new long[LANES];
    private final long[] firstFactors = new long[LANES];
    private final long[] secondFactors = new long[LANES];

    /** Creates the function whose key is the SHA-256 of a name, as all those of nats-server are. */
    public HighwayHash(String name) {
        try {
            this.key = MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Returns the hash of the bytes from one index up to another. */
    public long of(byte[] bytes, int from, int to) {
        for (int lane = 0; lane < LANES; lane++) {
            long part = longAt(key, lane * Long.BYTES);
            firstFactors[lane] = FIRST_FACTORS[lane];
            secondFactors[lane] = SECOND_FACTORS[lane];
            first[lane] = FIRST_FACTORS[lane] ^ part;
            second[lane] = SECOND_FACTORS[lane] ^ Long.rotateLeft(part, 32);
        }
        int at = from;
        for (; to - at >= PACKET_BYTES; at += PACKET_BYTES) {
            update(bytes, at);
        }
        if (at < to) {
            updateLast(bytes, at, to);
        }
        return end();
    }

    /** Returns whether the last eight bytes before an index are the hash of those from another index on. */
    boolean isTrailerRight(byte[] bytes, int from, int to) {
        return to - from >= Long.BYTES && of(bytes, from, to - Long.BYTES) == longAt(bytes, to - Long.BYTES);
    }

    private static long longAt(byte[] bytes, int at) {
        return (long) LONGS.get(bytes, at);
    }

    private void update(byte[] bytes, int at) {
        updatePair(0, longAt(bytes, at), longAt(bytes, at + 8));
        updatePair(2, longAt(bytes, at + 16), longAt(bytes, at + 24));
    }

    private void updatePair(int lane, long input, long nextInput) {
        multiply(lane, input);
        multiply(lane + 1, nextInput);
        addMixed(second, first, lane);
        addMixed(first, second, lane);
    }

    private void multiply(int lane, long input) {
        second[lane] += firstFactors[lane] + input;
        firstFactors[lane] ^= low(second[lane]) * (first[lane] >>> 32);
        first[lane] += secondFactors[lane];
        secondFactors[lane] ^= low(first[lane]) * (second[lane] >>> 32);
    }

    /** Adds the bytes of two lanes in the order 3, 12, 2, 5, 14, 1, 15, 0 and 11, 4, 10, 13, 9, 6, 8, 7. */
    private static void addMixed(long[] source, long[] target, int lane) {
        long a = source[lane];
        long b = source[lane + 1];
        target[lane] += move(a, 3, 0)
                | move(b, 4, 1)
                | move(a, 2, 2)
                | move(a, 5, 3)
                | move(b, 6, 4)
                | move(a, 1, 5)
                | move(b, 7, 6)
                | move(a, 0, 7);
        target[lane + 1] += move(b, 3, 0)
                | move(a, 4, 1)
                | move(b, 2, 2)
                | move(b, 5, 3)
                | move(b, 1, 4)
                | move(a, 6, 5)
                | move(b, 0, 6)
                | move(a, 7, 7);
    }

    private static long move(long value, int fromByte, int toByte) {
        return (value >>> (fromByte * Byte.SIZE) & 0xff) << (toByte * Byte.SIZE);
    }

    /** Adds the last 1 to 31 bytes. */
    private void updateLast(byte[] bytes, int from, int to) {
        int length = to - from;
        int loose = length % Integer.BYTES;
        for (int lane = 0; lane < LANES; lane++) {
            first[lane] += ((long) length << 32) + length;
            second[lane] = (long) Integer.rotateLeft((int) (second[lane] >>> 32), length) << 32
                    | low(Integer.rotateLeft((int) second[lane], length));
        }
        Arrays.fill(packet, (byte) 0);
        System.arraycopy(bytes, from, packet, 0, length - loose);
        if (length >= 16) {
            System.arraycopy(bytes, to - Integer.BYTES, packet, PACKET_BYTES - Integer.BYTES, Integer.BYTES);
        } else if (loose > 0) {
            packet[16] = bytes[to - loose];
            packet[17] = bytes[to - loose + loose / 2];
            packet[18] = bytes[to - 1];
        }
        update(packet, 0);
    }

    private long end() {
        for (int round = 0; round < FINAL_ROUNDS; round++) {
            for (int lane = 0; lane < LANES; lane++) {
                LONGS.set(packet, lane * Long.BYTES, Long.rotateLeft(first[(lane + 2) % LANES], 32));
            }
            update(packet, 0);
        }
        return first[0] + second[0] + firstFactors[0] + secondFactors[0];
    }

    private static long low(long value) {
        return value & 0xffff_ffffL;
    }
}
