package io.unibus.cli.room;

import io.unibus.cli.options.JsonOption;
import io.unibus.cli.options.Peer;
import io.unibus.cli.options.PeerCommand;
import io.unibus.cli.peer.MemberReference;
import io.unibus.cli.peer.StderrNotices;
import io.unibus.cli.terminal.TableWidth;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.ClientException;
import io.unibus.client.Rooms;
import io.unibus.client.UnibusClient;
import io.unibus.client.VerifiedChain;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.MemberName;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;

/** A subcommand of {@code unibus room} that prints rooms or members. */
abstract class RoomSubcommand extends PeerCommand {
    @Mixin
    final JsonOption json = new JsonOption();

    @Mixin
    final TableWidth width = new TableWidth();

    /** Admits those who have used an invitation string. Not before the command, which may void it by a removal. */
    @Override
    protected void afterwards() {
        Peer peer = peer();
        StderrNotices notices = notices();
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

    final StderrNotices notices() {
        return new StderrNotices(spec.commandLine().getErr());
    }

    /**
     * Runs a change that rekeys a room. Tells on standard error who else it has removed, and which revoked owners have got the
     * new key.
     *
     * @param named the members whose removal is no news
     */
    final <T> T rekeying(Rooms rooms, RoomId room, Set<Endpoint> named, Supplier<T> change) {
        Optional<VerifiedChain> before = rooms.verify(room);
        T result = change.get();
        StderrNotices notices = notices();
        before.ifPresent(chain -> chain.state().members().values().stream()
                .filter(member -> chain.revoked().contains(member.endpoint()) && !named.contains(member.endpoint()))
                .forEach(member -> {
                    if (member.isOwner()) {
                        notices.onMemberRevoked(room, member);
                    } else {
                        notices.tell("removed " + member.endpoint() + ", who is revoked");
                    }
                }));
        return result;
    }

    final void print(Room room) {
        print(room, RoomUsage.none(room.policy()));
    }

    final void print(Room room, RoomUsage usage) {
        json.print(
                out(),
                fields -> write(room, usage, fields),
                () -> width.printOne(table(List.of(room), usage, Object::toString), out()));
        usage.advise(notices());
    }

    /** Makes an idle queue apply a link that takes nothing away. The change holds without that, which the exit code must say. */
    final void applyLink(RoomId queue) {
        try (UnibusClient bus = bus(peer().identity(), notices()).connect()) {
            bus.room(queue).applyRights();
        } catch (ClientException e) {
            notices()
                    .tell("the change is signed, but the queue applies it only from its next write: " + e.getMessage());
        }
    }

    final void printAll(List<Room> rooms, RoomUsage usage) {
        json.print(
                out(),
                rooms,
                (room, fields) -> write(room, usage, fields),
                () -> width.print(table(rooms, usage, width::id), out()));
        usage.advise(notices());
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
                usage.isRekeyDue(room) ? "due" : "no",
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

    /** Prints members with their rights, if the room limits any. */
    final void printSigned(List<Member> members, Optional<ChainState> signed) {
        if (signed.flatMap(ChainState::rights).isEmpty()) {
            print(members);
            return;
        }
        ChainState chain = signed.orElseThrow();
        TextTable table = new TextTable("ENDPOINT", "ROLE", "JOINED", "NAME", "MAY");
        members.forEach(member -> table.row(
                width.id(member.endpoint()),
                role(member.role(), member.revoked()),
                width.time(member.joinedAt()),
                chain.member(member.endpoint())
                        .flatMap(ChainMember::name)
                        .map(MemberName::value)
                        .orElse(""),
                chain.rightsOf(member.endpoint()).fullText()));
        json.print(
                out(),
                members,
                (member, fields) -> {
                    member.writeFields(fields);
                    fields.field("may", chain.rightsOf(member.endpoint()).textIn(chain.policy()));
                },
                () -> width.print(table, out()));
    }

    /** Returns the member with a key or a signed name. */
    static Endpoint memberIn(Rooms rooms, RoomId room, String text) {
        return new MemberReference(text)
                .in(() -> rooms.verify(room)
                        .map(chain -> chain.state().members().values())
                        .orElse(List.of()));
    }

    static String role(MemberRole role, boolean revoked) {
        return revoked ? role + ",revoked" : role.toString();
    }

    static String yesNo(boolean value) {
        return value ? "yes" : "no";
    }
}
