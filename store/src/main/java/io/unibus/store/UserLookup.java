package io.unibus.store;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.User;
import java.util.List;
import java.util.Optional;

/** Reads the users of the allowlist. */
public interface UserLookup extends AutoCloseable {
    /** Returns the record of a user, active or revoked. */
    Optional<User> findUser(Endpoint endpoint);

    /** Returns all users, active and revoked, ordered by endpoint. */
    List<User> users();

    /**
     * Returns the users who have a handle, regardless of its case, ordered by endpoint. There is at most one, except in
     * a store that release 0.0 has written.
     */
    List<User> usersNamed(Handle handle);

    /** Ends pending operations within seconds, and releases files and connections. Idempotent. */
    @Override
    void close();
}
