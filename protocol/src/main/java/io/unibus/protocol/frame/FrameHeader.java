package io.unibus.protocol.frame;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.MalformedException;
import java.nio.ByteBuffer;
import java.time.Instant;

/**
 * The unencrypted part of a frame, which the node and every subscriber can read. None of it is authenticated until the
 * frame is opened. It is encoded in 102 bytes with fixed offsets; numbers are big endian.
 *
 * <ol>
 *   <li>the version, 1 byte: 1
 *   <li>the kind, 1 byte: see {@link FrameKind}
 *   <li>the epoch, 8 bytes
 *   <li>the sender's public key, 32 bytes
 *   <li>the session, 16 bytes
 *   <li>the number, 8 bytes
 *   <li>random bytes, 4 bytes
 *   <li>the time in milliseconds since 1970 (UTC), 8 bytes
 *   <li>the number of the last link that the sender knew, 8 bytes
 *   <li>the first 16 bytes of that link's hash
 * </ol>
 *
 * @param epoch of the room key
 * @param sender the claimed sender, confirmed by the signature inside
 * @param number within the session, from 1 to 2^53 - 1, without gaps
 * @param random part of the nonce; new in each frame
 * @param time to the millisecond, from 1970 to the end of 9999, by the sender's clock
 * @param head the last link that the sender knew
 */
public record FrameHeader(
        FrameKind kind,
        Epoch epoch,
        Endpoint sender,
        FrameSession session,
        long number,
        int random,
        Instant time,
        FrameHead head) {

    /** The length in bytes. */
    public static final int BYTES = 102;

    /** The largest integer that every JSON reader represents exactly (RFC 8259, section 6). */
    public static final long MAX_NUMBER = (1L << 53) - 1;

    static final byte VERSION = 1;
    static final int NONCE_BYTES = 12;

    private static final int KEY_BYTES = 32;

    /** The last millisecond that RFC 3339 can express. */
    private static final long MAX_TIME =
            Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();

    /**
     * Parses the header of a frame and checks only its form.
     *
     * @param frame with at least {@link #BYTES} bytes
     * @throws FrameRefusedException as {@link FrameRefusal#MALFORMED} or {@link FrameRefusal#NEWER_VERSION}
     */
    static FrameHeader read(byte[] frame, FrameKind kind) throws FrameRefusedException {
        ByteBuffer bytes = ByteBuffer.wrap(frame, 0, BYTES);
        readVersion(bytes.get());
        requireKind(bytes.get(), kind);
        Epoch epoch = new Epoch(number(bytes, "epoch"));
        Endpoint sender = Endpoint.ofPublicKey(next(bytes, KEY_BYTES));
        FrameSession session = FrameSession.of(next(bytes, FrameSession.BYTES));
        long number = number(bytes, "number");
        int random = bytes.getInt();
        Instant time = time(bytes.getLong());
        FrameHead head = new FrameHead(number(bytes, "number of its head"), bytes.getLong(), bytes.getLong());
        return new FrameHeader(kind, epoch, sender, session, number, random, time, head);
    }

    /**
     * Requires that a frame has the supported version.
     *
     * @throws FrameRefusedException as {@link #read} does
     */
    static void readVersion(byte version) throws FrameRefusedException {
        if (version == VERSION) {
            return;
        }
        if (version == 0) {
            throw FrameRefusedException.malformed("its version is 0");
        }
        throw newer("its version " + (version & 0xff));
    }

    private static void requireKind(byte code, FrameKind expected) throws FrameRefusedException {
        if (code == 0) {
            throw FrameRefusedException.malformed("its kind is 0");
        }
        if (code != expected.code()) {
            throw newer("its kind " + (code & 0xff));
        }
    }

    private static FrameRefusedException newer(String what) {
        return new FrameRefusedException(
                FrameRefusal.NEWER_VERSION,
                "The frame was made by newer software: " + what + " is not known here." + " Use a newer unibus.");
    }

    static long number(ByteBuffer bytes, String name) throws FrameRefusedException {
        long number = bytes.getLong();
        if (number < 1 || number > MAX_NUMBER) {
            throw FrameRefusedException.malformed("its " + name + " is not one from 1 to 2^53 - 1");
        }
        return number;
    }

    static Instant time(long millis) throws FrameRefusedException {
        if (!isTime(millis)) {
            throw FrameRefusedException.malformed("its time is not one from 1970 to 9999");
        }
        return Instant.ofEpochMilli(millis);
    }

    static byte[] next(ByteBuffer bytes, int length) {
        byte[] next = new byte[length];
        bytes.get(next);
        return next;
    }

    /** Returns whether a time is one from 1970 to the end of 9999. */
    static boolean isTime(long millis) {
        return millis >= 0 && millis <= MAX_TIME;
    }

    /** Returns the milliseconds of a time, which must be in the range of a frame. */
    static long millis(Instant time) {
        long millis = time.toEpochMilli();
        if (!isTime(millis)) {
            throw new MalformedException("frame", "its time is not one from 1970 to 9999: set the clock");
        }
        return millis;
    }

    /**
     * Writes the 102 bytes at the beginning of a frame.
     *
     * @param senderKey the sender's public key, decoded once because that is too expensive for each frame
     */
    void write(byte[] frame, byte[] senderKey) {
        ByteBuffer.wrap(frame, 0, BYTES)
                .put(VERSION)
                .put(kind.code())
                .putLong(epoch.number())
                .put(senderKey)
                .put(session.bytes())
                .putLong(number)
                .putInt(random)
                .putLong(time.toEpochMilli())
                .putLong(head.number())
                .putLong(head.hashHigh())
                .putLong(head.hashLow());
    }

    /** Returns the nonce of AES-GCM: the random bytes and the number. */
    byte[] nonce() {
        return ByteBuffer.allocate(NONCE_BYTES).putInt(random).putLong(number).array();
    }

    /** Returns whether the frame belongs to this epoch, sender and session. */
    boolean isOf(Epoch otherEpoch, Endpoint otherSender, FrameSession otherSession) {
        return epoch.equals(otherEpoch) && session.equals(otherSession) && sender.equals(otherSender);
    }
}
