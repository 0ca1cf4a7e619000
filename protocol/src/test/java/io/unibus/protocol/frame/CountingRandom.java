package io.unibus.protocol.frame;

import java.security.SecureRandom;

/** A source of the bytes 1, 2, 3 and so on, for frames that are the same in each run. */
final class CountingRandom extends SecureRandom {
    private static final long serialVersionUID = 1L;

    private byte last;

    @Override
    public void nextBytes(byte[] bytes) {
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = ++last;
        }
    }
}
