package io.unibus.cli.room;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.MemberRights;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code unibus room allow}: replaces the rights of a member, or the room's default. */
@Command(
        name = "allow",
        description = {
            "Replace the rights of a member, and give the room a new key.",
            "",
            "Every member still reads all messages, files and jobs. In a queue, call lets a member submit and signal jobs, serve lets it work on them, and send lets it write values. The first limit upgrades a queue."
        },
        footer = {
            "",
            "Examples:",
            "  unibus room allow prod dbhost serve:tcp/db,send",
            "  unibus room allow prod --members-may call"
        })
final class RoomAllowCommand extends OneRoomCommand {
    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "MEMBER",
            description = "Public key, U..., or the name that `unibus room verify` shows.")
    private @Nullable String member;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "RIGHTS",
            converter = FirstLimit.ToRights.class,
            description = "Its new rights: " + FirstLimit.FORM + ".")
    private @Nullable MemberRights rights;

    @Option(
            names = "--members-may",
            paramLabel = "RIGHTS",
            converter = FirstLimit.ToRights.class,
            description = "In place of MEMBER and RIGHTS: the rights of all members who have none of their own.")
    private @Nullable MemberRights byDefault;

    @Mixin
    private final FirstLimit firstLimit = new FirstLimit();

    @Override
    void run(Identity identity, ControlPlaneClient client, RoomId room) {
        MemberRights given = member == null ? byDefault : rights;
        if (given == null || (member != null && byDefault != null)) {
            throw new ParameterException(spec.commandLine(), "give either MEMBER and RIGHTS, or --members-may RIGHTS");
        }
        Optional<Endpoint> changed = withRooms(identity, client, rooms -> allow(rooms, room, given));
        json.print(
                out(),
                fields -> {
                    fields.field("room_id", room.value());
                    changed.ifPresent(endpoint -> fields.field("endpoint", endpoint.nkey()));
                    fields.field("may", given.toString());
                },
                () -> out().println(changed.map(Endpoint::nkey).orElse("members without rights of their own")
                        + " may now " + given));
    }

    private Optional<Endpoint> allow(Rooms rooms, RoomId room, MemberRights given) {
        Optional<Endpoint> endpoint = Optional.ofNullable(member).map(text -> memberIn(rooms, room, text));
        firstLimit.confirm(rooms, room, given, spec.commandLine().getErr());
        return rekeying(rooms, room, Set.of(), () -> {
            endpoint.ifPresentOrElse(one -> rooms.allow(room, one, given), () -> rooms.allowByDefault(room, given));
            return endpoint;
        });
    }
}
