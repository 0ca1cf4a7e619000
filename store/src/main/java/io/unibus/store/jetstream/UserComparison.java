package io.unibus.store.jetstream;

import io.unibus.protocol.User;
import io.unibus.store.ChangeSource;
import io.unibus.store.StateDifference;
import io.unibus.store.StoreChange;
import io.unibus.store.StoreChange.Kind;
import io.unibus.store.packed.PackedUser;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Derives the changes between two records of a user. */
final class UserComparison implements ChangeReporter.Comparison<PackedUser> {
    @Override
    public long revision(PackedUser record) {
        return record.revision();
    }

    @Override
    public List<StoreChange> between(long revision, @Nullable PackedUser before, @Nullable PackedUser after) {
        return StateDifference.ofUser(ChangeSource.USERS, revision, user(before), user(after));
    }

    /**
     * Returns the revocation of a revoked user, since no later change is possible, the addition of a user who was not
     * changed since, and otherwise only that the user was found.
     */
    @Override
    public List<StoreChange> found(PackedUser record) {
        User user = record.user();
        if (!user.isActive()) {
            return List.of(change(record, Kind.USER_REVOKED, Optional.empty()));
        }
        Kind kind = user.updatedAt().equals(user.createdAt()) ? Kind.USER_ADDED : Kind.USER_FOUND;
        return List.of(change(record, kind, Optional.of(user.role().toString())));
    }

    private static StoreChange change(PackedUser record, Kind kind, Optional<String> role) {
        return StoreChange.ofUser(ChangeSource.USERS, record.revision(), kind, record.endpoint(), role);
    }

    private static @Nullable User user(@Nullable PackedUser record) {
        return record == null ? null : record.user();
    }
}
