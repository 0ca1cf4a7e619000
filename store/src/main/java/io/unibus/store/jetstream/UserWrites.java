package io.unibus.store.jetstream;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.User;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.UserPromotion;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.jetstream.UserView.HandleBasis;
import io.unibus.store.kv.BatchPut;
import io.unibus.store.kv.BucketWriter;
import io.unibus.store.kv.Deadline;
import io.unibus.store.kv.Precondition;
import io.unibus.store.kv.Revisioned;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.ChangeIds;
import io.unibus.store.records.UserRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Adds, renames, promotes and revokes users by compare-and-set on the key of the user, and on the key of a handle that the user
 * gets. The outcome of a write that was refused or not answered is read behind a read barrier. The revocation of an
 * admin depends on the other users too, so it requires that the whole bucket is unchanged since they were read.
 * Thread-safe.
 */
final class UserWrites {
    private final BucketClient buckets;
    private final RepeatableWrites repeatable;
    private final UserView view;
    private final ChangeIds ids;

    UserWrites(BucketClient buckets, UserView view, ChangeIds ids) {
        this.buckets = buckets;
        this.repeatable = new RepeatableWrites(buckets);
        this.view = view;
        this.ids = ids;
    }

    Outcome<User> add(User user, Deadline deadline) {
        HandleBasis handleBasis = handleBasis(
                user.endpoint(), user.handle(), deadline, found -> found.user().isEmpty());
        if (handleBasis.user().isPresent()) {
            return Outcome.refused(new Rejection.UserExists(user.endpoint()));
        }
        if (handleBasis.holder().isPresent()) {
            return Outcome.refused(new Rejection.HandleTaken(
                    user.handle(), handleBasis.holder().get()));
        }
        deadline.check("the addition of user " + user.endpoint());
        UserRecord record = UserRecord.added(user, ids.next());
        OutcomeUnknownException unknown;
        try {
            if (putWithHandle(record, handleBasis)) {
                return Outcome.done(record.user());
            }
            unknown = refused(user.endpoint());
        } catch (OutcomeUnknownException e) {
            unknown = e;
        }
        return resolve(record, handleBasis, unknown);
    }

    /**
     * Returns the state that the assignment of a handle is based on. If the assignment would be refused, the state is
     * read again behind a read barrier, since a refusal must not be based on a stale view.
     *
     * @param expected the condition besides that nobody else has the handle
     */
    private HandleBasis handleBasis(
            Endpoint endpoint, Handle handle, Deadline deadline, Predicate<HandleBasis> expected) {
        Supplier<HandleBasis> read = () -> view.handleBasis(endpoint, handle);
        HandleBasis handleBasis = buckets.readBoundedStale(Set.of(Bucket.USERS), read, deadline);
        return handleBasis.holder().isEmpty() && expected.test(handleBasis)
                ? handleBasis
                : buckets.users().readLinearizable(read, deadline);
    }

    /**
     * Writes a user in one batch with the key of the handle. Of two users who take the same handle concurrently, one is
     * refused.
     *
     * @return whether it was written
     */
    private boolean putWithHandle(UserRecord record, HandleBasis handleBasis) {
        User user = record.user();
        // In this order, a view that has applied only the first entry already knows who has the handle.
        List<BatchPut> puts = List.of(
                new BatchPut(
                        BucketKeys.user(user.endpoint()),
                        record.toJson(),
                        new Precondition.KeyAt(handleBasis.revision())),
                new BatchPut(
                        BucketKeys.takenHandle(user.handle()),
                        new byte[0],
                        new Precondition.KeyAt(handleBasis.taken())));
        OptionalLong revision = BucketWriter.await(buckets.writer().putAll(Bucket.USERS, puts), buckets.limit());
        revision.ifPresent(written -> buckets.users().awaitVisible(written));
        return revision.isPresent();
    }

    /** Resolves an addition that was refused or not answered. */
    private Outcome<User> resolve(UserRecord record, HandleBasis before, OutcomeUnknownException unknown) {
        User user = record.user();
        HandleBasis now = resolveWrite(
                user,
                before,
                () -> buckets.delete(
                        Bucket.USERS, BucketKeys.user(user.endpoint()), new Precondition.KeyAt(before.revision())),
                unknown);
        if (now.user().isPresent()) {
            return now.user().get().added().equals(record.added())
                    ? Outcome.done(user)
                    : Outcome.refused(new Rejection.UserExists(user.endpoint()));
        }
        if (now.holder().isPresent()) {
            return Outcome.refused(
                    new Rejection.HandleTaken(user.handle(), now.holder().get()));
        }
        throw new StoreUnavailableException("the user was not added: " + unknown.getMessage(), unknown);
    }

