package io.unibus.client.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.runtime.ClientLog;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * The wait of a client whose nodes no longer know its user. Users are revoked but never deleted, so the nodes have a new store,
 * as between the start of a restored cluster and its import. Thread-safe.
 */
final class ImportWait {
    private static final Duration LIMIT = Duration.ofHours(1);

    private final LongSupplier nanoTime;

    @GuardedBy("this")
    private OptionalLong since = OptionalLong.empty();

    ImportWait(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns the failure for a request that was refused as {@code user-unknown}: a transient one, until the time is over. */
    synchronized ClientException failureFor(ProblemException refusal) {
        long now = nanoTime.getAsLong();
        String message = "the nodes no longer know this identity (user-unknown), as before the import into a restored"
                + " cluster: this client waits up to an hour for `unibus snapshot import`, or for an admin to add it";
        if (since.isEmpty()) {
            since = OptionalLong.of(now);
            ClientLog.warn("{0}", message);
        }
        return now - since.getAsLong() < LIMIT.toNanos() ? new UnreachableException(message, refusal) : refusal;
    }

    /** Notes that a node has served a request. */
    synchronized void end() {
        if (since.isPresent()) {
            since = OptionalLong.empty();
            ClientLog.info("the nodes know this identity again");
        }
    }
}
