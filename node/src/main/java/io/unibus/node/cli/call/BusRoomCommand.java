package io.unibus.node.cli.call;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.node.cli.options.PeerCommand;
import io.unibus.node.cli.peer.MemberReference;
import io.unibus.node.cli.peer.RekeyOption;
import io.unibus.node.cli.peer.StderrNotices;
import io.unibus.protocol.Endpoint;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.BiConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command that joins one room on the bus. */
public abstract class BusRoomCommand extends PeerCommand {
    @Parameters(index = "0", paramLabel = "ROOM", description = "The room's subject, or its id.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String roomName;

    @Mixin
    private final RekeyOption rekeys = new RekeyOption();

    /** Connects, and runs an action in the room. Closes the client afterwards. */
    protected final void inRoom(Identity identity, StderrNotices notices, BiConsumer<UnibusClient, BusRoom> action) {
        try (UnibusClient bus = rekeys.applyTo(bus(identity, notices)).connect()) {
            action.accept(bus, bus.room(roomName));
        }
    }

    protected final StderrNotices notices() {
        return new StderrNotices(err());
    }

    protected final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /** Returns the endpoints of members that are named by endpoint or by signed name. */
    protected static Endpoint[] members(BusRoom room, List<String> names) {
        return names.stream()
                .map(name -> new MemberReference(name)
                        .in(() -> room.verify()
                                .map(chain -> chain.state().members().values())
                                .orElse(List.of())))
                .toArray(Endpoint[]::new);
    }
}
