package io.unibus.client.internal.runtime;

import io.unibus.client.ClientException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Repeats a request on the calling thread while its failures are transient. Thread-safe. */
public final class RequestRetries {
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

    private final ClientRuntime runtime;
    private final Duration timeout;

    /** @param timeout the time for which a request is repeated after its first failure */
    public RequestRetries(ClientRuntime runtime, Duration timeout) {
        this.runtime = runtime;
        this.timeout = timeout;
    }

    /** Returns the first answer, or throws the last failure. */
    public <T> T ask(Supplier<T> request) {
        return ask(request, () -> false, () -> {});
    }

    /**
     * Asks like {@link #ask(Supplier)}, for a caller that can be stopped.
     *
     * @param isStopped ends a pause early
     * @param requireRunning runs before each attempt, and throws to end them
     */
    public <T> T ask(Supplier<T> request, BooleanSupplier isStopped, Runnable requireRunning) {
        RetryBackoff backoff = new RetryBackoff(LONGEST_PAUSE, runtime::jitter);
        OptionalLong failingSince = OptionalLong.empty();
        while (true) {
            requireRunning.run();
            try {
                return request.get();
            } catch (ClientException e) {
                long now = runtime.nanoTime();
                failingSince = OptionalLong.of(failingSince.orElse(now));
                if (!ClientFailures.isTransient(e)
                        || ClientFailures.isMigration(e)
                        || now - failingSince.getAsLong() >= timeout.toNanos()) {
                    throw e;
                }
            }
            runtime.await(isStopped, backoff.next());
        }
    }
}
