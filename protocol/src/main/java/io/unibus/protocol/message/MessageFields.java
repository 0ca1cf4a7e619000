package io.unibus.protocol.message;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.FrameHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Writes and reads fields in a buffer, each as its length in two bytes and its bytes. Unlike the fields of links, they are not
 * copied, and a reader ignores those that it does not ask for. Readers throw {@link MalformedException}.
 */
final class MessageFields {
    private MessageFields() {}

    static void putByte(ByteBuffer target, int value) {
        target.putShort((short) 1).put((byte) value);
    }

    static void putNumber(ByteBuffer target, long value) {
        target.putShort((short) Long.BYTES).putLong(value);
    }

    static void putBytes(ByteBuffer target, byte[] bytes) {
        target.putShort((short) bytes.length).put(bytes);
    }

    static void putText(ByteBuffer target, String text) {
        putBytes(target, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Reads the length of a field, and leaves the buffer at its bytes. */
    static int length(ByteBuffer source, String name) {
        int length = source.remaining() < Short.BYTES ? -1 : Short.toUnsignedInt(source.getShort());
        if (length < 0 || length > source.remaining()) {
            throw malformed("it ends within its " + name);
        }
        return length;
    }

    /** Reads the length of a field that has only one, and returns the buffer at its bytes. */
    static ByteBuffer fixed(ByteBuffer source, String name, int length) {
        if (length(source, name) != length) {
            throw malformed("its " + name + " does not have " + length + " bytes");
        }
        return source;
    }

    static int getByte(ByteBuffer source, String name) {
        return Byte.toUnsignedInt(fixed(source, name, 1).get());
    }

    static boolean getFlag(ByteBuffer source, String name) {
        return toFlag(getByte(source, name), name);
    }

    static boolean toFlag(int value, String name) {
        if (value != 0 && value != 1) {
            throw malformed("its " + name + " is neither 0 nor 1");
        }
        return value == 1;
    }

    static long getNumber(ByteBuffer source, String name, long least) {
        return inRange(fixed(source, name, Long.BYTES).getLong(), name, least);
    }

    static long inRange(long number, String name, long least) {
        if (number < least || number > FrameHeader.MAX_NUMBER) {
            throw malformed("its " + name + " is not from " + least + " to 2^53 - 1");
        }
        return number;
    }

    static byte[] getBytes(ByteBuffer source, String name) {
        byte[] bytes = new byte[length(source, name)];
        source.get(bytes);
        return bytes;
    }

    /** Reads UTF-8; invalid bytes are replaced by U+FFFD. */
    static String getText(ByteBuffer source, String name) {
        return new String(getBytes(source, name), StandardCharsets.UTF_8);
    }

    static MalformedException malformed(String reason) {
        return new MalformedException("message", reason);
    }
}
