package io.unibus.testsupport;

import java.time.Duration;

/**
 * The sizes and times that apply only with {@code -Dunibus.full}, which {@code dev/full} sets. A test that uses this class must stand
 * in a part of {@code dev/full}, and may also stand in a quicker tier.
 */
public final class FullTier {
    private FullTier() {}

    public static boolean isRunning() {
        return Boolean.getBoolean("unibus.full");
    }

    /** Returns the size of a test, such as its number of rounds. */
    public static int size(int usual, int full) {
        return isRunning() ? full : usual;
    }

    /** Checks a time that the manual promises. The quicker tiers only print it, since their machine may be busy. */
    public static void requireWithin(String what, Duration took, Duration promised) {
        String finding = what + " took " + took.toMillis() + " ms of the promised " + promised.toMillis();
        if (isRunning() && took.compareTo(promised) > 0) {
            throw new AssertionError(finding);
        }
        System.out.println(finding);
    }
}