    /**
     * Resolves a write that was refused or not answered. Returns the state after it has happened, or when it can no
     * longer be taken.
     *
     * @param user the user as in the write
     * @param obstacle another write under the user's key, which makes the first one fail if it is still pending
     */
    private HandleBasis resolveWrite(
            User user, HandleBasis before, Supplier<OptionalLong> obstacle, OutcomeUnknownException unknown) {
        Supplier<HandleBasis> read = () -> view.handleBasis(user.endpoint(), user.handle());
        HandleBasis now = readView(read, unknown);
        if (now.isUnchangedSince(before)) {
            blockPendingWrite(obstacle, unknown);
            now = readView(read, unknown);
        }
        if (now.isUnchangedSince(before)) {
            throw unknown; // another write made both fail and may itself be unfinished
        }
        return now;
    }

    Outcome<User> rename(Endpoint endpoint, Handle handle, Instant at, Deadline deadline) {
        do {
            HandleBasis handleBasis = handleBasis(
                    endpoint, handle, deadline, found -> found.user().isPresent());
            if (handleBasis.user().isEmpty()) {
                return Outcome.refused(new Rejection.UserNotFound(endpoint));
            }
            if (handleBasis.holder().isPresent()) {
                return Outcome.refused(
                        new Rejection.HandleTaken(handle, handleBasis.holder().get()));
            }
            UserRecord before = handleBasis.user().get();
            if (before.user().handle().equals(handle)) {
                return Outcome.done(before.user());
            }
            deadline.check("the renaming of user " + endpoint);
            Optional<Outcome<User>> outcome = rename(before, before.renamed(handle, at), handleBasis);
            if (outcome.isPresent()) {
                return outcome.get();
            }
        } while (!deadline.hasPassed());
        throw new StoreUnavailableException("other writes kept coming before the user was renamed; try again", null);
    }

    /** Makes one attempt to rename a user; returns empty when another write came first and nothing was written. */
    private Optional<Outcome<User>> rename(UserRecord before, UserRecord after, HandleBasis handleBasis) {
        User user = after.user();
        OutcomeUnknownException unknown;
        try {
            if (putWithHandle(after, handleBasis)) {
                return Optional.of(Outcome.done(user));
            }
            unknown = refused(user.endpoint());
        } catch (OutcomeUnknownException e) {
            unknown = e;
        }
        HandleBasis now = resolveWrite(
                user, handleBasis, () -> put(before, new Precondition.KeyAt(handleBasis.revision())), unknown);
        User found = now.user().orElse(before).user();
        if (found.handle().equals(user.handle())) {
            return Optional.of(Outcome.done(found));
        }
        if (!found.handle().equals(before.user().handle())) {
            throw unknown; // somebody else changed the handle, before or after this write
        }
        return Optional.empty();
    }

    Outcome<User> promote(Endpoint endpoint, Instant at, Deadline deadline) {
        Supplier<RepeatableWrites.Basis<UserRecord>> read = () -> view.find(endpoint)
                .map(held -> new RepeatableWrites.Basis<>(Optional.of(held.value()), held.revision()))
                .orElseGet(() -> new RepeatableWrites.Basis<>(Optional.empty(), 0));
        Function<Optional<UserRecord>, Outcome<UserRecord>> decision =
                found -> UserPromotion.decide(endpoint, found.map(UserRecord::user), at)
                        .map(admin -> {
                            UserRecord before = found.orElseThrow();
                            return admin.equals(before.user()) ? before : before.promoted(admin, ids.next());
                        });
        return repeatable
                .change(BucketKeys.user(endpoint), read, decision, UserRecord::toJson, deadline)
                .map(UserRecord::user);
    }

    Outcome<User> revoke(Endpoint endpoint, Instant at, Deadline deadline) {
        UserView.Basis basis = view.basis(endpoint);
        do {
            if (basis.user().isEmpty() || isLastAdmin(basis)) {
                // Never refuse on the basis of a stale view.
                basis = basisNow(endpoint, deadline);
            }
            if (basis.user().isEmpty()) {
                return Outcome.refused(new Rejection.UserNotFound(endpoint));
            }
            if (isLastAdmin(basis)) {
                return Outcome.refused(new Rejection.LastAdmin(endpoint));
            }
            deadline.check("the revocation of user " + endpoint);
            Optional<Outcome<User>> outcome = revoke(basis.user().get(), basis.applied(), at);
            if (outcome.isPresent()) {
                return outcome.get();
            }
            basis = view.basis(endpoint);
        } while (!deadline.hasPassed());
        throw new StoreUnavailableException("other writes kept coming before the revocation; try again", null);
    }

