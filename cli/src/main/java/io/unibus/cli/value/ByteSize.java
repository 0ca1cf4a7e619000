package io.unibus.cli.value;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses sizes in bytes with a binary unit: {@code 64M} is 64 times 1024 times 1024. */
public final class ByteSize {
    private static final Pattern FORM = Pattern.compile("(\\d{1,12})([KMGT]?)");
    private static final String UNITS = "KMGT";
    private static final long MAX_BYTES = 1L << 50;

    private ByteSize() {}

    /**
     * Parses a size above zero: a whole number of bytes, or one with {@code K}, {@code M}, {@code G} or {@code T}.
     *
     * @throws IllegalArgumentException for any other value
     */
    public static long parse(String text) {
        Matcher matcher = FORM.matcher(text);
        if (matcher.matches()) {
            long unit = 1L
                    << (10
                            * (UNITS.indexOf(matcher.group(2))
                                    + (matcher.group(2).isEmpty() ? 0 : 1)));
            long number = Long.parseLong(matcher.group(1));
            if (number > 0 && number <= MAX_BYTES / unit) {
                return number * unit;
            }
        }
        throw new IllegalArgumentException("it must be a size above zero, such as 1048576, 500M or 10G");
    }
}
