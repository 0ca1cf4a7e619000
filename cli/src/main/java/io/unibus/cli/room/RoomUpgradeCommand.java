package io.unibus.cli.room;

import io.unibus.cli.terminal.ConfirmationPrompt;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.protocol.RoomId;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code unibus room upgrade}: gives a queue children, signals and values. */
@Command(
        name = "upgrade",
        description = {
            "Give a queue child jobs, signals and values.",
            "",
            "Its jobs, keys and schedules stay. This cannot be undone: members with unibus 0.3.0 or earlier can no longer use the queue. Only an owner may do it."
        },
        footer = {"", "Example:", "  unibus room upgrade team.jobs"})
final class RoomUpgradeCommand extends OneRoomCommand {
    @Mixin
    private final ConfirmationPrompt confirmation = new ConfirmationPrompt();

    @Override
    void run(Identity identity, ControlPlaneClient client, RoomId room) {
        boolean isChanged = withRooms(identity, client, rooms -> upgrade(rooms, room));
        json.print(
                out(),
                fields -> {
                    fields.field("room_id", room.value());
                    fields.field("flows", true);
                    fields.field("changed", isChanged);
                },
                () -> out().println(
                                isChanged
                                        ? "the queue now has child jobs, signals and values"
                                        : "the queue has flows already"));
    }

    private boolean upgrade(Rooms rooms, RoomId room) {
        if (hasFlows(rooms, room)) {
            return false;
        }
        confirmation.askAtTerminal(
                spec.commandLine().getErr(),
                "An upgrade cannot be undone, and shuts out members with unibus 0.3.0 or earlier. Go on?");
        return rekeying(rooms, room, Set.of(), () -> {
            rooms.upgrade(room);
            notices()
                    .tell(
                            "members with unibus 0.3.0 or earlier now stop using this queue, until they have a newer version");
            return true;
        });
    }
}
