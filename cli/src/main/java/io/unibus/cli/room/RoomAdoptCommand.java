package io.unibus.cli.room;

import io.unibus.cli.terminal.ConfirmationPrompt;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.VerifiedChain;
import io.unibus.protocol.Member;
import io.unibus.protocol.RoomId;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code unibus room adopt}: begins the signed chain of members of an encrypted room that has none. */
@Command(
        name = "adopt",
        description = {
            "Sign the members of an encrypted room that has no chain, like those of version 0.0, and give the room a new key.",
            "",
            "Check the list carefully: nobody has signed it before, and everybody on it can read the room from"
                    + " then on. Other members trust your signature when they first see it."
        },
        footer = {"", "Example:", "  unibus room adopt --identity alice.seed team.chat"})
final class RoomAdoptCommand extends OneRoomCommand {
    @Mixin
    private final ConfirmationPrompt confirmation = new ConfirmationPrompt();

    @Override
    void run(Identity identity, ControlPlaneClient client, RoomId room) {
        List<Member> members = client.members(room);
        PrintWriter terminal = spec.commandLine().getErr();
        printTable(members, terminal);
        confirmation.require(terminal, "Are these, and nobody else, the members of room " + room + "?");
        VerifiedChain chain = withRooms(identity, client, rooms -> rooms.adopt(room, members));
        json.print(
                out(),
                fields -> {
                    fields.field("adopted", room.value());
                    fields.field("fingerprint", chain.fingerprint().toString());
                },
                () -> out().println("room " + room + " has a chain now; fingerprint " + chain.fingerprint()));
    }
}
