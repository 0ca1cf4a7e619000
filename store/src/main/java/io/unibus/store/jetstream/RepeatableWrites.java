package io.unibus.store.jetstream;

import io.unibus.store.Outcome;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.kv.Deadline;
import io.unibus.store.kv.Precondition;
import io.unibus.store.records.Bucket;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Changes one key of the users' bucket by compare-and-set, for decisions that leave their own result unchanged. Such a
 * write needs no id to be recognized: after a refusal, it is decided again behind a read barrier. Thread-safe.
 */
final class RepeatableWrites {
    private final BucketClient buckets;
    /** Lets one write of this store run at a time, so that only the nodes compete for a key and not all their requests. */
    private final Lock turn = new ReentrantLock(true);

    RepeatableWrites(BucketClient buckets) {
        this.buckets = buckets;
    }

    /**
     * The state that a write is based on.
     *
     * @param revision the revision of the value, or of the delete marker in its place; 0 without either
     */
    record Basis<T>(Optional<T> value, long revision) {}

    /** Decides on the latest value of a key, and writes the result unless it is that value. */
    <T> Outcome<T> change(
            String key,
            Supplier<Basis<T>> read,
            Function<Optional<T>, Outcome<T>> decision,
            Function<T, byte[]> encoding,
            Deadline deadline) {
        while (true) {
            awaitTurn(key, deadline);
            try {
                Optional<Outcome<T>> written = write(key, read, decision, encoding, deadline);
                if (written.isPresent()) {
                    return written.get();
                }
            } finally {
                turn.unlock();
            }
            // Never refuse on the basis of a stale view. Those who read at the same time share a barrier.
            Basis<T> latest = buckets.users().readLinearizable(read, deadline);
            Outcome<T> outcome = decision.apply(latest.value());
            if (replacement(latest, outcome).isEmpty()) {
                return outcome;
            }
        }
    }

    private void awaitTurn(String key, Deadline deadline) {
        deadline.check("the write of " + key);
        try {
            if (!turn.tryLock(deadline.left().toNanos(), TimeUnit.NANOSECONDS)) {
                throw new StoreUnavailableException(
                        "other writes kept coming before that of " + key + "; try again", null);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreUnavailableException("interrupted before the write of " + key, e);
        }
    }

    /** Writes what is decided on the view. Returns empty when the view, which may be stale, asks for no write. */
    private <T> Optional<Outcome<T>> write(
            String key,
            Supplier<Basis<T>> read,
            Function<Optional<T>, Outcome<T>> decision,
            Function<T, byte[]> encoding,
            Deadline deadline) {
        Basis<T> basis = buckets.readBoundedStale(Set.of(Bucket.USERS), read, deadline);
        for (boolean confirmed = false; ; confirmed = true) {
            Outcome<T> outcome = decision.apply(basis.value());
            Optional<T> value = replacement(basis, outcome);
            if (value.isEmpty()) {
                return confirmed ? Optional.of(outcome) : Optional.empty();
            }
            OptionalLong written = buckets.put(
                    Bucket.USERS, key, encoding.apply(value.get()), new Precondition.KeyAt(basis.revision()));
            if (written.isPresent()) {
                buckets.users().awaitVisible(written.getAsLong());
                return Optional.of(outcome);
            }
            basis = afterRefusal(key, read, deadline);
        }
    }

    private static <T> Optional<T> replacement(Basis<T> basis, Outcome<T> outcome) {
        return outcome instanceof Outcome.Done<T> done && !basis.value().equals(Optional.of(done.value()))
                ? Optional.of(done.value())
                : Optional.empty();
    }

    /** Returns the state after a refused write, which may have been taken all the same. Fails at the deadline. */
    private <T> Basis<T> afterRefusal(String key, Supplier<Basis<T>> read, Deadline deadline) {
        try {
            deadline.check("the next attempt");
            return buckets.users().readLinearizable(read, deadline);
        } catch (StoreException e) {
            throw new OutcomeUnknownException("the write of " + key + " was refused for now", e);
        }
    }
}
