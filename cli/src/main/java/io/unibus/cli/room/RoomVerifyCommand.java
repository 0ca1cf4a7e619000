package io.unibus.cli.room;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.TextTable;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.client.StateDirectory;
import io.unibus.client.VerifiedChain;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.MemberName;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code unibus room verify}: prints the members of a room from its chain, which its owners have signed. */
@Command(
        name = "verify",
        description = {
            "Show the members of an encrypted room as signed by its owners, regardless of what the node says.",
            "",
            "Two members who see the same fingerprint at the same link have verified the same chain: compare it by"
                    + " voice."
        },
        footer = {"", "Example:", "  unibus room verify --identity alice.seed team.chat"})
final class RoomVerifyCommand extends OneRoomCommand {
    @Option(
            names = "--use-subject",
            description =
                    "From now on, let the room's subject mean this room, and not an earlier one. Give the room's id.")
    private boolean usesSubject;

    @Override
    void run(Identity identity, ControlPlaneClient client, RoomId room) {
        VerifiedChain chain = withRooms(identity, client, rooms -> rooms.verify(room))
                .orElseThrow(() -> withoutChain(client.room(room)));
        json.print(out(), fields -> write(chain, fields), () -> print(chain));
        if (usesSubject) {
            try (StateDirectory state = peer().openState()) {
                new Rooms(client, identity, state).useSubject(room);
            }
            notices().tell(chain.state().subject() + " now means room " + room);
        }
    }

    private static FatalException withoutChain(Room room) {
        return new FatalException(
                ExitCode.UNEXPECTED,
                "room " + room.roomId() + " has no signed chain of members: "
                        + (room.policy().encrypted()
                                ? "an owner adds one with `unibus room adopt " + room.roomId() + "`"
                                : "it is not encrypted"));
    }

    private void print(VerifiedChain chain) {
        members(chain).print(out());
        out().println();
        out().println("room         " + chain.room() + ", subject "
                + chain.state().subject() + ", epoch " + chain.state().epoch());
        out().println("link         " + chain.head().number() + ", "
                + chain.head().hash());
        out().println("fingerprint  " + chain.fingerprint());
        chain.state()
                .rights()
                .ifPresent(table ->
                        out().println("members may  " + table.byDefault().fullText()));
        if (chain.state().rekeyRequired()) {
            out().println("This room waits for a rekey: a member who has left still has its key.");
        }
        if (!chain.revoked().isEmpty()) {
            out().println(
                            "Revoked members still have the key; only the node says who is revoked. A rekey removes them, but an owner only goes with `unibus room remove`.");
        }
        if (chain.isTrustedOnFirstUse()) {
            out().println("This room is older than its chain: nobody had signed its members before the first"
                    + " link.");
        }
    }

    static TextTable members(VerifiedChain chain) {
        int columns = chain.state().rights().isPresent() ? 4 : 3;
        TextTable table = new TextTable(
                Stream.of("ENDPOINT", "ROLE", "NAME", "MAY").limit(columns).toArray(String[]::new));
        for (ChainMember member : chain.state().members().values()) {
            table.row(Stream.of(
                            member.endpoint(),
                            role(member.role(), chain.revoked().contains(member.endpoint())),
                            member.name().map(MemberName::value).orElse(""),
                            chain.state().rightsOf(member.endpoint()).fullText())
                    .limit(columns)
                    .toArray());
        }
        return table;
    }

    private static void write(VerifiedChain chain, JsonWriter json) {
        json.field("room_id", chain.room().value());
        json.field("subject", chain.state().subject().value());
        json.field("epoch", chain.state().epoch().number());
        json.field("link", chain.head().number());
        json.field("hash", chain.head().hash().hex());
        json.field("fingerprint", chain.fingerprint().digits());
        json.field("trusted_on_first_use", chain.isTrustedOnFirstUse());
        chain.state()
                .rights()
                .ifPresent(table -> json.field(
                        "members_may", table.byDefault().textIn(chain.state().policy())));
        json.array(
                "members",
                List.copyOf(chain.state().members().values()),
                (member, fields) -> write(member, chain, fields));
    }

    private static void write(ChainMember member, VerifiedChain chain, JsonWriter json) {
        json.field("endpoint", member.endpoint().nkey());
        json.field("role", member.role().toString());
        member.name().ifPresent(name -> json.field("name", name.value()));
        chain.state()
                .rights()
                .ifPresent(table -> json.field(
                        "may", table.of(member.endpoint()).textIn(chain.state().policy())));
        if (chain.revoked().contains(member.endpoint())) {
            json.field("revoked", true);
        }
    }
}
