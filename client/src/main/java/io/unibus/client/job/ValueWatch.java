package io.unibus.client.job;

import io.unibus.client.CallException;
import java.time.Duration;
import java.util.Optional;

/**
 * The present values with a prefix, followed by their changes. A reader that falls behind gets only the latest state of each name.
 * One thread reads it, and any thread may close it.
 */
public interface ValueWatch extends AutoCloseable {
    /** The new state of a name. The value is empty if it was deleted. */
    record ValueChange(String name, Optional<SharedValue> value) {}

    /**
     * Waits for the next change. Returns empty once this is closed.
     *
     * @throws CallException {@code deadline} when the limit has passed; the watch can then still be read
     */
    Optional<ValueChange> next(Duration limit);

    @Override
    void close();
}
