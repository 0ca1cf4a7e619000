package io.unibus.cli.peer;

import io.unibus.cli.options.JsonOption;
import io.unibus.cli.options.Peer;
import io.unibus.cli.options.PeerCommand;
import io.unibus.cli.terminal.TableWidth;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.ClientException;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Mixin;

/** A subcommand of {@code unibus room} that prints rooms or members. */
abstract class RoomSubcommand extends PeerCommand {
    @Mixin
    final JsonOption json = new JsonOption();

    @Mixin
    final TableWidth width = new TableWidth();

    /** Admits those who have used an invitation string. Not before the command, which may void it by a removal. */
    @Override
    protected final void afterwards() {
        Peer peer = peer();
        StderrNotices notices = new StderrNotices(spec.commandLine().getErr());
        try {
            if (peer.hasInvited()) {
                withRooms(
                                peer.identity(),
                                peer.control(),
                                rooms -> rooms.invitationStrings().admit())
                        .forEach(
                                joiner -> notices.tell("admitted " + joiner + ", who has used an invitation of yours"));
            }
        } catch (ClientException e) {
            notices.tell("cannot admit those whom you have invited yet: " + e.getMessage());
        }
    }

    final void print(Room room) {
        print(room, RoomUsage.none(room.policy()));
    }

    final void print(Room room, RoomUsage usage) {
        json.print(
                out(),
                fields -> write(room, usage, fields),
                () -> width.printOne(table(List.of(room), usage, Object::toString), out()));
    }

    final void printAll(List<Room> rooms, RoomUsage usage) {
        json.print(
                out(),
                rooms,
                (room, fields) -> write(room, usage, fields),
                () -> width.print(table(rooms, usage, width::id), out()));
    }

    private static void write(Room room, RoomUsage usage, JsonWriter json) {
        room.writeFields(json);
        usage.writeFields(room.roomId(), json);
    }

    /** @param id formats endpoints and ids of rooms */
    private static TextTable table(List<Room> rooms, RoomUsage usage, Function<Object, String> id) {
        TextTable table = new TextTable(usage.headings("ROOM", "SUBJECT", "EPOCH", "ENCRYPTED", "REKEY", "OWNER"));
        rooms.forEach(room -> table.row(usage.cells(
                room.roomId(),
                room.policy(),
                id.apply(room.roomId()),
                room.subject(),
                room.epoch(),
                yesNo(room.policy().encrypted()),
                room.rekeyRequired() ? "due" : "no",
                id.apply(room.owner()))));
        return table;
    }

    final void print(List<Member> members) {
        json.print(out(), members, Member::writeFields, () -> printTable(members, out()));
    }

    final void printTable(List<Member> members, PrintWriter to) {
        TextTable table = new TextTable("ENDPOINT", "ROLE", "JOINED");
        members.forEach(member -> table.row(
                width.id(member.endpoint()), role(member.role(), member.revoked()), width.time(member.joinedAt())));
        width.print(table, to);
    }

    static String role(MemberRole role, boolean revoked) {
        return revoked ? role + ",revoked" : role.toString();
    }

    static String yesNo(boolean value) {
        return value ? "yes" : "no";
    }
}
