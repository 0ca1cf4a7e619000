package io.unibus.streams.history.stream;

import java.util.Optional;

/**
 * The keys in the second stream of a queue. They are parts of subjects, and snapshots hold them.
 *
 * <p>The key of a frame names the ranges of 4,096 and of 64 positions that contain it, so that one purge frees a whole range.
 */
public final class QueueKeys {
    public static final String CATALOG = "catalog";
    public static final String ALL_FRAMES = "f.>";
    public static final String ALL_PARTS = "p.>";

    private static final int WIDE_BITS = 12;
    private static final int NARROW_BITS = 6;

    private QueueKeys() {}

    /** A condition on all positions from a first through a last one. */
    public interface RangeTest {
        boolean test(long first, long last);
    }

    public static String frame(long position) {
        return narrowRange(position) + position;
    }

    private static String wideRange(long position) {
        return "f." + (position >> WIDE_BITS) + ".";
    }

    private static String narrowRange(long position) {
        return wideRange(position) + (position >> NARROW_BITS) + ".";
    }

    public static long positionOf(String frame) {
        return Long.parseLong(frame.substring(frame.lastIndexOf('.') + 1));
    }

    /** Returns the widest filter for a frame that matches no needed one; empty if the frame itself is needed. */
    public static Optional<String> filterToFree(long position, RangeTest unneeded) {
        if (isFree(position, WIDE_BITS, unneeded)) {
            return Optional.of(wideRange(position) + ">");
        }
        if (isFree(position, NARROW_BITS, unneeded)) {
            return Optional.of(narrowRange(position) + ">");
        }
        return isFree(position, 0, unneeded) ? Optional.of(frame(position)) : Optional.empty();
    }

    private static boolean isFree(long position, int bits, RangeTest unneeded) {
        long first = position >> bits << bits;
        return unneeded.test(first, first + (1L << bits) - 1);
    }

    public static String part(String upload, int part) {
        return "p." + upload + "." + part;
    }

    public static String partsOf(String upload) {
        return "p." + upload + ".*";
    }

    public static String uploadOf(String part) {
        return part.substring(part.indexOf('.') + 1, part.lastIndexOf('.'));
    }
}
