package io.unibus.cli.room;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.protocol.RoomId;
import picocli.CommandLine.Parameters;

/** A subcommand of {@code unibus room} about one room. */
abstract class OneRoomCommand extends RoomSubcommand {
    @Parameters(index = "0", paramLabel = "ROOM", description = "The room's subject, or its id.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String name;

    @Override
    protected final void run(Identity identity, ControlPlaneClient client) {
        run(identity, client, withRooms(identity, client, rooms -> rooms.find(name)));
    }

    abstract void run(Identity identity, ControlPlaneClient client, RoomId room);
}
