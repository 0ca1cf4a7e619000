package io.unibus.protocol;

import io.unibus.testsupport.FullTier;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.LongStream;

/**
 * The seeds of a {@code *SimulationTest}. They are fixed unless {@code -Dunibus.seed=N} chooses one seed, or {@code
 * -Dunibus.seeds=K} chooses the K seeds from N on. N is 1 by default.
 */
public final class SimulationSeeds {
    /** One run of a simulation, which throws if a promise is broken. */
    public interface Simulation {
        void play(long seed) throws Exception;
    }

    private final long[] seeds;
    private final boolean areFixed;

    SimulationSeeds(Properties properties, int usual, long... regressions) {
        this.areFixed = !properties.containsKey("unibus.seed") && !properties.containsKey("unibus.seeds");
        long first = Long.parseLong(properties.getProperty("unibus.seed", "1"));
        int count = areFixed ? usual : Integer.parseInt(properties.getProperty("unibus.seeds", "1"));
        if (count < 1) {
            throw new IllegalArgumentException("unibus.seeds must be at least 1, but is " + count);
        }
        this.seeds = LongStream.concat(
                        LongStream.iterate(first, seed -> seed + 1).limit(count),
                        areFixed ? LongStream.of(regressions) : LongStream.empty())
                .distinct()
                .toArray();
    }

    /**
     * Returns the seeds of this run.
     *
     * @param full the number of fixed seeds from 1 on in {@code dev/full}. The quicker tiers play a twentieth of them,
     *     and at least two
     * @param regressions further fixed seeds, each of which has found a fault
     */
    public static SimulationSeeds of(int full, long... regressions) {
        int usual = FullTier.size(Math.max(2, full / 20), full);
        return new SimulationSeeds(System.getProperties(), usual, regressions);
    }

    /** Returns whether all fixed seeds are played. Only then can a test demand that they cover certain cases. */
    public boolean areComplete() {
        return areFixed && FullTier.isRunning();
    }

    /** Plays all seeds, and then fails with the names of those that failed. {@code dev/soak} reads the printed lines. */
    public void playEach(Simulation simulation) {
        List<AssertionError> failures = new ArrayList<>();
        for (long seed : seeds) {
            try {
                simulation.play(seed);
            } catch (Exception | AssertionError e) {
                System.out.println("simulation failed with -Dunibus.seed=" + seed);
                failures.add(new AssertionError("-Dunibus.seed=" + seed + ": " + e, e));
            }
        }
        System.out.println("simulation passed " + (seeds.length - failures.size()) + " of " + seeds.length + " seeds");
        if (!failures.isEmpty()) {
            List<String> lines = failures.stream().map(Throwable::getMessage).toList();
            throw new AssertionError(
                    failures.size() + " of " + seeds.length + " seeds fail:\n" + String.join("\n", lines),
                    failures.get(0).getCause());
        }
    }
}
