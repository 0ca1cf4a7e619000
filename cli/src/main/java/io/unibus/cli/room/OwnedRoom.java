package io.unibus.cli.room;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Rooms;
import io.unibus.client.VerifiedChain;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.RightsTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A room as an owner's command finds it. All is signed if the room has a chain, except who is revoked.
 *
 * @param hasLeaver whether a member has left since the last rekey
 */
record OwnedRoom(
        RoomId id,
        Subject subject,
        boolean isEncrypted,
        Map<Endpoint, MemberRole> roles,
        Set<Endpoint> revoked,
        boolean hasLeaver,
        RightsTable rights) {
    static OwnedRoom of(VerifiedChain chain) {
        ChainState state = chain.state();
        Map<Endpoint, MemberRole> roles =
                state.members().values().stream().collect(Collectors.toMap(ChainMember::endpoint, ChainMember::role));
        return new OwnedRoom(
                chain.room(),
                state.subject(),
                true,
                roles,
                chain.revoked(),
                state.rekeyRequired(),
                state.rights().orElse(RightsTable.UNLIMITED));
    }

    static OwnedRoom read(RoomId id, Rooms rooms, ControlPlaneClient client) {
        return rooms.verify(id).map(OwnedRoom::of).orElseGet(() -> {
            Room room = client.room(id);
            List<Member> members = client.members(id);
            Map<Endpoint, MemberRole> roles =
                    members.stream().collect(Collectors.toMap(Member::endpoint, Member::role, (first, again) -> first));
            Set<Endpoint> revoked = members.stream()
                    .filter(Member::revoked)
                    .map(Member::endpoint)
                    .collect(Collectors.toSet());
            return new OwnedRoom(
                    id,
                    room.subject(),
                    room.policy().encrypted(),
                    roles,
                    revoked,
                    room.rekeyRequired(),
                    RightsTable.UNLIMITED);
        });
    }

    Optional<MemberRole> roleOf(Endpoint member) {
        return Optional.ofNullable(roles.get(member));
    }

    boolean isOwner(Endpoint member) {
        return roles.get(member) == MemberRole.OWNER;
    }
}
