package io.unibus.cli.room;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code unibus room promote}: makes a member an owner. */
@Command(
        name = "promote",
        description = {
            "Make a member an owner, and give the room a new key.",
            "",
            "The member keeps its name, its jobs and all that it can read. In a new or upgraded queue, its programs run on. In any other room, it is removed and added again, so restart its programs."
        },
        footer = {"", "Example:", "  unibus room promote shop.jobs carol"})
final class RoomPromoteCommand extends OneRoomCommand {
    @Parameters(
            index = "1",
            paramLabel = "MEMBER",
            description = "Public key, U..., or the name that `unibus room verify` shows.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String member;

    @Override
    void run(Identity identity, ControlPlaneClient client, RoomId room) {
        Endpoint endpoint = withRooms(identity, client, rooms -> memberIn(rooms, room, member));
        boolean wasOwner = withRooms(
                identity, client, rooms -> OwnedRoom.read(room, rooms, client).isOwner(endpoint));
        if (!wasOwner) {
            if (withRooms(identity, client, rooms -> promote(rooms, room, endpoint))) {
                applyLink(room);
            } else {
                notices().tell("the member was removed and added again, so restart its running programs");
            }
        }
        json.print(
                out(),
                fields -> {
                    fields.field("room_id", room.value());
                    fields.field("endpoint", endpoint.nkey());
                    fields.field("changed", !wasOwner);
                },
                () -> out().println(endpoint + (wasOwner ? " is an owner already" : " is now an owner")));
    }

    /** Returns whether the room is one in which a role changes without a removal. */
    private boolean promote(Rooms rooms, RoomId room, Endpoint endpoint) {
        boolean hasSecondRules = rooms.verify(room)
                .filter(chain -> chain.state().hasSecondRules())
                .isPresent();
        return rekeying(rooms, room, Set.of(), () -> {
            rooms.promote(room, endpoint);
            return hasSecondRules;
        });
    }
}
