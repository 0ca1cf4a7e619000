package io.unibus.client.internal.token;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.digest.Sha256Digest;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes bytes as the text of an invitation string, and reads them from whatever mail, chat or shell have made of it.
 *
 * <p>The text is {@code unibus}, the version {@code 1}, and digits of Crockford's base 32: three with the number of bytes, one
 * that checks those three, then the bytes with the first four of their SHA-256. No message repeats any of it.
 */
public final class TokenText {
    private static final String WHAT = "invitation";
    private static final String TRUNCATED = "it is truncated";
    private static final String MISSING = "there is no invitation string here";
    private static final String DIGITS = RoomId.DIGITS;
    private static final String PREFIX = "unibus1";
    private static final int BITS = 5;
    private static final int MASK = 31;
    private static final int HEADER_DIGITS = 4;
    private static final int CHECKSUM_BYTES = 4;
    private static final int MAX_BYTES = (1 << (3 * BITS)) - 1;

    /** Matches the beginning of a string. No digit is a {@code u}, so none begins within another. */
    private static final Pattern BEGINNING = Pattern.compile("unibus([1-9])");

    private static final Pattern WHOLE = Pattern.compile("(?i)unibus[1-9][0-9a-z]{20,}(\\R[>\\s]*[0-9a-z]+)*+");

    private TokenText() {}

    static String write(byte[] content) {
        if (content.length > MAX_BYTES) {
            throw new MalformedException(WHAT, "its URLs and certificate have more than " + MAX_BYTES + " bytes");
        }
        byte[] bytes = Arrays.copyOf(content, content.length + CHECKSUM_BYTES);
        System.arraycopy(Sha256Digest.of(content), 0, bytes, content.length, CHECKSUM_BYTES);
        StringBuilder text = new StringBuilder(PREFIX).append(header(content.length));
        for (int bit = 0; bit < bytes.length * 8; bit += BITS) {
            int next = bit / 8 + 1 < bytes.length ? bytes[bit / 8 + 1] & 0xff : 0;
            text.append(digit(((bytes[bit / 8] & 0xff) << 8 | next) >> (16 - BITS - bit % 8)));
        }
        return text.toString();
    }

    /** Returns the length with its check digit, which any one wrong digit changes, since the weights are odd. */
    private static String header(int length) {
        int high = length >> (2 * BITS);
        int middle = length >> BITS;
        return "" + digit(high) + digit(middle) + digit(length) + digit(3 * high + 5 * middle + 7 * length + 1);
    }

    private static char digit(int value) {
        return DIGITS.charAt(value & MASK);
    }

    /**
     * Returns the bytes of the string in a text. Ignores case, all but ASCII letters and digits, and words around the string.
     *
     * @throws MalformedException when there is none, or it is truncated, mistyped, or of a newer version
     */
    static byte[] read(String text) {
        String bare = text.replaceAll("[^0-9A-Za-z]", "").toLowerCase(Locale.ROOT);
        MalformedException failure =
                new MalformedException(WHAT, MISSING + ", or its beginning is missing: it begins with " + PREFIX);
        for (Matcher beginning = BEGINNING.matcher(bare); beginning.find(); ) {
            try {
                return read(beginning.group(1), bare.substring(beginning.end()));
            } catch (MalformedException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private static byte[] read(String version, String rest) {
        if (!PREFIX.endsWith(version)) {
            throw new MalformedException(WHAT, "it has version " + version + ", which needs a newer unibus");
        }
        String digits = rest.replace('o', '0').replace('i', '1').replace('l', '1');
        if (digits.length() < HEADER_DIGITS) {
            throw new MalformedException(WHAT, TRUNCATED + ": copy all of it");
        }
        int length = 0;
        for (int i = 0; i < HEADER_DIGITS - 1; i++) {
            length = length << BITS | valueOf(digits.charAt(i));
        }
        if (!digits.startsWith(header(length))) {
            throw mistyped();
        }
        int needed = HEADER_DIGITS + ((length + CHECKSUM_BYTES) * 8 + BITS - 1) / BITS;
        if (digits.length() < needed) {
            throw new MalformedException(
                    WHAT,
                    TRUNCATED + ", with " + (PREFIX.length() + digits.length()) + " of its "
                            + (PREFIX.length() + needed)
                            + " characters: copy all of it, in quotes if it has several lines");
        }
        byte[] content = Arrays.copyOf(bytesOf(digits.substring(HEADER_DIGITS, needed)), length);
        if (!write(content).equals(PREFIX + digits.substring(0, needed))) {
            throw mistyped();
        }
        return content;
    }

    private static byte[] bytesOf(String digits) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int pending = 0;
        int bits = 0;
        for (int i = 0; i < digits.length(); i++) {
            pending = pending << BITS | valueOf(digits.charAt(i));
            bits += BITS;
            if (bits >= 8) {
                bits -= 8;
                bytes.write(pending >> bits);
            }
        }
        return bytes.toByteArray();
    }

    private static int valueOf(char digit) {
        int value = DIGITS.indexOf(digit);
        if (value < 0) {
            throw mistyped();
        }
        return value;
    }

    private static MalformedException mistyped() {
        return new MalformedException(WHAT, "it is mistyped, since its checksum does not match: copy it again");
    }

    /** Returns whether more text could mend a failure to read. */
    public static boolean needsMore(MalformedException failure) {
        return failure.getMessage().contains(TRUNCATED) || failure.getMessage().contains(MISSING);
    }

    /** Returns a message without the secret of any string in it, for messages that repeat what a user has typed. */
    public static String redact(String message) {
        return WHOLE.matcher(message).replaceAll(PREFIX + "...");
    }
}
