package io.unibus.store.jetstream;

import io.unibus.store.Outcome;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.Deadline;
import io.unibus.store.kv.Precondition;
import io.unibus.store.records.Bucket;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Changes one key of the users' bucket by compare-and-set, for decisions that leave their own result unchanged. Such a
 * write needs no id to be recognized: after a refusal, it is decided again behind a read barrier. Thread-safe.
 */
final class RepeatableWrites {
    private final BucketClient buckets;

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
        Basis<T> basis = buckets.users().readLinearizable(read, deadline);
        deadline.check("the write of " + key);
        while (true) {
            Outcome<T> outcome = decision.apply(basis.value());
            if (!(outcome instanceof Outcome.Done<T> done) || basis.value().equals(Optional.of(done.value()))) {
                return outcome;
            }
            OptionalLong written = buckets.put(
                    Bucket.USERS, key, encoding.apply(done.value()), new Precondition.KeyAt(basis.revision()));
            if (written.isPresent()) {
                buckets.users().awaitVisible(written.getAsLong());
                return outcome;
            }
            basis = afterRefusal(key, read, deadline);
        }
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
