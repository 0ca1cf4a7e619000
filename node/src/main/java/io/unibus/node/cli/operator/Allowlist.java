package io.unibus.node.cli.operator;

import io.unibus.cli.options.UserReference;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.User;
import java.util.List;

/** The operations of {@code unibus user}. A refusal is an exception with a message for people. */
interface Allowlist {
    User add(AddUserRequest request);

    List<User> list();

    User find(UserReference user);

    User rename(UserReference user, Handle handle);

    User revoke(UserReference user);

    List<RevokedMembership> roomsOf(Endpoint user);

    RevocationReport reportOn(Endpoint revoked);
}
