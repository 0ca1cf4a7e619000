package io.unibus.node.cli.operator;

import io.unibus.cli.options.UserReference;
import io.unibus.client.ControlPlaneClient;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.User;
import java.util.List;
import java.util.OptionalLong;

/** The allowlist as an admin reaches it over HTTP. */
record RemoteAllowlist(ControlPlaneClient client) implements Allowlist {
    @Override
    public User add(AddUserRequest request) {
        return client.addUser(request);
    }

    @Override
    public List<User> list() {
        return client.users();
    }

    @Override
    public User find(UserReference user) {
        return client.user(endpointOf(user));
    }

    @Override
    public User rename(UserReference user, Handle handle) {
        return client.renameUser(endpointOf(user), handle);
    }

    @Override
    public User revoke(UserReference user) {
        return client.revokeUser(endpointOf(user));
    }

    /** Leaves the number of owners unknown: a node shows the members of a room to its members only. */
    @Override
    public List<RevokedMembership> roomsOf(Endpoint revoked) {
        return client.roomsOf(revoked).stream()
                .map(room -> new RevokedMembership(room, OptionalLong.empty()))
                .toList();
    }

    private Endpoint endpointOf(UserReference user) {
        return user.among(handle -> client.users().stream()
                .filter(listed -> listed.handle().folded().equals(handle.folded()))
                .toList());
    }
}
