package io.unibus.node.cli.operator;

import io.unibus.cli.terminal.TextTable;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.User;
import io.unibus.protocol.invitation.RegisteredInvitation;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The work that is left after a user was revoked.
 *
 * @param users all users of the bus
 * @param invitations all that the nodes still keep
 */
record RevocationReport(
        Endpoint revoked, List<RevokedMembership> rooms, List<User> users, List<RegisteredInvitation> invitations) {
    void writeFields(JsonWriter json) {
        json.array("rooms", rooms, RevokedMembership::writeFields);
        json.array("joined_alike", joinedAlike(), User::writeFields);
    }

    /** Returns the active users who have joined by an invitation that the revoked one has used or made. */
    private List<User> joinedAlike() {
        Set<Endpoint> joiners = invitations.stream()
                .filter(it -> it.isRedeemedBy(revoked) || it.inviter().equals(Optional.of(revoked)))
                .flatMap(it -> it.redemptions().stream())
                .map(use -> use.endpoint())
                .filter(joiner -> !joiner.equals(revoked))
                .collect(Collectors.toSet());
        return users.stream()
                .filter(user -> user.isActive() && joiners.contains(user.endpoint()))
                .toList();
    }

    void printRooms(PrintWriter out) {
        if (rooms.isEmpty()) {
            return;
        }
        Map<Endpoint, String> handles = users.stream()
                .collect(Collectors.toMap(User::endpoint, user -> user.handle().value()));
        TextTable table = new TextTable("ROOM", "SUBJECT", "ROLE", "OWNERS LEFT", "OWNERS");
        for (RevokedMembership listed : rooms) {
            MemberRoom room = listed.room();
            String owners = listed.activeOwners().stream()
                    .map(owner -> handles.getOrDefault(owner, owner.nkey()))
                    .sorted()
                    .collect(Collectors.joining(","));
            table.row(room.roomId(), room.subject(), room.role(), listed.ownersLeftText(), owners);
        }
        out.println();
        table.print(out);
    }

    /** Tells the next steps. */
    void advise(Consumer<String> operator) {
        long ownerless = rooms.stream().filter(RevokedMembership::isOwnerless).count();
        if (ownerless < rooms.size()) {
            operator.accept(
                    "the user stays in these rooms, and keeps their keys, until one owner of each runs `unibus room remove --all "
                            + revoked + "`");
        }
        if (ownerless > 0) {
            operator.accept((ownerless == 1 ? "1 room is" : ownerless + " rooms are")
                    + " left without an owner, so nobody can remove members or replace the key there. To do:"
                    + " let the members move to a new room, and run `unibus room delete ROOM` as an admin");
        }
        if (rooms.stream().anyMatch(RevokedMembership::mayBeOwnerless)) {
            operator.accept(
                    "the user owned rooms: the same command on the host of a node shows whether they have other owners");
        }
        List<String> alike = joinedAlike().stream()
                .map(user -> user.handle().value())
                .sorted()
                .toList();
        if (!alike.isEmpty()) {
            operator.accept("these users have joined by an invitation that the user has used or made: "
                    + String.join(", ", alike) + ". After a theft, revoke each one whom you do not know");
        }
    }
}
