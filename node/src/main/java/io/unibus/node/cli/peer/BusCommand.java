package io.unibus.node.cli.peer;

import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.node.cli.options.PeerCommand;
import picocli.CommandLine.Parameters;

/** A command that sends or receives messages of one room, over the bus. */
abstract class BusCommand extends PeerCommand {
    @Parameters(index = "0", paramLabel = "ROOM", description = "The room's subject, or its id.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String room;

    @Override
    protected final void run(Identity identity, ControlPlaneClient client) {
        StderrNotices notices = new StderrNotices(spec.commandLine().getErr());
        try (UnibusClient bus = bus(identity, notices)) {
            run(bus, bus.room(room), notices);
        }
    }

    /** @param notices prints the events of the client */
    abstract void run(UnibusClient bus, BusRoom room, StderrNotices notices);
}
