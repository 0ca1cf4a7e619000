package io.unibus.cli.call;

import io.unibus.cli.options.PeerCommand;
import io.unibus.cli.peer.MemberReference;
import io.unibus.cli.peer.RekeyOption;
import io.unibus.cli.peer.StderrNotices;
import io.unibus.cli.program.OperatingSystem;
import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.protocol.Endpoint;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.BiConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;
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
        try (UnibusClient bus = connect(identity, notices)) {
            action.accept(bus, roomIn(bus));
        }
    }

    /** Returns a new client, which the caller closes. */
    protected final UnibusClient connect(Identity identity, StderrNotices notices) {
        return builder(identity, notices).connect();
    }

    final UnibusClientBuilder builder(Identity identity, StderrNotices notices) {
        return rekeys.applyTo(bus(identity, notices)).firstRoom(roomName);
    }

    /** Returns the room as it was typed. */
    protected final String roomName() {
        return roomName;
    }

    protected final BusRoom roomIn(UnibusClient bus) {
        return bus.room(roomName);
    }

    /** Refuses a program that could not be started later. */
    protected final void requireProgram(String name) {
        OperatingSystem.requireUnix("`" + spec.qualifiedName() + "` with a COMMAND in place of --http");
        if (ProcessTree.findProgram(name).isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "there is no program '" + name
                            + "' that you may run; for a line of the shell, write -- sh -c 'LINE'");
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

    /** Fails before a listener starts whose calls would all be refused. */
    protected static void requireCall(BusRoom room, Identity identity, String service) {
        if (!room.rights().of(identity.endpoint()).mayCall(service)) {
            throw new ProblemException(
                    403,
                    "right-missing",
                    "You lack the right call:" + service + " in room " + room.subject()
                            + ". An owner grants it with `unibus room allow`.");
        }
    }
}
