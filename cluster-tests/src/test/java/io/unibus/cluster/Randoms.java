package io.unibus.cluster;

import java.security.SecureRandom;
import java.util.Random;

/** Turns repeatable random numbers into the form from which keys are made. */
public final class Randoms {
    private Randoms() {}

    public static SecureRandom secure(Random random) {
        return new SecureRandom() {
            private static final long serialVersionUID = 1L;

            @Override
            public void nextBytes(byte[] bytes) {
                random.nextBytes(bytes);
            }
        };
    }
}
