package io.unibus.protocol;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/**
 * Converts times to and from the text of RFC 3339, with the results of {@link Instant#toString} and {@link Instant#parse}.
 * Those handle the rare forms; for the one that records have, they took as long as all the rest of their JSON.
 */
final class TimeText {
    /** The form of most times: UTC with milliseconds, where each 0 stands for a digit. */
    private static final String FORM = "0000-00-00T00:00:00.000Z";

    private static final int NANOS_PER_MILLI = 1_000_000;
    private static final long YEAR_10000 = 253_402_300_800L;

    private TimeText() {}

    static String format(Instant time) {
        long seconds = time.getEpochSecond();
        int nanos = time.getNano();
        if (seconds < 0 || seconds >= YEAR_10000 || nanos == 0 || nanos % NANOS_PER_MILLI != 0) {
            return time.toString();
        }
        LocalDateTime utc = LocalDateTime.ofEpochSecond(seconds, 0, ZoneOffset.UTC);
        byte[] text = FORM.getBytes(StandardCharsets.US_ASCII);
        write(text, 4, utc.getYear());
        write(text, 7, utc.getMonthValue());
        write(text, 10, utc.getDayOfMonth());
        write(text, 13, utc.getHour());
        write(text, 16, utc.getMinute());
        write(text, 19, utc.getSecond());
        write(text, 23, nanos / NANOS_PER_MILLI);
        return new String(text, StandardCharsets.US_ASCII);
    }

    /** Writes the digits of a number so that they end before an index. */
    private static void write(byte[] text, int end, int number) {
        for (int at = end - 1, rest = number; rest > 0; at--, rest /= 10) {
            text[at] = (byte) ('0' + rest % 10);
        }
    }

    /**
     * Parses a time whose year has four digits.
     *
     * @throws DateTimeException when the text is not such a time
     */
    static Instant parse(String text) {
        if (text.startsWith("+") || text.startsWith("-")) {
            throw new DateTimeException("the year has other than four digits");
        }
        if (!hasForm(text) || read(text, 11, 13) == 24 || read(text, 17, 19) == 60) { // a day's end, a leap second
            return Instant.parse(text);
        }
        return LocalDateTime.of(
                        read(text, 0, 4),
                        read(text, 5, 7),
                        read(text, 8, 10),
                        read(text, 11, 13),
                        read(text, 14, 16),
                        read(text, 17, 19),
                        read(text, 20, 23) * NANOS_PER_MILLI)
                .toInstant(ZoneOffset.UTC);
    }

    private static boolean hasForm(String text) {
        boolean fits = text.length() == FORM.length();
        for (int at = 0; fits && at < FORM.length(); at++) {
            char next = text.charAt(at);
            fits = FORM.charAt(at) == '0' ? next >= '0' && next <= '9' : next == FORM.charAt(at);
        }
        return fits;
    }

    private static int read(String text, int from, int end) {
        return Integer.parseInt(text, from, end, 10);
    }
}
