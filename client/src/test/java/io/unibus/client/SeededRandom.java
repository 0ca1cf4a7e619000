package io.unibus.client;

import java.security.SecureRandom;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;

/** Repeatable "secure" random bytes for tests. {@code -Dunibus.seed} picks other bytes. */
public final class SeededRandom extends SecureRandom {
    private static final long serialVersionUID = 1L;
    private static final long SEED = Long.getLong("unibus.seed", 1);
    private static final Map<String, Integer> callsByClass = new ConcurrentHashMap<>();

    private final Random random;

    public SeededRandom(long seed) {
        this.random = new Random(seed);
    }

    /** Returns other bytes at each call. They do not depend on the calls of other classes. */
    public static SeededRandom fresh() {
        String caller = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .getCallerClass()
                .getName();
        long seedOfClass = new SplittableRandom(SEED + caller.hashCode()).nextLong();
        int call = callsByClass.merge(caller, 1, Integer::sum);
        return new SeededRandom(new SplittableRandom(seedOfClass + call).nextLong());
    }

    @Override
    public void nextBytes(byte[] bytes) {
        random.nextBytes(bytes);
    }
}
