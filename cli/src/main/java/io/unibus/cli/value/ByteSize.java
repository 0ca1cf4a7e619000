package io.unibus.cli.value;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses sizes in bytes with a binary unit: {@code 64M} and {@code 64 MiB} are 64 times 1024 times 1024. */
public final class ByteSize {
    private static final Pattern FORM =
            Pattern.compile("(?i)(?<number>\\d{1,16}(?<fraction>\\.\\d{1,9})?)\\h*(B?|(?<unit>[KMGT])(?<suffix>i?B?))");
    private static final String UNITS = "KMGT";
    private static final BigDecimal MAX_BYTES = BigDecimal.valueOf(1L << 50);

    private ByteSize() {}

    /**
     * Parses a size above zero: a whole number of bytes, or a number with a unit, which is rounded down to whole bytes.
     *
     * @throws IllegalArgumentException for any other value
     */
    public static long parse(String text) {
        Matcher size = FORM.matcher(text.strip());
        if (size.matches() && (size.group("unit") != null || size.group("fraction") == null)) {
            BigDecimal bytes = new BigDecimal(size.group("number")).multiply(BigDecimal.valueOf(unitOf(size)));
            if (bytes.compareTo(MAX_BYTES) > 0) {
                throw new IllegalArgumentException("it must be at most 1024T");
            }
            if (bytes.longValue() > 0) {
                return bytes.longValue();
            }
        }
        throw new IllegalArgumentException("it must be a size above zero, such as 1048576, 500M or 10G");
    }

    private static long unitOf(Matcher size) {
        if (size.group("unit") == null) {
            return 1;
        }
        String unit = size.group("unit").toUpperCase(Locale.ROOT);
        if ("B".equalsIgnoreCase(size.group("suffix"))) {
            throw new IllegalArgumentException(unit + "B can mean a power of 1000 or of 1024: write "
                    + size.group("number") + unit + "iB, or the number of bytes");
        }
        return 1L << (10 * (UNITS.indexOf(unit) + 1));
    }
}
