package io.unibus.node.bus.keys;

/** Gives tests of other packages the raw key material that only this package may see. */
public final class DerivedBytes {
    private DerivedBytes() {}

    public static byte[] of(ClusterKey key, String purpose, int length) {
        return key.deriveBytes(purpose, length);
    }
}