    /** Makes one attempt to revoke a user; returns empty when another write came first and nothing was written. */
    private Optional<Outcome<User>> revoke(Revisioned<UserRecord> held, long applied, Instant at) {
        User user = held.value().user();
        if (!user.isActive()) {
            return Optional.of(Outcome.done(user));
        }
        UserRecord record = held.value().revoked(at, ids.next());
        Precondition expected =
                user.isActiveAdmin() ? new Precondition.BucketAt(applied) : new Precondition.KeyAt(held.revision());
        try {
            OptionalLong revision = put(record, expected);
            if (revision.isPresent()) {
                buckets.users().awaitVisible(revision.getAsLong());
                return Optional.of(Outcome.done(record.user()));
            }
        } catch (OutcomeUnknownException e) {
            return Optional.of(resolve(held, e));
        }
        return refusal(held, applied, expected);
    }

    /**
     * Checks a refused revocation behind a read barrier. Returns its outcome, or empty when another write came first.
     */
    private Optional<Outcome<User>> refusal(Revisioned<UserRecord> held, long applied, Precondition expected) {
        Endpoint endpoint = held.value().user().endpoint();
        OutcomeUnknownException unknown = refused(endpoint);
        UserView.Basis now = readView(() -> view.basis(endpoint), unknown);
        User user = now.user().orElse(held).value().user();
        if (!user.isActive()) {
            return Optional.of(Outcome.done(user));
        }
        // The write of the read barrier follows everything that the servers took for this bucket before.
        boolean overtaken = expected instanceof Precondition.BucketAt
                ? now.applied() != applied
                : now.user().map(Revisioned::revision).orElse(0L) != held.revision();
        return overtaken ? Optional.empty() : Optional.of(resolve(held, unknown));
    }

    private static OutcomeUnknownException refused(Endpoint endpoint) {
        return new OutcomeUnknownException("the write of user " + endpoint + " was refused for now", null);
    }

    /**
     * Resolves a revocation whose outcome is unknown. If it has not happened, the record is rewritten first, so that it
     * can no longer be taken.
     */
    private Outcome<User> resolve(Revisioned<UserRecord> before, OutcomeUnknownException unknown) {
        Endpoint endpoint = before.value().user().endpoint();
        Revisioned<UserRecord> found = find(endpoint, unknown).orElse(before);
        if (found.value().user().isActive()) {
            blockPendingWrite(() -> put(before.value(), new Precondition.KeyAt(before.revision())), unknown);
            found = find(endpoint, unknown).orElse(before);
        }
        if (!found.value().user().isActive()) {
            return Outcome.done(found.value().user());
        }
        if (found.revision() == before.revision()) {
            throw unknown; // another write made both fail and may itself be unfinished
        }
        throw new StoreUnavailableException("the user was not revoked: " + unknown.getMessage(), unknown);
    }

    /**
     * Makes a write under the key that a write of unknown outcome expects unchanged, so that the latter can no longer
     * be taken.
     */
    private static void blockPendingWrite(Supplier<OptionalLong> write, OutcomeUnknownException unknown) {
        try {
            var unused = write.get(); // the outcome is read afterwards in any case
        } catch (StoreException e) {
            unknown.addSuppressed(e);
            throw unknown;
        }
    }

    private UserView.Basis basisNow(Endpoint endpoint, Deadline deadline) {
        return buckets.users().readLinearizable(() -> view.basis(endpoint), deadline);
    }

    private static boolean isLastAdmin(UserView.Basis basis) {
        return basis.activeAdmins() == 1
                && basis.user()
                        .filter(held -> held.value().user().isActiveAdmin())
                        .isPresent();
    }

    private OptionalLong put(UserRecord record, Precondition expected) {
        return buckets.put(Bucket.USERS, BucketKeys.user(record.user().endpoint()), record.toJson(), expected);
    }

    private Optional<Revisioned<UserRecord>> find(Endpoint endpoint, OutcomeUnknownException unknown) {
        return readView(() -> view.find(endpoint), unknown);
    }

    /** Reads the view behind a read barrier. This has a time limit of its own. */
    private <T> T readView(Supplier<T> read, OutcomeUnknownException unknown) {
        try {
            return buckets.users().readLinearizable(read, buckets.deadline());
        } catch (StoreException e) {
            unknown.addSuppressed(e);
            throw unknown;
        }
    }
}
