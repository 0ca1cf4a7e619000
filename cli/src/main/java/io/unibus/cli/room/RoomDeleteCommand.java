package io.unibus.cli.room;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.ConfirmationPrompt;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.Rooms;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code unibus room delete}: deletes a room of its owner, or any room for an admin. */
@Command(
        name = "delete",
        description = {
            "Delete a room with its members, keys and history permanently. Only its owners and admins can do"
                    + " this.",
            "",
            "Its subject can be used again, but its id cannot."
        },
        footer = {"", "Example:", "  unibus room delete --identity alice.seed team.chat"})
final class RoomDeleteCommand extends RoomSubcommand {
    @Parameters(index = "0", paramLabel = "ROOM", description = "The room's subject, or its id.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String name;

    @Mixin
    private final ConfirmationPrompt confirmation = new ConfirmationPrompt();

    /** @param remark tells the user whose room it is */
    private record Target(Room room, String remark) {}

    @Override
    protected void run(Identity identity, ControlPlaneClient client) {
        Target target = withRooms(identity, client, rooms -> find(rooms, client));
        Room room = target.room();
        RoomId id = room.roomId();
        confirmation.require(
                spec.commandLine().getErr(),
                "Delete room " + id + " (" + room.subject() + ", " + target.remark() + ") " + onBus() + " for ever?");
        withRooms(identity, client, rooms -> {
            rooms.delete(id);
            return id;
        });
        json.print(
                out(),
                fields -> fields.field("deleted", id.value()),
                () -> out().println("deleted room " + room.subject() + " (" + id + ")"));
    }

    private Target find(Rooms rooms, ControlPlaneClient client) {
        try {
            RoomId id = rooms.find(name);
            return new Target(client.room(id), "members: " + client.members(id).size());
        } catch (ProblemException e) {
            if (!e.hasCode("room-not-found")) {
                throw e;
            }
            Room room = findAsAdmin(client, e);
            return new Target(room, "owner: " + room.owner());
        }
    }

    /** @param noMember is thrown if the caller is no admin */
    private Room findAsAdmin(ControlPlaneClient client, ProblemException noMember) {
        List<Room> named;
        try {
            named = client.rooms().stream()
                    .filter(room -> room.roomId().value().equals(name)
                            || room.subject().value().equals(name))
                    .toList();
        } catch (ProblemException e) {
            throw e.hasCode("admin-only") ? noMember : e;
        }
        if (named.size() == 1) {
            return named.get(0);
        }
        String problem = named.isEmpty()
                ? "no room has the id or subject " + name + " (room-not-found)"
                : name + " is the id of one room and the subject of another: give the other name of the one you mean";
        throw new FatalException(ExitCode.UNEXPECTED, problem + "; `unibus room list --all` shows all rooms");
    }
}
