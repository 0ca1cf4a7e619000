package io.unibus.store;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import java.time.Instant;
import java.util.Optional;

/** The rule by which a user becomes an admin, for every store. */
public final class UserPromotion {
    private UserPromotion() {}

    /** Returns the user after {@link UserStore#promoteUser}, given its record if it has one. */
    public static Outcome<User> decide(Endpoint endpoint, Optional<User> found, Instant at) {
        if (found.isEmpty()) {
            return Outcome.refused(new Rejection.UserNotFound(endpoint));
        }
        User user = found.get();
        if (!user.isActive()) {
            return Outcome.refused(new Rejection.UserRevoked(endpoint));
        }
        User admin = new User(endpoint, user.handle(), UserRole.ADMIN, user.status(), user.createdAt(), at);
        return Outcome.done(user.isActiveAdmin() ? user : MillisPrecision.truncate(admin));
    }
}
