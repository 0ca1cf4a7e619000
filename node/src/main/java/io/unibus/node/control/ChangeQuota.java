package io.unibus.node.control;

import io.unibus.protocol.RekeyRequest;
import io.unibus.protocol.RoomId;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.Store;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the changes that a user who is no admin requests of this node in a minute. Thread-safe.
 *
 * <p>Changes that take access away are not limited: they must never wait, and each needs an earlier creation or
 * invitation, which was counted.
 */
final class ChangeQuota {
    private final OptionalLong limit;
    private final Store store;
    private final MinuteCounter requests;

    ChangeQuota(OptionalLong limit, Store store, LongSupplier nanoTime) {
        this.limit = limit;
        this.store = store;
        this.requests = new MinuteCounter(nanoTime);
    }

    /** Counts a request, whatever its outcome, and makes its change unless the caller has requested too many. */
    <T> Outcome<T> run(AdmittedCaller caller, Supplier<Outcome<T>> change) {
        // with the proof, so that those who only name a user cannot use up the changes that it signs
        if (appliesTo(caller) && requests.count(caller.proof() + " " + caller.endpoint()) >= limit.getAsLong()) {
            return Outcome.refused(new Rejection.TooManyChanges(limit.getAsLong()));
        }
        return change.get();
    }

    /** Makes a rekey, which is counted unless it removes members or follows a removal. */
    <T> Outcome<T> runRekey(AdmittedCaller caller, RoomId id, RekeyRequest request, Supplier<Outcome<T>> rekey) {
        return appliesTo(caller) && request.remove().isEmpty() && !isRekeyDue(id) ? run(caller, rekey) : rekey.get();
    }

    private boolean appliesTo(AdmittedCaller caller) {
        return limit.isPresent() && !caller.isAdmin();
    }

    private boolean isRekeyDue(RoomId id) {
        return store.findRoom(id).filter(state -> state.room().rekeyRequired()).isPresent();
    }
}
