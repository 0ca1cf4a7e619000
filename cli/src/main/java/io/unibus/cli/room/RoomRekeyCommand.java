package io.unibus.cli.room;

import io.unibus.cli.room.RoomResult.Outcome;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Rooms;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code unibus room rekey}: replaces the key of one room or of many. */
@Command(
        name = "rekey",
        preprocessor = ManyRoomsCommand.AllAsPattern.class,
        description =
                "Give a room a new key, sealed to each member. Revoked members are removed, unless they are owners.",
        footer = {"", "Examples:", "  unibus room rekey team.chat", "  unibus room rekey --all --due"})
final class RoomRekeyCommand extends ManyRoomsCommand {
    @Option(names = "--due", description = "Only where a member who has left or is revoked still has the key.")
    private boolean onlyDue;

    @Override
    boolean isConditional() {
        return onlyDue;
    }

    @Override
    void runInOne(Rooms rooms, ControlPlaneClient client, RoomId room) {
        print(rekeying(rooms, room, Set.of(), () -> rooms.rekey(room)));
    }

    @Override
    RoomResult visit(Rooms rooms, OwnedRoom room) {
        if (!room.isEncrypted()) {
            return RoomResult.of(room, Outcome.UNCHANGED, "not encrypted");
        }
        Optional<Endpoint> owner =
                room.revoked().stream().filter(room::isOwner).sorted().findFirst();
        if (owner.isPresent()) {
            return RoomResult.of(
                    room,
                    Outcome.FAILED,
                    "a revoked owner would get the new key: run `unibus room remove --all " + owner.get() + "`");
        }
        if (onlyDue && !room.hasLeaver() && room.revoked().isEmpty()) {
            return RoomResult.of(room, Outcome.UNCHANGED, "no rekey is due");
        }
        String removals = room.revoked().stream()
                .sorted()
                .map(member -> ", removal of " + member)
                .collect(Collectors.joining());
        return change(room, "new key" + removals, () -> rooms.rekey(room.id()));
    }
}
