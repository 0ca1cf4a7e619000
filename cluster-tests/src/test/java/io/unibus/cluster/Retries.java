package io.unibus.cluster;

import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Repeats a request while the cluster is unavailable, as a program does. At the time limit, it fails with the last answer. */
public final class Retries {
    private static final Duration LIMIT = TierLimit.ofSeconds(90);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final int UNAVAILABLE = 503;

    private Retries() {}

    /** Returns the result of a request that may be carried out twice. A {@link SetbackException} also repeats it. */
    public static <T> T value(String what, Supplier<T> request) {
        return value(what, LIMIT, request);
    }

    static <T> T value(String what, Duration limit, Supplier<T> request) {
        long begin = System.nanoTime();
        while (true) {
            try {
                return request.get();
            } catch (SetbackException | UnreachableException | OutcomeUnknownException | ProblemException e) {
                if (e instanceof ProblemException problem && problem.status() != UNAVAILABLE) {
                    throw e;
                }
                if (System.nanoTime() - begin > limit.toNanos()) {
                    throw new AssertionError("waited " + limit.toSeconds() + " s in vain for " + what + ": " + e, e);
                }
            }
            Await.pause(PAUSE);
        }
    }

    /**
     * Makes a change.
     *
     * @param alreadyDone the code with which a node refuses a repetition if an earlier attempt was carried out
     */
    public static void change(String what, String alreadyDone, Runnable request) {
        change(what, alreadyDone, LIMIT, request);
    }

    static void change(String what, String alreadyDone, Duration limit, Runnable request) {
        AtomicInteger attempts = new AtomicInteger();
        value(what, limit, () -> {
            int attempt = attempts.incrementAndGet();
            try {
                request.run();
            } catch (ProblemException e) {
                if (attempt == 1 || !e.hasCode(alreadyDone)) {
                    throw e;
                }
            }
            return attempt;
        });
    }
}
