package io.unibus.node.history;

import java.util.Optional;

/**
 * The keys in the second stream of a queue. They are parts of subjects, and snapshots hold them.
 *
 * <p>The key of a frame names the ranges of 4,096 and of 64 positions that contain it, so that one purge frees a whole range.
 */
final class QueueKeys {
    static final String CATALOG = "catalog";
    static final String BARRIER = "barrier";
    static final String ALL_FRAMES = "f.>";
    static final String ALL_PARTS = "p.>";

    private static final int WIDE_BITS = 12;
    private static final int NARROW_BITS = 6;

    private QueueKeys() {}

    static String frame(long position) {
        return narrowRange(position) + position;
    }

    private static String wideRange(long position) {
        return "f." + (position >> WIDE_BITS) + ".";
    }

    private static String narrowRange(long position) {
        return wideRange(position) + (position >> NARROW_BITS) + ".";
    }

    static long positionOf(String frame) {
        return Long.parseLong(frame.substring(frame.lastIndexOf('.') + 1));
    }

    /** Returns the widest filter for a frame that matches no needed one; empty if the frame itself is needed. */
    static Optional<String> filterToFree(long position, PinSet pins) {
        if (isFree(position, WIDE_BITS, pins)) {
            return Optional.of(wideRange(position) + ">");
        }
        if (isFree(position, NARROW_BITS, pins)) {
            return Optional.of(narrowRange(position) + ">");
        }
        return isFree(position, 0, pins) ? Optional.of(frame(position)) : Optional.empty();
    }

    private static boolean isFree(long position, int bits, PinSet pins) {
        long first = position >> bits << bits;
        return pins.frees(first, first + (1L << bits) - 1);
    }

    static String part(String upload, int part) {
        return "p." + upload + "." + part;
    }

    static String partsOf(String upload) {
        return "p." + upload + ".*";
    }

    static String uploadOf(String part) {
        return part.substring(part.indexOf('.') + 1, part.lastIndexOf('.'));
    }
}
