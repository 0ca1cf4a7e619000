package io.unibus.cli.room;

import io.unibus.cli.options.UserReference;
import io.unibus.cli.room.RoomResult.Outcome;
import io.unibus.client.ClientException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.ProblemException;
import io.unibus.client.Rooms;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnreachableException;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code unibus room remove}: removes a member from one room or from many. */
@Command(
        name = "remove",
        preprocessor = ManyRoomsCommand.AllAsPattern.class,
        description = "Remove a member, or leave a room. An encrypted room is rekeyed in the same step.",
        footer = {"", "Examples:", "  unibus room remove team.chat Bob", "  unibus room remove --all U..."})
final class RoomRemoveCommand extends ManyRoomsCommand {
    @Parameters(
            index = "1",
            paramLabel = "MEMBER",
            description = "Public key, U..., or in one encrypted room the name that `unibus room verify` shows.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String member;

    /** The queues in which the member may have left work. */
    private final Map<RoomId, Endpoint> queues = new LinkedHashMap<>();

    @Override
    void checkUsage() {
        if (isPattern() && !UserReference.isKey(member)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "a name can mean another member in each room: give the public key, U..., which `unibus room verify ROOM` shows");
        }
        if (isPattern() && Endpoint.parse(member).equals(peer().identity().endpoint())) {
            throw new ParameterException(
                    spec.commandLine(),
                    "you cannot rekey the rooms that you leave: let another owner run this command, or leave each room by its name");
        }
    }

    @Override
    void runInOne(Rooms rooms, ControlPlaneClient client, RoomId room) {
        Endpoint endpoint = memberIn(rooms, room, member);
        noteIfQueue(rooms, room, endpoint);
        remove(rooms, room, endpoint);
        json.print(
                out(),
                fields -> {
                    fields.field("room_id", room.value());
                    fields.field("removed", endpoint.nkey());
                },
                () -> out().println("removed " + endpoint + " from room " + room));
    }

    @Override
    RoomResult visit(Rooms rooms, OwnedRoom room) {
        Endpoint endpoint = memberIn(rooms, room.id(), member);
        noteIfQueue(rooms, room.id(), endpoint); // an owner's running client may have removed it already
        if (room.roleOf(endpoint).isPresent()) {
            return change(
                    room,
                    room.isEncrypted() ? "removal and new key" : "removal",
                    () -> removeUnlessGone(rooms, room.id(), endpoint));
        }
        return room.hasLeaver() && isPattern()
                ? change(
                        room,
                        "new key, since somebody has left",
                        () -> rekeying(rooms, room.id(), Set.of(), () -> rooms.rekey(room.id())))
                : RoomResult.of(room, Outcome.UNCHANGED, "not a member");
    }

    /** Leaves out the queue of a stranger, since a room that a client has opened counts as joined. */
    private void noteIfQueue(Rooms rooms, RoomId room, Endpoint endpoint) {
        if (!endpoint.equals(peer().identity().endpoint())
                && rooms.verify(room)
                        .filter(chain -> chain.state().policy().isQueue())
                        .isPresent()
                && rooms.isAccepted(room, List.of())) {
            queues.put(room, endpoint);
        }
    }

    @Override
    void reportConsequences() {
        if (queues.isEmpty()) {
            return;
        }
        try (UnibusClient bus = bus(peer().identity(), notices()).connect()) {
            queues.forEach((queue, removed) -> reportLeftovers(bus, queue, removed));
        } catch (ClientException e) {
            notices().tell("the member is removed, but any work that it leaves cannot be listed: " + e.getMessage());
        }
    }

    private void reportLeftovers(UnibusClient bus, RoomId queue, Endpoint removed) {
        try {
            LeftoverWork.tell(bus.room(queue), removed, notices()::tell);
        } catch (UnreachableException e) {
            throw e; // each further queue would wait as long
        } catch (ClientException e) {
            notices().tell("cannot list what the member leaves in " + queue.value() + ": " + e.getMessage());
        }
    }

    /** Accepts that an owner's running client has just removed the member. */
    private void removeUnlessGone(Rooms rooms, RoomId room, Endpoint endpoint) {
        try {
            remove(rooms, room, endpoint);
        } catch (ProblemException e) {
            if (!e.hasCode("member-not-found")
                    || rooms.verify(room)
                            .map(OwnedRoom::of)
                            .filter(now ->
                                    now.hasLeaver() || now.roleOf(endpoint).isPresent())
                            .isPresent()) {
                throw e;
            }
        }
    }

    private void remove(Rooms rooms, RoomId room, Endpoint endpoint) {
        if (endpoint.equals(peer().identity().endpoint())) {
            rooms.remove(room, endpoint);
            return;
        }
        rekeying(rooms, room, Set.of(endpoint), () -> {
            rooms.remove(room, endpoint);
            return endpoint;
        });
    }
}
