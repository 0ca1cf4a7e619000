package io.unibus.store;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.User;
import java.time.Instant;
import java.util.List;

/** Stores the users of the allowlist and the invitations, with the guarantees of {@link Store}. */
public interface UserStore extends UserLookup, InvitationStore {
    /** Returns a page of {@link #users()}. */
    List<User> users(PageRequest<Endpoint> page);

    /**
     * Returns users who share their handle with others, grouped by handle. There are none, except in a store that an
     * earlier version has written.
     *
     * @param limit the largest number of users
     */
    List<User> usersWithSharedHandles(int limit);

    /** Returns whether there is an active admin. */
    boolean hasAdmin();

    /**
     * Adds a user. Refused with {@link Rejection.UserExists} when the endpoint has a record, active or revoked, and
     * with {@link Rejection.HandleTaken} when another user, active or revoked, has the handle, regardless of its case.
     */
    Outcome<User> addUser(User user);

    /**
     * Changes the handle of a user, active or revoked; returns the user unchanged if that is the handle already.
     * Refused with {@link Rejection.UserNotFound} or {@link Rejection.HandleTaken}.
     */
    Outcome<User> renameUser(Endpoint endpoint, Handle handle, Instant at);

    /**
     * Revokes a user; returns the user unchanged if already revoked. Refused with {@link Rejection.UserNotFound}, or
     * with {@link Rejection.LastAdmin}, also when the last two admins are revoked concurrently.
     */
    Outcome<User> revokeUser(Endpoint endpoint, Instant at);

    /**
     * Makes a user an admin; returns an admin unchanged. Refused with {@link Rejection.UserNotFound} or {@link
     * Rejection.UserRevoked}.
     */
    Outcome<User> promoteUser(Endpoint endpoint, Instant at);
}
