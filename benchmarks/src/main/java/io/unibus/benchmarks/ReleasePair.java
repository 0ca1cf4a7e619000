package io.unibus.benchmarks;

import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;

/** The results of this tree and of the last release in one round. */
record ReleasePair<T>(T own, T old) {
    static final String RELEASE = "the last release";

    /** Measures both sides. The release goes first in every second round. */
    static <T> ReleasePair<T> inTurns(int round, Callable<T> own, Callable<T> old) throws Exception {
        if (round % 2 != 0) {
            return new ReleasePair<>(own.call(), old.call());
        }
        T first = old.call();
        return new ReleasePair<>(own.call(), first);
    }

    void report(BenchmarkRun run, String what, MeasureUnit unit, ToDoubleFunction<T> figure) {
        run.report().compare(what, unit, figure.applyAsDouble(own), RELEASE, figure.applyAsDouble(old));
    }
}
