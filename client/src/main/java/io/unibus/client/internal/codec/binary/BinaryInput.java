package io.unibus.client.internal.codec.binary;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.FrameHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads what a {@link BinaryOutput} has written. Each method throws {@link MalformedException} for anything else. Not thread-safe. */
public final class BinaryInput {
    /** The end of the year 9999, in milliseconds since 1970. */
    public static final long LAST_TIME = 253_402_300_799_999L;

    private static final int KEY_BYTES = 32;

    private final ByteBuffer rest;

    public BinaryInput(ByteBuffer bytes) {
        this.rest = bytes;
    }

    public static MalformedException malformed(String reason) {
        return new MalformedException("queue-record", reason);
    }

    private ByteBuffer with(int bytes) {
        if (rest.remaining() < bytes) {
            throw malformed("it ends within a value");
        }
        return rest;
    }

    public long number() {
        return number(FrameHeader.MAX_NUMBER);
    }

    private long number(long most) {
        long value = 0;
        for (int shift = 0; shift < 56; shift += 7) {
            byte next = with(1).get();
            value |= (long) (next & 0x7f) << shift;
            if (value > most || (next == 0 && shift > 0)) {
                break;
            }
            if (next >= 0) {
                return value;
            }
        }
        throw malformed("a number is above " + most + " or not in its shortest form");
    }

    public long time() {
        return number(LAST_TIME);
    }

    public int count() {
        return count(Integer.MAX_VALUE);
    }

    public int count(int most) {
        return (int) number(most);
    }

    public boolean flag() {
        return number(1) == 1;
    }

    private byte[] raw(int length) {
        ByteBuffer source = with(length);
        byte[] bytes = new byte[length];
        source.get(bytes);
        return bytes;
    }

    public byte[] bytes() {
        return raw(count());
    }

    public String text() {
        byte[] bytes = bytes();
        String text = bytes.length == 0 ? "" : new String(bytes, StandardCharsets.UTF_8);
        if (!Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))) {
            throw malformed("a text is not UTF-8");
        }
        return text;
    }

    public BinaryId id() {
        return new BinaryId(with(2 * Long.BYTES).getLong(), rest.getLong());
    }

    public Endpoint endpoint() {
        return Endpoint.ofPublicKey(raw(KEY_BYTES));
    }

    public void skipEndpoint() {
        raw(KEY_BYTES);
    }

    /** Reads a count, and runs a reader that often. */
    public void repeat(Runnable reader) {
        for (int left = count(); left > 0; left--) {
            reader.run();
        }
    }

    public <T> List<T> list(Supplier<T> reader) {
        List<T> values = new ArrayList<>();
        repeat(() -> values.add(reader.get()));
        return values;
    }

    public <T> Optional<T> optional(Supplier<T> reader) {
        return flag() ? Optional.of(reader.get()) : Optional.empty();
    }

    public boolean isAtEnd() {
        return !rest.hasRemaining();
    }

    public void requireEnd() {
        if (!isAtEnd()) {
            throw malformed("bytes follow its last value");
        }
    }
}
