package io.unibus.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.Random;

/**
 * Runs the cases of a fuzz test, repeatable by their seed, and checks that no input makes its reader allocate much
 * memory. The number of cases comes from a system property, the seed from {@code unibus.seed}.
 */
public final class FuzzCases {
    private static final long USUAL_SEED = 20_261_128;
    /** The maximum memory of one case: far more than any needs, and far less than a damaged length can request. */
    private static final long MAX_BYTES = 1 << 20;

    private static final com.sun.management.ThreadMXBean THREADS =
            (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();

    private FuzzCases() {}

    /** One case; an exception ends the run. */
    public interface FuzzCase {
        void run(Random random) throws Exception;
    }

    /**
     * Runs cases one after another.
     *
     * @param property with the number of cases
     * @param usual the number of cases without the property
     * @return the number of cases
     */
    public static int run(String property, int usual, FuzzCase test) {
        long seed = Long.getLong("unibus.seed", USUAL_SEED);
        int cases = Integer.getInteger(property, usual);
        Random seeds = new Random(seed);
        long most = 0;
        for (int i = 0; i < cases; i++) {
            long seedOfCase = seeds.nextLong();
            try {
                long allocated = allocatedBy(test, seedOfCase);
                if (allocated >= MAX_BYTES) { // the first case of its kind loads classes
                    allocated = allocatedBy(test, seedOfCase);
                }
                most = Math.max(most, allocated);
            } catch (Exception | AssertionError e) {
                throw new AssertionError("case " + i + " of -Dunibus.seed=" + seed, e);
            }
        }
        System.out.println(property + ": " + cases + " cases of seed " + seed + ", at most " + most + " bytes each");
        assertThat(most).isLessThan(MAX_BYTES);
        return cases;
    }

    private static long allocatedBy(FuzzCase test, long seed) throws Exception {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        test.run(new Random(seed));
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }
}
